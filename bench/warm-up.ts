/** Length of an interval in which the CPU time of a transaction is compared with the one before, ms. */
const INTERVAL_MS = 3_000
/** Relative change of the CPU time of a transaction below which V8 counts as warm. */
const CHANGE_MAX = 0.05
/** Number of such intervals in a row. */
const STEADY_INTERVALS = 2

interface Sample {
  readonly atMs: number
  readonly cpuMicros: number
  readonly finalized: number
  /** CPU time of a transaction since the sample before. */
  readonly cost: number
}

/**
 * Decides when a cluster is warm. V8 compiles hot functions for the first half minute under load, and a transaction
 * costs more than twice as much until then.
 */
export class WarmUp {
  readonly #secondsMax: number
  readonly #cpuMicros: () => number
  /** Time of the first call, which follows the preparation. */
  #startedMs: number | undefined
  #last: Sample | undefined
  #steady = 0
  #endedMs: number | undefined

  /** @param cpuMicros CPU time of all replicas so far */
  constructor(secondsMax: number, cpuMicros: () => number) {
    this.#secondsMax = secondsMax
    this.#cpuMicros = cpuMicros
  }

  get seconds(): number {
    return ((this.#endedMs ?? 0) - (this.#startedMs ?? 0)) / 1_000
  }

  /** False if the time ran out before the cost of a transaction was steady. */
  get isSteady(): boolean {
    return this.#steady >= STEADY_INTERVALS
  }

  /** @param finalized number of transactions finalized so far */
  isOver(finalized: number): boolean {
    if (this.#endedMs !== undefined) return false
    const atMs = performance.now()
    this.#startedMs ??= atMs
    if (this.#last === undefined || atMs - this.#last.atMs >= INTERVAL_MS) this.#compare(atMs, finalized)
    if (!this.isSteady && atMs - this.#startedMs < this.#secondsMax * 1_000) return false
    this.#endedMs = atMs
    return true
  }

  #compare(atMs: number, finalized: number): void {
    const last = this.#last
    const cpuMicros = this.#cpuMicros()
    const cost = (cpuMicros - (last?.cpuMicros ?? 0)) / Math.max(1, finalized - (last?.finalized ?? 0))
    const isEqual = last !== undefined && Math.abs(cost / last.cost - 1) < CHANGE_MAX
    this.#steady = isEqual ? this.#steady + 1 : 0
    this.#last = { atMs, cpuMicros, finalized, cost }
  }
}
