import { setTimeout as sleep } from 'node:timers/promises'
import type { AnchoringEvents } from './anchoring/anchored.js'
import { Batches } from './anchoring/batches.js'
import { Singles } from './anchoring/singles.js'
import { Follower } from './directory/follower.js'
import type { Network } from './network.js'
import { type Sorted, Sorter, type SorterOptions } from './sorter.js'
import type { Store } from './store/store.js'
import { trim } from './trim.js'
import type { Trouble } from './trouble.js'

/** Shortest time from the start of one pass to the next, ms. It bounds the rate at which the directory is refreshed. */
const PASS_MS = 1_000
/** Age from which the directory is refreshed although nothing has arrived, in passes. */
const REFRESH_PASSES = 10
/** Longest pause after failures, in passes. */
const BACKOFF_PASSES = 8

export interface PipelineOptions extends SorterOptions {
  /** Time for which a record waits for others: for a fuller batch, or for a single one with a lower counter, ms. */
  readonly waitMs: number
  /** Time after which anchored records and those set aside are trimmed, ms. Absent: never. */
  readonly keepMs?: number | undefined
  /** Replaces `PASS_MS`. */
  readonly passMs?: number
}

export interface PipelineModules {
  readonly store: Store
  readonly network: Network
  readonly trouble: Trouble
  readonly events: AnchoringEvents & { sorted(sorted: Sorted): void }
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
  #refreshedMs = Number.NEGATIVE_INFINITY

  constructor(options: PipelineOptions, modules: PipelineModules) {
    const { store, network, events } = modules
    this.#options = options
    this.#modules = modules
    this.#passMs = options.passMs ?? PASS_MS
    this.#follower = new Follower(store, network)
    this.#sorter = new Sorter(options, store, network)
    // Both run in either mode, because an earlier start may have left records of the other one.
    this.#singles = new Singles(store, network, events)
    this.#batches = new Batches(options, store, network, events)
  }

  /** Whether the directory has been current since the start. */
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
    const { waitMs, keepMs } = this.#options
    const receivedByMs = Date.now() - waitMs
    // A record is judged by a directory that is newer than its arrival.
    const { inbox, unread } = store.counts
    await this.#refresh(unread > 0 || trouble.problems.has('network') ? 0 : REFRESH_PASSES)
    while (!signal.aborted) {
      const sorted = await this.#sorter.sort(inbox.next)
      if (sorted.length === 0) break
      for (const it of sorted) events.sorted(it)
      await this.#batches.anchor()
      await this.#refresh(REFRESH_PASSES)
    }
    if (keepMs !== undefined) await this.#repeat(signal, () => trim(store, Date.now() - keepMs))
    await this.#repeat(signal, () => this.#batches.anchor())
    await this.#repeat(signal, () => this.#singles.anchor(receivedByMs))
  }

  /** Refreshes the directory if it has reached an age, in passes. */
  async #refresh(passes: number): Promise<void> {
    if (performance.now() - this.#refreshedMs < passes * this.#passMs) return
    await this.#follower.catchUp()
    this.#refreshedMs = performance.now()
  }

  /** Repeats a step while it finds work, for about the time of one pass. */
  async #repeat(signal: AbortSignal, step: () => Promise<boolean>): Promise<void> {
    const endMs = performance.now() + this.#passMs
    while (!signal.aborted && (await step()) && performance.now() < endMs);
  }
}
