import { performance as hooks } from 'node:perf_hooks'
import { Latencies } from './latencies.js'

/** Length of an interval of the timeline, ms. */
export const INTERVAL_MS = 250

/** What a load generator has measured. It passes between processes as JSON. */
export interface LoadResult {
  readonly seconds: number
  /** Receipts that arrived within the measured time, and their number in each interval. */
  readonly finalized: number
  readonly timeline: readonly number[]
  /** Longest time without a receipt, ms. */
  readonly gapMs: number
  /** Each transaction that was due within the measured time is done (it has a receipt), refused by a replica, or unanswered. */
  readonly done: number
  readonly refused: number
  readonly unanswered: number
  /** Why the first of the refused transactions was refused. */
  readonly refusal?: string | undefined
  /** Those of the done ones whose receipt says that the contract refused the call, and why it refused the first. */
  readonly refusedByContract: number
  readonly contractRefusal?: string | undefined
  /** Queries that were due within the measured time, and got a result or failed. */
  readonly queries: number
  readonly queriesFailed: number
  readonly queryFailure?: string | undefined
  readonly queryLatencies: string
  /** By how many transactions the number of those that are due and unanswered grew in the measured time. */
  readonly backlogGrowth: number
  /** Number of times that a busy replica asked a client of a closed loop to try again. */
  readonly retries: number
  /** Encoded histograms. From the due time to the receipt, or for an unanswered transaction to the end of the wait. */
  readonly latencies: string
  /** From the attempt that a replica accepted to the receipt. */
  readonly accepted: string
  /** From the due time to the first attempt. */
  readonly lags: string
  /** Share of the time in which the generator's thread was busy, from 0 to 1. */
  readonly busy: number
  readonly cpuMicros: number
}

/** Counts the transactions of one stretch of time. All times are those of `performance.now()`. */
export class Measurement {
  readonly #beginMs = performance.now()
  #endMs = Number.POSITIVE_INFINITY
  readonly #counts = {
    finalized: 0,
    done: 0,
    refused: 0,
    unanswered: 0,
    retries: 0,
    refusedByContract: 0,
    queries: 0,
    queriesFailed: 0,
  }
  readonly #reasons: { refusal?: string; contractRefusal?: string; queryFailure?: string } = {}
  readonly #timeline: number[] = []
  readonly #latencies = new Latencies()
  readonly #accepted = new Latencies()
  readonly #queryLatencies = new Latencies()
  readonly #lags = new Latencies()
  #lastReceiptMs = this.#beginMs
  #gapMs = 0
  #cpu = process.cpuUsage()
  #loop = hooks.eventLoopUtilization()

  #backlogGrowth: number

  /** @param backlog transactions that are due and unanswered */
  constructor(backlog: number) {
    this.#backlogGrowth = -backlog
  }

  /** Returns whether a transaction with this due time counts. */
  covers(dueMs: number): boolean {
    return dueMs >= this.#beginMs && dueMs < this.#endMs
  }

  sent(dueMs: number): void {
    if (this.covers(dueMs)) this.#lags.record(performance.now() - dueMs)
  }

  /** Counts a verified receipt. @param contractRefusal why the contract refused the call, if it did */
  done(dueMs: number, acceptedMs: number, contractRefusal?: string): void {
    const nowMs = performance.now()
    if (this.covers(nowMs)) {
      const interval = Math.floor((nowMs - this.#beginMs) / INTERVAL_MS)
      this.#timeline[interval] = (this.#timeline[interval] ?? 0) + 1
      this.#counts.finalized += 1
      this.#gapMs = Math.max(this.#gapMs, nowMs - this.#lastReceiptMs)
      this.#lastReceiptMs = nowMs
    }
    if (!this.covers(dueMs)) return
    this.#counts.done += 1
    this.#latencies.record(nowMs - dueMs)
    this.#accepted.record(nowMs - acceptedMs)
    if (contractRefusal === undefined) return
    this.#counts.refusedByContract += 1
    this.#reasons.contractRefusal ??= contractRefusal
  }

  queried(dueMs: number): void {
    if (!this.covers(dueMs)) return
    this.#counts.queries += 1
    this.#queryLatencies.record(performance.now() - dueMs)
  }

  queryFailed(dueMs: number, why: string): void {
    if (!this.covers(dueMs)) return
    this.#counts.queriesFailed += 1
    this.#reasons.queryFailure ??= why
  }

  refused(dueMs: number, why: string): void {
    if (!this.covers(dueMs)) return
    this.#counts.refused += 1
    this.#reasons.refusal ??= why
  }

  count(what: 'unanswered' | 'retries', dueMs: number): void {
    if (!this.covers(dueMs)) return
    this.#counts[what] += 1
    if (what === 'unanswered') this.#latencies.record(performance.now() - dueMs)
  }

  /** Ends the measured time. Transactions that were due in it still count when they are answered. */
  end(backlog: number): void {
    this.#backlogGrowth += backlog
    this.#endMs = performance.now()
    this.#gapMs = Math.max(this.#gapMs, this.#endMs - this.#lastReceiptMs)
    this.#cpu = process.cpuUsage(this.#cpu)
    this.#loop = hooks.eventLoopUtilization(this.#loop)
  }

  get result(): LoadResult {
    const lengthMs = this.#endMs - this.#beginMs
    return {
      seconds: lengthMs / 1_000,
      ...this.#counts,
      timeline: Array.from({ length: Math.floor(lengthMs / INTERVAL_MS) }, (_, i) => this.#timeline[i] ?? 0),
      gapMs: this.#gapMs,
      ...this.#reasons,
      queryLatencies: this.#queryLatencies.encode(),
      backlogGrowth: this.#backlogGrowth,
      latencies: this.#latencies.encode(),
      accepted: this.#accepted.encode(),
      lags: this.#lags.encode(),
      busy: this.#loop.utilization,
      cpuMicros: this.#cpu.user + this.#cpu.system,
    }
  }
}
