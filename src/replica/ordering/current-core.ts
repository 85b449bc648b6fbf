import { assert } from '../../base/assert.ts'
import {
  type CoreOptions,
  type Effect,
  type Input,
  type Now,
  ReplicaCore,
  type Restored,
  type WalRecord,
} from '../../consensus/index.ts'
import { decodeValue, makeValue } from '../../protocol/codec/block.ts'
import { encodeLogRecord } from '../../protocol/codec/wal.ts'
import type { Signer } from '../../protocol/ports.ts'
import type { Batch, Height, ViewId } from '../../protocol/types/index.ts'
import { readHeads } from '../execution/index.ts'
import type { ReplicaOptions } from '../options.ts'
import { observersIn } from './admitted-peers.ts'
import type { Dependencies } from './dependencies.ts'
import type { RestoredLog } from './restored-log.ts'

/**
 * Maximum number of batches kept per lane, as a multiple of the most that a correct author has pending
 * (`batchesInFlightMax`).
 */
const LANE_BATCHES_MAX_FACTOR = 2
const VOTES_LOST: WalRecord = { kind: 'lost' }
const NO_EFFECTS: readonly Effect[] = []

/** Why the core is being replaced: its view ended, a snapshot replaced the state, or a recovery replaced the view. */
export type CoreChange = 'view' | 'snapshot' | 'recovery'

/**
 * Owns the consensus core and the signing key of the current view. It creates a new core when the view ends, a snapshot
 * is adopted, or a recovery takes effect (adr/0005).
 *
 * Invariants:
 * - No input reaches a core between `beginChange` and the end of `renew`.
 * - The view id never decreases, and a new view's log is durable before its core starts.
 * - A new core in the same view inherits the old core's logged votes.
 * - Once a core abstains because of a twin, every later core of this process does too (rule T5).
 */
export class CurrentCore {
  readonly #modules: Dependencies
  readonly #options: ReplicaOptions
  #core: ReplicaCore
  #signer: Signer | undefined
  #changing: CoreChange | undefined
  /** Set if this replica starts with an unused recovery key. The log must then be replaced with a new one. */
  #needsNewLog: boolean
  /**
   * Whether this replica started as a new member with a ledger copied from elsewhere, and has not reported ready yet.
   */
  #isPresumedNew: boolean
  #hasTwin = false

  /** @param log what the write-ahead log contained at startup */
  constructor(
    modules: Dependencies,
    options: ReplicaOptions,
    log: Pick<RestoredLog, 'records' | 'ahead' | 'behind' | 'empty' | 'reached' | 'needed'>,
  ) {
    this.#modules = modules
    this.#options = options
    this.#signer = this.#signerOfView()
    const { height } = modules.ledger.tip().header
    // Every log starts with a view record. If the log is empty although the ledger has blocks, the original log was
    // lost.
    const lacksLog = log.empty && height > 0
    // The exception is a new member that was given a copy of the ledger, and whose key has never belonged to a voter.
    this.#isPresumedNew = lacksLog && options.firstStart === true && !this.#holdsVoterKey()
    const isGone = lacksLog && !this.#isPresumedNew
    // A key that was created for a recovery has never voted, so a lost disk does not matter (rule T3).
    const isNew = this.#hasUnusedKey()
    if (log.reached > height) this.#reportLostBlocks(log.reached)
    const isRolledBack = log.needed > height
    const isLost = options.abstains === true || log.ahead || isGone || isRolledBack
    const lost = isLost && !isNew
    const view: WalRecord = { kind: 'view', view: modules.context.views.current.view.id, height }
    this.#needsNewLog = isNew
    if (log.empty || log.behind) modules.wal.append(encodeLogRecord(view))
    if (lost) modules.wal.append(encodeLogRecord(VOTES_LOST))
    this.#core = this.#newCore(isNew ? [] : lost ? [VOTES_LOST] : log.records, !isNew)
  }

  /**
   * Returns the first records of a new log if this replica starts with an unused recovery key, and `undefined`
   * otherwise. Called once, at startup.
   */
  newLogRecords(): readonly WalRecord[] | undefined {
    const begins = this.#needsNewLog
    this.#needsNewLog = false
    return begins ? this.#core.durableRecords() : undefined
  }

  /** Marks this replica's key for the current view as used. Call it once the view's log is durable. */
  markKeyUsed(): void {
    const key = this.#ownKey()
    if (key !== undefined) this.#modules.keys.use(key)
  }

