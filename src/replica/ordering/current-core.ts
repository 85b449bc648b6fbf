import { assert } from '../../base/assert.js'
import {
  type CoreOptions,
  type Effect,
  type Input,
  type Now,
  ReplicaCore,
  type Restored,
  type WalRecord,
} from '../../consensus/index.js'
import { decodeValue, makeValue } from '../../protocol/codec/block.js'
import { encodeLogRecord } from '../../protocol/codec/wal.js'
import type { Signer } from '../../protocol/ports.js'
import type { Batch, Height, ViewId } from '../../protocol/types/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import { readHeads } from '../execution/lane-heads.js'
import type { ReplicaOptions } from '../options.js'
import { observersIn } from './admitted-peers.js'
import type { RestoredLog } from './restored-log.js'

/** Maximum number of batches kept per lane, as a multiple of the number that a correct author has pending. */
const LANE_BATCHES_MAX_FACTOR = 2
const VOTES_LOST: WalRecord = { kind: 'lost' }
const NOTHING: readonly Effect[] = []

type Modules = Pick<ReplicaModules, 'clock' | 'counters' | 'keys' | 'ledger' | 'logger' | 'wal'>

/** Why a core ends: its view ended, a snapshot replaces the ledger, or a statement replaces the view. */
export type CoreChange = 'view' | 'snapshot' | 'recovery'

/**
 * The core of the current view. A new core replaces it when the view ends, or when a snapshot or a statement changes
 * the ledger (adr/0005).
 */
export class CurrentCore {
  readonly #context: ReplicaContext
  readonly #modules: Modules
  readonly #options: ReplicaOptions
  #core: ReplicaCore
  #signer: Signer | undefined
  #changing: CoreChange | undefined
  /** The existing log belongs to another view and must be rewritten. */
  #needsNewLog: boolean
  /** It started from a seeded ledger as a newcomer, and has not yet reported that it is ready. */
  #isPresumedNew: boolean

  /** @param log what the write-ahead log held at the start */
  constructor(
    context: ReplicaContext,
    modules: Modules,
    options: ReplicaOptions,
    log: Pick<RestoredLog, 'records' | 'ahead' | 'behind' | 'empty' | 'reached' | 'needed'>,
  ) {
    this.#context = context
    this.#modules = modules
    this.#options = options
    this.#signer = this.#signerOfView()
    const { height } = modules.ledger.tip().header
    // A log begins with its view. An empty log beside a ledger with blocks is therefore not the original one.
    const lacksLog = log.empty && height > 0
    // Unless the ledger was seeded for a key that has never been a voter's.
    this.#isPresumedNew = lacksLog && options.firstStart === true && !this.#holdsVoterKey()
    const isGone = lacksLog && !this.#isPresumedNew
    // A key that was created for a recovery has never voted, so a lost disk does not matter (rule T3).
    const isNew = this.#hasUnusedKey()
    if (log.reached > height) this.#reportLostBlocks(log.reached)
    const isRolledBack = log.needed > height
    const isLost = options.abstains === true || log.ahead || isGone || isRolledBack
    const lost = isLost && !isNew
    const view: WalRecord = { kind: 'view', view: context.views.current.view.id, height }
    this.#needsNewLog = isNew
    if (log.empty || log.behind) modules.wal.append(encodeLogRecord(view))
    if (lost) modules.wal.append(encodeLogRecord(VOTES_LOST))
    this.#core = this.#newCore(isNew ? [] : lost ? [VOTES_LOST] : log.records, !isNew)
  }

  /** Returns the first records of a new log, if the existing one belongs to another view. Called once. */
  newLogRecords(): readonly WalRecord[] | undefined {
    const begins = this.#needsNewLog
    this.#needsNewLog = false
    return begins ? this.#core.durableRecords() : undefined
  }

  /** Marks the key of the view as used, once the log of the view is durable. */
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

  /** Returns whether this replica has a key of any view that its ledger proves, even a future one. */
  #holdsVoterKey(): boolean {
    const { keys, ledger } = this.#modules
    const views = [...this.#context.views.all, ...ledger.recoveries()]
    return views.some(({ view }) => view.replicas.some(({ consensusKey }) => keys.signer(consensusKey) !== undefined))
  }

