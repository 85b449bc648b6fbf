import { setTimeout as sleep } from 'node:timers/promises'
import { EtalonError } from '../base/errors.js'
import { NetworkClock } from '../client/network-clock.js'
import type { TimeMs } from '../types/index.js'
import type { AnchoringEvents } from './anchoring/anchored.js'
import { Batches } from './anchoring/batches.js'
import { Singles } from './anchoring/singles.js'
import type { ArchiveStore } from './archive/archive-store.js'
import type { Intake, Keeper } from './archive/keeper.js'
import { Follower } from './directory/follower.js'
import type { Observed } from './metrics.js'
import { type Network, witnessesOf } from './network.js'
import type { Recoveries } from './recovery/recoveries.js'
import { Repair } from './recovery/repair.js'
import { type Sorted, Sorter, type SorterOptions } from './sorter.js'
import { Steadiness } from './steadiness.js'
import type { Counts } from './store/rows.js'
import { Trimmer } from './trim.js'

/** Shortest time from the start of one pass to the next, ms. It bounds the rate at which the directory is refreshed. */
export const PASS_MS = 1_000
/** Age from which the directory is refreshed although nothing has arrived, in passes. */
const REFRESH_PASSES = 10
/** Longest pause after failures, in passes. */
const BACKOFF_PASSES = 8
/** Difference between the clock of the machine and that of the network from which the gateway warns, ms. */
const CLOCK_WARNING_MS = 60_000

/** Time for which a request waits for deliveries that arrived before it, ms. */
const READ_WAIT_MS = 10_000
/** Time for which a closing on request waits for a network that fails, ms. */
const OUTAGE_WAIT_MS = 30_000

export interface PipelineOptions extends SorterOptions {
  /** Time for which a record waits for others: for a fuller batch, or for a single one with a lower counter, ms. */
  readonly waitMs: number
  /** Age at which anchored records and those set aside are trimmed, ms. Absent or 0: never. */
  readonly keepMs?: number | undefined
  /** Replaces `PASS_MS`. */
  readonly passMs?: number
}

export interface PipelineModules extends Observed {
  readonly network: Network
  readonly recoveries: Recoveries
  readonly archive: ArchiveStore
  readonly keeper: Keeper
  readonly events: AnchoringEvents & { sorted(sorted: readonly Sorted[]): void }
}

/**
 * Moves records from the inbox to the ledger, in passes whose steps never overlap. The store holds all progress, so a
 * failed pass and a killed process need the same remedy: the next pass.
 */
export class Pipeline implements Intake {
  readonly #options: PipelineOptions
  readonly #modules: PipelineModules
  readonly #passMs: number
  readonly #follower: Follower
  readonly #sorter: Sorter
  readonly #singles: Singles
  readonly #batches: Batches
  readonly #repair: Repair
  readonly #trimmer: Trimmer
  readonly #networkClock: NetworkClock
  readonly #steadiness = new Steadiness()
  #refreshedMs = Number.NEGATIVE_INFINITY
  /** The pages below this one do not wait for a fuller batch. */
  #hurriedPages = 0
  #hasEnded = false

  constructor(options: PipelineOptions, modules: PipelineModules) {
    const { store, network, events } = modules
    this.#options = options
    this.#modules = modules
    this.#passMs = options.passMs ?? PASS_MS
    this.#follower = new Follower(store, network)
    this.#trimmer = new Trimmer(modules, network, modules.archive)
    this.#networkClock = new NetworkClock(network.urls, {}, () => Math.min(witnessesOf(network), network.urls.length))
    this.#sorter = new Sorter(options, store, network, modules.trouble)
    // Both run in either mode, because an earlier start may have left records of the other one.
    this.#singles = new Singles(store, network, events)
    this.#batches = new Batches(options, store, network, events)
    this.#repair = new Repair(modules, modules.recoveries, this.#follower, this.#batches)
  }

