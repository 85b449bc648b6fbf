import { performance as hooks } from 'node:perf_hooks'
import { Latencies } from './latencies.ts'

/** Length of an interval of the timeline, ms. */
export const INTERVAL_MS = 250

/** A load generator's results. They are passed between processes as JSON. */
export interface LoadResult {
  readonly seconds: number
  /** Number of receipts that arrived during the measurement, in total and per interval. */
  readonly finalized: number
  readonly timeline: readonly number[]
  /** Longest time without a receipt, ms. */
  readonly gapMs: number
  /**
   * Every transaction that was due during the measurement is counted as one of: `done` (it got a receipt), `refused` by
   * a replica, or `unanswered`.
   */
  readonly done: number
  readonly refused: number
  readonly unanswered: number
  /** Why the first of the refused transactions was refused. */
  readonly refusal?: string | undefined
  /** How many of the transactions with a receipt were refused by the contract, and its reason for the first one. */
  readonly refusedByContract: number
  readonly contractRefusal?: string | undefined
  /** Number of queries that were due during the measurement and succeeded, and the number that failed. */
  readonly queries: number
  readonly queriesFailed: number
  readonly queryFailure?: string | undefined
  readonly queryLatencies: string
  /** How much the number of due but unanswered transactions grew during the measurement. */
  readonly backlogGrowth: number
  /** How many times a busy replica asked a closed-loop client to retry. */
  readonly retries: number
  /**
   * Encoded histogram of the time from when a transaction was due until its receipt. For an unanswered transaction, the
   * time ends when the generator stopped waiting.
   */
  readonly latencies: string
  /**
   * Encoded histogram of the time from when a transaction was last sent until its receipt. This excludes the time spent
   * on earlier attempts.
   */
  readonly accepted: string
  /** Encoded histogram of the time from when a transaction was due until its first attempt. */
  readonly lags: string
  /** Share of the time in which the generator's thread was busy, from 0 to 1. */
  readonly busy: number
  readonly cpuMicros: number
}

/** Collects the statistics of one measurement period. All times come from `performance.now()`. */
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

  /** @param backlog the number of transactions that are due but unanswered at the start */
  constructor(backlog: number) {
    this.#backlogGrowth = -backlog
  }

  /** Returns whether a time lies within the measurement period. */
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

  /** Ends the measurement period. Transactions that were due in it still count when their responses arrive. */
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
