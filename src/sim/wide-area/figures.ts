import { BYTES_PER_MS_PER_MBIT } from '../adapters/bandwidth.ts'
import type { SimMs } from '../scheduler.ts'
import type { Call } from './load.ts'
import { faultyOf, lineOf, loadedOf, replicasOf, type Settings } from './settings.ts'

/** The service quality that the clients observed. */
export interface Service {
  readonly tps: number
  /**
   * Share of the calls sent during the measurement that were final by its end. Calls from the warm-up do not count, so
   * draining their backlog cannot raise this share.
   */
  readonly servedShare: number | undefined
  /** The longest stall: the longest time without a receipt. */
  readonly gapMs: number
  /** Number of refused calls. Like `expired`, it includes the warm-up. */
  readonly refused: number
  readonly expired: number
}

/** The latency of the calls sent during the measurement, excluding refused ones. */
export interface Latency {
  /** Median and 99th percentile. Each is undefined if there are too few samples for it. */
  readonly p50Ms: number | undefined
  readonly p99Ms: number | undefined
  readonly samples: number
  /**
   * Number of samples that expired, or were still open after the drain. They count with the time that they waited, so
   * the percentiles are then lower bounds.
   */
  readonly unanswered: number
}

/** The result of an experiment. A figure that does not apply is undefined. */
export interface Figures extends Service, Latency {
  readonly limitTps: number
  readonly shareOfLimit: number
  readonly transactionBytes: number
  /** Number of leader changes, including those during the warm-up. */
  readonly leaderChanges: number
  readonly blocksPerSecond: number
  /**
   * Bytes of batches and transfers that were sent, divided by the minimum needed: one copy per peer of each final
   * transaction from a correct client.
   */
  readonly dataPerNeeded: number | undefined
  /** Average rate at which a live replica sent consensus traffic, in Mbit/s. */
  readonly voteMbit: number
  /**
   * Share of the bulk uploaders' uplink capacity that did useful work, counting one copy of each final transaction per
   * live peer.
   */
  readonly uploadShareOfUplink: number | undefined
  readonly uploadRefused: number | undefined
  readonly uploadExpired: number | undefined
  /** Number of blocks by which the slowest late-starting replica was behind at the end. */
  readonly blocksBehind: number | undefined
  readonly faultActions: number | undefined
  /** The first disagreement, crash or false accusation. */
  readonly violation: string | undefined
}

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)

const ascending = (a: number, b: number): number => a - b

/** Returns a percentile of sorted values, or `undefined` if one value is more than the share that lies beyond it. */
function percentileOf(sorted: readonly number[], percent: number): number | undefined {
  const samplesMin = 100 / (100 - percent)
  return sorted.length < samplesMin ? undefined : sorted[Math.floor((percent * sorted.length) / 100)]
}

/** Summarizes the calls sent during a measurement, as they stand at `nowMs`. */
export function latencyOf(measured: readonly Call[], nowMs: SimMs): Latency {
  const accepted = measured.filter(({ state }) => state !== 'refused')
  const waits = accepted.map(({ sentMs, endMs }) => Math.min(endMs, nowMs) - sentMs).sort(ascending)
  return {
    p50Ms: percentileOf(waits, 50),
    p99Ms: percentileOf(waits, 99),
    samples: waits.length,
    unanswered: accepted.filter(({ state }) => state !== 'final').length,
  }
}

/** Summarizes the calls of a measurement that has just ended. */
export function serviceOf(calls: readonly Call[], fromMs: SimMs, toMs: SimMs): Service {
  const count = (some: readonly Call[], state: Call['state']): number => some.filter((it) => it.state === state).length
  const receipts = calls
    .filter(({ state, endMs }) => state === 'final' && endMs >= fromMs)
    .map(({ endMs }) => endMs)
    .sort(ascending)
  const sent = calls.filter(({ sentMs }) => sentMs >= fromMs)
  return {
    tps: (1_000 * receipts.length) / (toMs - fromMs),
    servedShare: sent.length === 0 ? undefined : count(sent, 'final') / sent.length,
    gapMs: [...receipts, toMs].reduce((gap, endMs, i) => Math.max(gap, endMs - (receipts[i - 1] ?? fromMs)), 0),
    refused: count(calls, 'refused'),
    expired: count(calls, 'expired'),
  }
}

/**
 * Returns the throughput limit of the links, in transactions per second. It assumes that each transaction is sent once
 * to each live peer, and that there is no other traffic.
 */
export function limitOf(settings: Settings, transactionBytes: number): number {
  const loaded = loadedOf(settings)
  const live = replicasOf(settings).filter((id) => settings.dead === 0 || !faultyOf(settings).includes(id))
  const lines = live.map((id) => {
    const { upMbit, downMbit = Infinity } = lineOf(settings, id)
    return { laneMbit: loaded.includes(id) ? upMbit / (live.length - 1) : 0, downMbit }
  })
  // A replica downloads every lane but its own, so any k replicas together download the total load at least k - 1
  // times. The load is therefore at most the sum of the k slowest downlinks, divided by k - 1.
  const downlinks = lines.map(({ downMbit }) => downMbit).sort((a, b) => a - b)
  const mbit = Math.min(
    sum(lines.map(({ laneMbit }) => laneMbit)),
    ...lines.map(({ laneMbit, downMbit }) => laneMbit + downMbit),
    ...downlinks.map((_, i) => sum(downlinks.slice(0, i + 1)) / i),
  )
  return (1_000 * BYTES_PER_MS_PER_MBIT * mbit) / transactionBytes
}
