import type { Clock } from '../../protocol/ports.ts'
import { LATENCY_VALID_MS } from './timing.ts'

/** Number of recent receipts from which the percentiles are computed. */
const SAMPLES_MAX = 1_024

/** Latency from submitting a transaction to its receipt, in ms. */
export interface Latency {
  /** Median. */
  readonly p50: number
  /** 99th percentile. */
  readonly p99: number
}

/**
 * Records how long clients waited for their recent receipts, to report percentiles in the status.
 *
 * Invariant: the two arrays form one fixed-size ring buffer, whose first `#count` slots are filled.
 */
export class Latencies {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #waitedMs = new Float64Array(SAMPLES_MAX)
  readonly #atMs = new Float64Array(SAMPLES_MAX)
  #count = 0
  #next = 0

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  add(waitedMs: number, atMs: number): void {
    this.#waitedMs[this.#next] = waitedMs
    this.#atMs[this.#next] = atMs
    this.#next = (this.#next + 1) % SAMPLES_MAX
    this.#count = Math.max(this.#count, this.#next || SAMPLES_MAX)
  }

  /** The current percentiles, or `undefined` if there were no receipts in the last minute. */
  get latest(): Latency | undefined {
    const sinceMs = this.#clock.monotonicMs() - LATENCY_VALID_MS
    const known = this.#waitedMs.subarray(0, this.#count)
    const sorted = known.filter((_, i) => (this.#atMs[i] as number) >= sinceMs).sort()
    const at = (share: number): number => Math.round(sorted[Math.floor(sorted.length * share)] as number)
    return sorted.length === 0 ? undefined : { p50: at(0.5), p99: at(0.99) }
  }
}
