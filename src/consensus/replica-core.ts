import { isBehind } from '../protocol/chain/index.ts'
import type {
  Batch,
  Digest,
  FinalityCertificate,
  Height,
  LanePlace,
  Message,
  Regency,
  ReplicaId,
  Signed,
  Value,
} from '../protocol/types/index.ts'
import { abstainsUntil, abstentionOf, requestedRegency } from './abstention.ts'
import { askOthers, isUnknownIn } from './asking.ts'
import { audit, auditCompaction } from './audit.ts'
import { type CoreStatus, statusOf } from './core-status.ts'
import { names, take } from './inputs.ts'
import { inReach, isNamed } from './instances.ts'
import type { CoreOptions, Effect, Input, Now, Restored, WalRecord } from './interface.ts'
import { headOf } from './lanes.ts'
import { wantsVote } from './normal-case.ts'
import { leaderOf } from './quorum.ts'
import { readIndexOf } from './read-index.ts'
import { resign } from './regency.ts'
import { durableRecords, markOf, restore } from './restore.ts'
import { type CoreState, leader } from './state/index.ts'
import type { Mark } from './state/regency.ts'
import { wantedLocks } from './stop-data.ts'
import { defers, withholdsFrom } from './withholding.ts'

/**
 * One replica's ordering protocol for one view, as a deterministic state machine: `step` takes an input and returns
 * effects. The runtime verifies messages before passing them in, and does all persisting, signing, executing and
 * sending.
 *
 * Invariants:
 * - The core never touches a clock, network, disk, random source or key, so the same inputs always give the same
 *   effects.
 * - A log record comes before any message that depends on it in the returned effects.
 * - After every step, the state satisfies the invariants listed in state/ and checked in audit.ts.
 */
export class ReplicaCore {
  readonly #state: CoreState

  constructor(options: CoreOptions, restored: Restored) {
    this.#state = restore(options, restored)
  }

  /** Starts the periodic tick. Called once, before the first step. */
  start(now: Now): readonly Effect[] {
    const state = this.#state
    state.time.begin(now)
    state.heights.advance([], now.monotonicMs)
    for (const instance of state.instances.values()) instance.noteNews(now.monotonicMs)
    const out: Effect[] = [{ kind: 'set-timer', timer: 'tick', afterMs: state.options.timings.tickMs }]
    askOthers(state, out)
    const abstention = abstentionOf(state)
    if (abstention !== undefined && abstention !== 'asking')
      out.push({ kind: 'abstention', reason: abstention, until: abstainsUntil(state) })
    return out
  }

  /** Handles one input. @returns the effects, in order */
  step(input: Input, now: Now): readonly Effect[] {
    const state = this.#state
    state.time.pass(now)
    const out: Effect[] = []
    take(state, input, out)
    if (state.options.audits === true) audit(state, out)
    return out
  }

  status(): CoreStatus {
    return statusOf(this.#state)
  }

  /**
   * Returns the height that a fresh read must wait for before counting this replica towards its quorum, or `undefined`
   * if it is unknown.
   */
  readIndex(): Height | undefined {
    return readIndexOf(this.#state)
  }

  /** Returns the highest regency that this replica has requested or installed (rule T2). */
  requestedRegency(): Regency {
    return requestedRegency(this.#state)
  }

  /** Returns a value of an open instance, for a peer that fetches it. */
  value(digest: Digest): Value | undefined {
    for (const { values } of this.#state.instances.values()) {
      const value = values.get(digest)
      if (value !== undefined) return value
    }
    return undefined
  }

  /**
   * Returns whether an open instance, or a lock in a STOPDATA that this replica has received as leader, refers to the
   * value. Other values are rejected.
   */
  namesValue(digest: Digest): boolean {
    const state = this.#state
    if (wantedLocks(state).some((lock) => lock.digest === digest)) return true
    return [...state.instances.values()].some((instance) => names(state, instance, digest))
  }

  /** Returns whether the core still needs the batch. */
  holdsBatch(digest: Digest): boolean {
    return this.#state.pool.has(digest)
  }

  /**
   * Returns whether the batch can still be ordered, or is part of a proposal. If not, the runtime skips verifying it.
   */
  wantsBatch(batch: Batch): boolean {
    return !isBehind(headOf(this.#state, batch.lane), batch) || isNamed(this.#state, batch.digest)
  }

  /** Returns the position up to which this replica holds a lane without gaps (rule L2). */
  heldPosition(lane: ReplicaId): LanePlace {
    return this.#state.pool.held(lane, headOf(this.#state, lane))
  }

  /** Returns whether a value in an open instance includes the batch. Values rejected as oversized do not count. */
  namesBatch(digest: Digest): boolean {
    return isNamed(this.#state, digest)
  }

  /** Returns whether a member is catching up, so that batches, proposals and votes are withheld from it (rule L9). */
  withholdsFrom(member: ReplicaId): boolean {
    return withholdsFrom(this.#state, member)
  }

  /** Returns whether the runtime should keep a message, and offer it again after the next final block (rule L9). */
  defers(message: Message): boolean {
    return defers(this.#state, message)
  }

  /** Returns the peer that was asked to relay a member's messages (rule L10). */
  relayOf(source: ReplicaId): ReplicaId | undefined {
    return this.#state.links.relays.get(source)?.via
  }

  /** Returns whether a message can still be useful. If not, its signature is not verified. */
  wants({ sender, view, message }: Signed<Message>): boolean {
    const state = this.#state
    if (view !== state.options.view.id) return false
    switch (message.kind) {
      case 'write':
      case 'accept':
        return wantsVote(state, sender, message)
      case 'propose':
        return message.regency >= state.regency.number && inReach(state, message.height)
      case 'stop-data':
        return (
          message.regency >= state.regency.number &&
          leaderOf(state.options.view, message.regency) === state.options.self
        )
      case 'sync':
        return (
          message.regency > state.regency.number ||
          (message.regency === state.regency.number && state.regency.phase === 'syncing')
        )
      case 'stop':
        return true
    }
  }

  /** Returns the records that a compacted log must hold. */
  durableRecords(): readonly WalRecord[] {
    const records = durableRecords(this.#state)
    if (this.#state.options.audits === true) auditCompaction(this.#state, records)
    return records
  }

  /** Returns the batches that log compaction must keep, because an open ACCEPT refers to them. */
  liveBatches(): ReadonlySet<Digest> {
    const live = new Set<Digest>()
    for (const { ownAccept, values } of this.#state.instances.values()) {
      const value = ownAccept && values.get(ownAccept.digest)
      for (const digest of value?.batches ?? []) live.add(digest)
    }
    return live
  }

  /** Returns whether this replica is still waiting for its peers to report its earlier votes (rule T1). */
  asks(): boolean {
    return this.#state.abstaining.asking !== undefined
  }

  /** Returns whether a certificate contains a vote by this replica that is missing from its log. */
  disowns(certificate: FinalityCertificate): boolean {
    return isUnknownIn(this.#state, certificate)
  }

  /**
   * Returns the clean-shutdown record (rule D4), or `undefined` if the record could wrongly let this replica vote after
   * the restart (see `markOf`). Nothing may be sent after this record is logged.
   */
  mark(): Mark | undefined {
    return markOf(this.#state)
  }

  /** If this replica is the leader, requests a leader change ahead of a graceful shutdown. */
  resign(): readonly Effect[] {
    const out: Effect[] = []
    if (leader(this.#state) === this.#state.options.self) resign(this.#state, out)
    return out
  }
}