  #ownKey(): string | undefined {
    const { self, views } = this.#context
    return views.current.members.get(self)?.info.consensusKey
  }

  #hasUnusedKey(): boolean {
    const key = this.#ownKey()
    return key !== undefined && this.#signer !== undefined && this.#modules.keys.isUnused(key)
  }

  get core(): ReplicaCore {
    return this.#core
  }

  /** Signer of the current view. Absent while this replica only follows. */
  get signer(): Signer | undefined {
    return this.#signer
  }

  /** Why a new core is about to begin. Until then, no input reaches a core. */
  get changing(): CoreChange | undefined {
    return this.#changing
  }

  /** Returns whether the core could use a batch. Between two views it may belong to the next one. */
  wantsBatch(batch: Batch): boolean {
    return this.#changing !== undefined || this.#core.wantsBatch(batch)
  }

  /** Returns the core's read index (rule F1). Between two cores, none speaks for the current view. */
  readIndex(): Height | undefined {
    return this.#changing === undefined ? this.#core.readIndex() : undefined
  }

  now(): Now {
    const { clock } = this.#modules
    return { monotonicMs: clock.monotonicMs(), wallMs: clock.nowMs() }
  }

  start(): readonly Effect[] {
    return this.#core.start(this.now())
  }

  step(input: Input): readonly Effect[] {
    return this.#changing !== undefined ? NOTHING : this.#core.step(input, this.now())
  }

  /** Stops the input of the core until `renew`. */
  beginChange(change: CoreChange): void {
    this.#changing = change
  }

  /**
   * Starts a new core from the changed ledger, in the view that orders the next height.
   * @param beginView called with the first records of the log, before the core of another view starts
   */
  async renew(beginView: (records: readonly WalRecord[]) => Promise<void>): Promise<void> {
    const { views } = this.#context
    const { id: before } = views.current.view
    const { ledger } = this.#modules
    views.load(ledger, ledger.tip().header.height + 1, ledger.recoveries())
    this.#signer = this.#signerOfView()
    const { id } = views.current.view
    assert(id >= before, 'a replica must not return to an earlier view')
    const records = this.#carriedOver(before, id)
    if (this.#signer !== undefined) this.#isPresumedNew = false
    // Nobody can hold a vote that was signed with a new key.
    const asks = !this.#hasUnusedKey() && (id !== before || this.#core.asks())
    if (id !== before) {
      await beginView([{ kind: 'view', view: id, height: ledger.tip().header.height }, ...records])
      this.#needsNewLog = false
      this.markKeyUsed()
    }
    // A replica that catches up from far behind may have voted in any view that it enters.
    this.#core = this.#newCore(records, asks)
    this.#changing = undefined
  }

  /**
   * Returns the votes of the old core that bind the new one. They bind within the view. A lost disk stays lost until
   * its bounds are known in some view.
   */
  #carriedOver(before: ViewId, after: ViewId): readonly WalRecord[] {
    const records = this.#core.durableRecords()
    if (before === after) return this.#isDisowned() ? this.#withoutVotes(records) : records
    if (this.#hasUnusedKey()) return []
    // V4: an earlier process must have reported for this key, so it was restored from a copy that is older than its seat.
    if (this.#isPresumedNew && this.#signer !== undefined) return [VOTES_LOST]
    const { silent: abstention } = this.#core.status()
    // A replica that only follows asked nobody, so its abstention begins with the first view that it joins.
    const isLost = abstention === 'lost' || (abstention === 'following' && records.some(({ kind }) => kind === 'lost'))
    return isLost ? [VOTES_LOST] : []
  }

  /**
   * Returns whether the certificate at the tip holds a vote of this replica that its log lacks (rule T1). A snapshot
   * may bring such a certificate.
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
    const { self, views } = this.#context
    // Votes in a view that was left behind have no effect.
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
      `ledger is older than the log beside it: at least ${missing} blocks are missing and are fetched from other replicas`,
    )
  }

  /** @param asks whether to ask the others for votes that the log lacks (rule T1) */
  #newCore(records: readonly WalRecord[], asks: boolean): ReplicaCore {
    const { genesis, self, sha256, views } = this.#context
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
      // Each transaction costs at least one unit.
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
    const heads = readHeads(ledger, this.#context.views.current.view)
    return { height, heads, records, ...(certificate === undefined ? {} : { certificate }) }
  }
}