  /** Whether the directory has been current since the start, and since the last recovery. */
  get hasCaughtUp(): boolean {
    return Number.isFinite(this.#refreshedMs)
  }

  get isReady(): boolean {
    return this.hasCaughtUp && !this.#repair.isDue && !this.#modules.trouble.problems.has('network')
  }

  get recoveries(): number {
    return this.#modules.store.counts.recoveries.length
  }

  /** Waits a while until the deliveries that have arrived are read. @returns how many deliveries are unread otherwise */
  async readInbox(waitMs = READ_WAIT_MS): Promise<number> {
    const { store } = this.#modules
    const { next } = store.counts.inbox
    const isRead = ({ inbox, retries }: Counts): boolean => inbox.first >= next && retries.first === retries.next
    return (await this.#until(isRead, waitMs)) ? 0 : store.counts.unread
  }

  /** Returns when the records that have arrived are anchored. @throws EtalonError `gateway/busy` */
  async flush(): Promise<void> {
    const { store, trouble } = this.#modules
    const unread = await this.readInbox(Number.POSITIVE_INFINITY)
    const { next } = store.counts.pages
    this.#hurriedPages = next
    const isAnchored = await this.#until(({ pages, paged }) => this.isReady && (pages.first >= next || paged === 0))
    if (unread > 0 || !isAnchored) {
      throw new EtalonError('gateway/busy', trouble.problems.get('network') ?? 'the gateway is stopping')
    }
    // Single records have no order among each other, and new ones may never stop.
    await this.#until(({ singles }) => singles === 0, this.#options.waitMs + READ_WAIT_MS)
  }

  /** Waits for a state of the store, unless the network keeps failing. @returns whether it was reached */
  async #until(isReached: (counts: Counts) => boolean, waitMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    const { store, trouble } = this.#modules
    const startMs = performance.now()
    for (let workedMs = startMs; !isReached(store.counts); await sleep(this.#passMs / 10)) {
      const nowMs = performance.now()
      if (!trouble.problems.has('network')) workedMs = nowMs
      if (this.#hasEnded || nowMs - workedMs > OUTAGE_WAIT_MS || nowMs - startMs > waitMs) return false
    }
    return true
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { trouble } = this.#modules
    signal.addEventListener('abort', () => {
      this.#hasEnded = true
    })
    for (let passes = 1; !signal.aborted; ) {
      const startMs = performance.now()
      try {
        await this.#pass(signal)
        trouble.clear('network')
        passes = 1
      } catch (error) {
        if (!signal.aborted) trouble.report('network', error)
        passes = Math.min(2 * passes, BACKOFF_PASSES)
      }
      const pauseMs = Math.max(0, startMs + passes * this.#passMs - performance.now())
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined)
    }
  }

  async #pass(signal: AbortSignal): Promise<void> {
    const { store, events, trouble, keeper } = this.#modules
    const { keepMs = 0 } = this.#options
    if (store.counts.migrated !== null) await keeper.settle()
    const receivedByMs = await this.#singlesDueBy()
    // A record is judged by a directory that is newer than its arrival.
    const { inbox, unread } = store.counts
    await this.#refresh(signal, unread > 0 || trouble.problems.has('network') ? 0 : REFRESH_PASSES)
    while (!signal.aborted) {
      const sorted = await this.#sorter.sort(inbox.next, await this.networkTime())
      if (sorted.length === 0) break
      events.sorted(sorted)
      await this.#batches.anchor(this.#hurriedPages)
      await this.#refresh(signal, REFRESH_PASSES)
    }
    await this.#trimmer.dateAside()
    if (keepMs > 0) await this.#repeat(signal, () => this.#trimmer.trim(keepMs, keeper))
    await this.#repeat(signal, () => this.#batches.anchor(this.#hurriedPages))
    if (receivedByMs !== undefined) await this.#repeat(signal, () => this.#singles.anchor(receivedByMs))
  }

  /** Returns the time after which a single record must wait for those with lower counters, or nothing if all must. */
  async #singlesDueBy(): Promise<TimeMs | undefined> {
    const { inbox, trouble } = this.#modules
    const { waitMs } = this.#options
    const isFull = (await inbox.whyFull()) !== undefined
    if (isFull) trouble.warn('paused', 'the inputs had to pause, because the backlog or the disk was full')
    if (!this.#steadiness.hasLasted(waitMs)) return undefined
    // The files that are still unread may have lower counters. But a full gateway must make room for them.
    const pileMs = isFull ? undefined : inbox.pile?.sinceMs
    return Math.min(Date.now() - waitMs, (pileMs ?? Number.POSITIVE_INFINITY) - 1)
  }

  /** Returns the time on which the replicas agree. A wrong clock here must not make a key count as expired. */
  async networkTime(): Promise<TimeMs> {
    const { trouble } = this.#modules
    const nowMs = await this.#networkClock.nowMs()
    const { aheadMs } = this.#networkClock
    const how = `${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`
    if (Math.abs(aheadMs) < CLOCK_WARNING_MS) trouble.withdraw('clock')
    else trouble.warn('clock', `the clock of this machine is ${how} the network`)
    return nowMs
  }

  /** Refreshes the directory if it has reached an age, in passes. Repairs the store after a recovery. */
  async #refresh(signal: AbortSignal, passes: number): Promise<void> {
    const { recoveries, network, keeper } = this.#modules
    const repair = this.#repair
    if (!repair.isDue && performance.now() - this.#refreshedMs < passes * this.#passMs) return
    await recoveries.learn()
    recoveries.demandSameViews()
    // After a start, the client knows the recoveries of the store only once a replica has answered.
    if (repair.isDue) await network.client.height()
    if (!repair.isDue) await this.#follower.catchUp()
    while (repair.isDue) {
      this.#refreshedMs = Number.NEGATIVE_INFINITY
      await keeper.exclusively(() => repair.run(signal))
    }
    this.#refreshedMs = performance.now()
  }

  /** Repeats a step while it finds work, for about the time of one pass. Any answer can reveal a recovery, which ends it. */
  async #repeat(signal: AbortSignal, step: () => Promise<boolean>): Promise<void> {
    const endMs = performance.now() + this.#passMs
    while (!signal.aborted && !this.#repair.isDue && (await step()) && performance.now() < endMs);
  }
}
