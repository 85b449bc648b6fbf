import { setTimeout as sleep } from 'node:timers/promises'
import { NetworkClock } from '../client/network-clock.js'
import type { TimeMs } from '../types/index.js'
import type { AnchoringEvents } from './anchoring/anchored.js'
import { Batches } from './anchoring/batches.js'
import { Singles } from './anchoring/singles.js'
import { Follower } from './directory/follower.js'
import type { Observed } from './metrics.js'
import { type Network, witnessesOf } from './network.js'
import type { Recoveries } from './recovery/recoveries.js'
import { Repair } from './recovery/repair.js'
import { type Sorted, Sorter, type SorterOptions } from './sorter.js'
import { Steadiness } from './steadiness.js'
import { Trimmer } from './trim.js'

/** Shortest time from the start of one pass to the next, ms. It bounds the rate at which the directory is refreshed. */
export const PASS_MS = 1_000
/** Age from which the directory is refreshed although nothing has arrived, in passes. */
const REFRESH_PASSES = 10
/** Longest pause after failures, in passes. */
const BACKOFF_PASSES = 8
/** Difference between the clock of the machine and that of the network from which the gateway warns, ms. */
const CLOCK_WARNING_MS = 60_000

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
  readonly events: AnchoringEvents & { sorted(sorted: readonly Sorted[]): void }
}

/**
 * Moves records from the inbox to the ledger, in passes whose steps never overlap. The store holds all progress, so a
 * failed pass and a killed process need the same remedy: the next pass.
 */
export class Pipeline {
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

  constructor(options: PipelineOptions, modules: PipelineModules) {
    const { store, network, events } = modules
    this.#options = options
    this.#modules = modules
    this.#passMs = options.passMs ?? PASS_MS
    this.#follower = new Follower(store, network)
    this.#repair = new Repair(modules, modules.recoveries, this.#follower)
    this.#trimmer = new Trimmer(modules, network)
    this.#networkClock = new NetworkClock(network.urls, {}, () => Math.min(witnessesOf(network), network.urls.length))
    this.#sorter = new Sorter(options, store, network)
    // Both run in either mode, because an earlier start may have left records of the other one.
    this.#singles = new Singles(store, network, events)
    this.#batches = new Batches(options, store, network, events)
  }

  /** Whether the directory has been current since the start, and since the last recovery. */
  get hasCaughtUp(): boolean {
    return Number.isFinite(this.#refreshedMs)
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { trouble } = this.#modules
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
    const { store, events, trouble } = this.#modules
    const { keepMs = 0 } = this.#options
    const receivedByMs = await this.#singlesDueBy()
    // A record is judged by a directory that is newer than its arrival.
    const { inbox, unread } = store.counts
    await this.#refresh(signal, unread > 0 || trouble.problems.has('network') ? 0 : REFRESH_PASSES)
    while (!signal.aborted) {
      const sorted = await this.#sorter.sort(inbox.next, await this.#networkTime())
      if (sorted.length === 0) break
      events.sorted(sorted)
      await this.#batches.anchor()
      await this.#refresh(signal, REFRESH_PASSES)
    }
    await this.#trimmer.dateAside()
    if (keepMs > 0) await this.#repeat(signal, () => this.#trimmer.trim(keepMs))
    await this.#repeat(signal, () => this.#batches.anchor())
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
  async #networkTime(): Promise<TimeMs> {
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
    const { recoveries, network } = this.#modules
    const repair = this.#repair
    if (!repair.isDue && performance.now() - this.#refreshedMs < passes * this.#passMs) return
    await recoveries.learn()
    recoveries.demandSameViews()
    // After a start, the client knows the recoveries of the store only once a replica has answered.
    if (repair.isDue) await network.client.height()
    if (!repair.isDue) await this.#follower.catchUp()
    while (repair.isDue) {
      this.#refreshedMs = Number.NEGATIVE_INFINITY
      await repair.run(signal)
    }
    this.#refreshedMs = performance.now()
  }

  /** Repeats a step while it finds work, for about the time of one pass. Any answer can reveal a recovery, which ends it. */
  async #repeat(signal: AbortSignal, step: () => Promise<boolean>): Promise<void> {
    const endMs = performance.now() + this.#passMs
    while (!signal.aborted && !this.#repair.isDue && (await step()) && performance.now() < endMs);
  }
}