  /** Whether this replica is not a member, and would have to abstain if it became one (rules V4 and T2). */
  get isLostCandidate(): boolean {
    return this.#ownKey() === undefined && this.#core.durableRecords().some(({ kind }) => kind === 'lost')
  }

  /** Called when this replica reports that it is ready to join (rule V4). */
  noteReady(): void {
    this.#isPresumedNew = false
  }

  /**
   * Returns whether this replica holds a voter's private key in any view that its ledger proves, even a future view.
   */
  #holdsVoterKey(): boolean {
    const { keys, ledger } = this.#modules
    const views = [...this.#modules.context.views.all, ...ledger.recoveries()]
    return views.some(({ view }) => view.replicas.some(({ consensusKey }) => keys.signer(consensusKey) !== undefined))
  }

  #ownKey(): string | undefined {
    const { self, views } = this.#modules.context
    return views.current.members.get(self)?.info.consensusKey
  }

  #hasUnusedKey(): boolean {
    const key = this.#ownKey()
    return key !== undefined && this.#signer !== undefined && this.#modules.keys.isUnused(key)
  }

  get core(): ReplicaCore {
    return this.#core
  }

  /**
   * Signs this replica's messages in the current view. `undefined` if the replica is not a member, lacks its key, or a
   * recovery has replaced the view.
   */
  get signer(): Signer | undefined {
    return this.#signer
  }

  /** Set while the core is being replaced, and says why. Inputs are dropped during that time. */
  get changing(): CoreChange | undefined {
    return this.#changing
  }

  /**
   * Returns whether the core could use a batch. Always true while the core is being replaced, since the next one may
   * need it.
   */
  wantsBatch(batch: Batch): boolean {
    return this.#changing !== undefined || this.#core.wantsBatch(batch)
  }

  /** Returns the core's read index (rule F1), or `undefined` if the core has none or is being replaced. */
  readIndex(): Height | undefined {
    return this.#changing === undefined ? this.#core.readIndex() : undefined
  }

  now(): Now {
    const { clock } = this.#modules
    const wallMs = clock.nowMs()
    return { monotonicMs: clock.monotonicMs(), wallMs, isWallInDoubt: clock.jump !== undefined }
  }

  start(): readonly Effect[] {
    return this.#core.start(this.now())
  }

  step(input: Input): readonly Effect[] {
    return this.#changing !== undefined ? NO_EFFECTS : this.#core.step(input, this.now())
  }

  /** Stops passing inputs to the core until `renew` completes. */
  beginChange(change: CoreChange): void {
    this.#changing = change
  }

  /**
   * Starts a new core from the changed ledger, in the view that orders the next height.
   * @param beginView called with the first records of the log, before the core of another view starts
   */
  async renew(beginView: (records: readonly WalRecord[]) => Promise<void>): Promise<void> {
    const { views } = this.#modules.context
    const { id: before } = views.current.view
    const { ledger } = this.#modules
    views.load(ledger, ledger.tip().header.height + 1, ledger.recoveries())
    this.#signer = this.#signerOfView()
    const { id } = views.current.view
    assert(id >= before, 'a replica must not return to an earlier view')
    this.#hasTwin ||= this.#core.status().silent === 'twin'
    const records = this.#carriedOver(before, id)
    if (this.#signer !== undefined) this.#isPresumedNew = false
    // An unused key has signed nothing, so there are no earlier votes to ask for.
    const asks = !this.#hasUnusedKey() && (id !== before || this.#core.asks())
    if (id !== before) {
      await beginView([{ kind: 'view', view: id, height: ledger.tip().header.height }, ...records])
      this.#needsNewLog = false
      this.markKeyUsed()
    }
    // Unless its key is unused, the new core asks for earlier votes in every new view, because a replica that is
    // catching up may already have voted there.
    this.#core = this.#newCore(records, asks)
    this.#changing = undefined
  }

  /**
   * Returns the log records that the new core inherits from the old one. Votes carry over only within the same view.
   * The `lost` record, which marks lost votes, also carries over into a new view if the replica must still abstain
   * because of it.
   */
  #carriedOver(before: ViewId, after: ViewId): readonly WalRecord[] {
    const records = this.#core.durableRecords()
    if (before === after) return this.#isDisowned() ? this.#withoutVotes(records) : records
    if (this.#hasUnusedKey()) return []
    // This process became a voter without reporting ready, so an earlier process with this key must have reported ready
    // (rule V4). The data folder is therefore a stale copy, and votes may be lost.
    if (this.#isPresumedNew && this.#signer !== undefined) return [VOTES_LOST]
    const { silent: abstention } = this.#core.status()
    // A replica that lost its disk while it was not a voter has not yet determined which votes it may have lost, so it
    // must abstain in the first view that it joins. The reason `twin` hides whether a lost disk still matters, so
    // assume that it does.
    const mayHideLoss = abstention === 'following' || abstention === 'twin'
    const isLost = abstention === 'lost' || (mayHideLoss && records.some(({ kind }) => kind === 'lost'))
    return isLost ? [VOTES_LOST] : []
  }

  /**
   * Returns whether the certificate at the tip holds a vote of this replica that its log lacks (rule T1). Adopting a
   * snapshot can put such a certificate at the tip.
   */
  #isDisowned(): boolean {
    const { ledger } = this.#modules
    const certificate = ledger.certificate(ledger.tip().header.height)
    return certificate !== undefined && this.#core.disowns(certificate)
  }

  #withoutVotes(records: readonly WalRecord[]): readonly WalRecord[] {
    this.#modules.wal.append(encodeLogRecord(VOTES_LOST))
    return [VOTES_LOST, ...records.filter(({ kind }) => kind !== 'lost')]
  }

  #signerOfView(): Signer | undefined {
    const { self, views } = this.#modules.context
    // Do not vote in a view that a recovery has replaced.
    const member = views.isLeftBehind ? undefined : views.current.members.get(self)
    return member && this.#modules.keys.signer(member.info.consensusKey)
  }

  /** @param reached height that the ledger had reached according to the log */
  #reportLostBlocks(reached: Height): void {
    const { ledger, logger, counters } = this.#modules
    const { height } = ledger.tip().header
    counters.add('ledger-rolled-back')
    const missing = reached - height
    logger.warn(
      { height, reached, missing },
      `the ledger is older than its write-ahead log: at least ${missing} blocks are missing, and will be fetched from other replicas`,
    )
  }

  /** @param asks whether to ask the peers for earlier votes that are missing from the log (rule T1) */
  #newCore(records: readonly WalRecord[], asks: boolean): ReplicaCore {
    const { genesis, self, sha256, views } = this.#modules.context
    const { view, from, bounds } = views.current
    const { parameters } = genesis
    const lastHeight = views.lastHeight()
    const options: CoreOptions = {
      self,
      start: this.#options.start,
      view,
      firstHeight: from,
      ...(lastHeight === undefined ? {} : { lastHeight }),
      votes: this.#signer !== undefined,
      observes: this.#observes(),
      ...(this.#options.ignoresOwnVotes === true ? {} : { ownVotes: asks ? 'ask' : 'watch' }),
      ...(this.#options.abandonedHeader === undefined ? {} : { abandonedHeader: this.#options.abandonedHeader }),
      audits: this.#options.audits === true,
      window: parameters.window,
      clockDriftMsMax: parameters.clockDriftMsMax,
      dedupWindowMs: parameters.dedupWindowMs,
      timings: this.#options.timings,
      // Each transaction costs at least one unit, so a proposal never needs more than `costMax` transactions to be
      // full.
      proposalTransactions: Math.min(this.#options.proposalTransactions, bounds.costMax),
      bounds,
      laneBatchesMax: this.#options.lane.batchesInFlightMax * LANE_BATCHES_MAX_FACTOR,
      makeValue: (timestampMs, digests) => makeValue(sha256, timestampMs, digests),
      readValue: (bytes) => decodeValue(sha256, bytes),
    }
    return new ReplicaCore(options, this.#restored(records))
  }

  #observes(): boolean {
    if (this.#signer !== undefined) return false
    const { observer, peerId } = this.#options
    return observer !== undefined || observersIn(this.#modules.ledger).some((listed) => listed.peerId === peerId)
  }

  #restored(records: readonly WalRecord[]): Restored {
    const { ledger } = this.#modules
    const height: Height = ledger.tip().header.height
    const certificate = ledger.certificate(height)
    const heads = readHeads(ledger, this.#modules.context.views.current.view)
    return { height, heads, records, hasTwin: this.#hasTwin, ...(certificate === undefined ? {} : { certificate }) }
  }
}
