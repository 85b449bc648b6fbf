import type { Machine, Usage } from './agent.js'
import { Latencies } from './latencies.js'
import type { LoadResult } from './measurement.js'
import type { Senders, WORKLOADS } from './workloads.js'

/** What one run measures. docs/how-to/benchmark.md explains the fields, which are the first columns of results.csv. */
export interface Settings {
  readonly replicas: number
  /** An open loop has a rate, and a closed loop has clients. */
  readonly rate: number | null
  readonly clients: number | null
  readonly workload: (typeof WORKLOADS)[number]
  readonly auth: Senders['auth']
  /** Readings have meters instead of a payload. */
  readonly payloadBytes: number | null
  readonly meters: number | null
  /** Most transactions of a block. `null`: the default bounds. */
  readonly batch: number | null
  readonly window: number
  readonly delayMs: number
  readonly dead: number
  readonly killLeaderAtMs: number | null
  readonly forMs: number
  readonly warmUpMs: number
  readonly repetition: number
}

export interface Figures {
  readonly tps: number
  /** `null` if every transaction was refused. */
  readonly p50Ms: number | null
  readonly p90Ms: number | null
  readonly p99Ms: number | null
  readonly maxMs: number | null
  readonly done: number
  readonly refused: number
  readonly unanswered: number
  readonly retries: number
  readonly gapMs: number
  readonly txPerBlock: number | null
  readonly cpuMicrosPerTxReplica: number | null
  readonly verifyMicros: number
  readonly rssMiBMax: number
  readonly generatorBusy: number
  readonly generatorLagP99Ms: number
  readonly generatorLimited: boolean
  readonly divergent: number
}

export interface Run {
  readonly settings: Settings
  readonly figures: Figures
  /** Receipts in each interval of 250 ms. */
  readonly timeline: readonly number[]
  /** The latencies in µs, as a compressed HdrHistogram. */
  readonly histogram: string
  readonly ended: string
  readonly machines: Readonly<Record<string, Machine>>
}

/** What the agents of a run have reported. */
export interface Observed {
  readonly loads: readonly LoadResult[]
  readonly usages: readonly Usage[]
  readonly blocks: number
  readonly divergent: number
}

/** A generator that is busy for this share of the time is the bottleneck. */
const BUSY_MAX = 0.9
/** So is one whose own lag is more than half of the latency, unless it is as short as that of any timer, ms. */
const TIMER_LAG_MS = 10

const round = (value: number, digits = 1): number => Number(value.toFixed(digits))
const sumOf = (values: readonly number[]): number => values.reduce((sum, it) => sum + it, 0)
const ratio = (a: number, b: number): number | null => (b === 0 ? null : round(a / b))

export function runOf(settings: Settings, observed: Observed, machines: Run['machines']): Run {
  const { loads, usages, blocks, divergent } = observed
  const total = (name: 'finalized' | 'done' | 'refused' | 'unanswered' | 'retries'): number =>
    sumOf(loads.map((it) => it[name]))
  const latencies = Latencies.of(loads.map((it) => it.latencies))
  const { p50, p90, p99, max } = latencies.percentiles
  const latency = (ms: number): number | null => (total('done') + total('unanswered') === 0 ? null : round(ms))
  const lagMs = Latencies.of(loads.map(({ lags }) => lags)).percentiles.p99
  const busy = Math.max(...loads.map((it) => it.busy))
  const cpuMicros = sumOf(usages.map((it) => it.cpuMicros))
  const figures = {
    tps: round(sumOf(loads.map(({ finalized, seconds }) => finalized / seconds))),
    p50Ms: latency(p50),
    p90Ms: latency(p90),
    p99Ms: latency(p99),
    maxMs: latency(max),
    done: total('done'),
    refused: total('refused'),
    unanswered: total('unanswered'),
    retries: total('retries'),
    gapMs: round(Math.min(...loads.map(({ gapMs }) => gapMs))),
    txPerBlock: ratio(total('finalized'), blocks),
    cpuMicrosPerTxReplica: ratio(cpuMicros, total('finalized') * (settings.replicas - settings.dead)),
    verifyMicros: round(sumOf(usages.map((it) => it.verifyMicros)) / usages.length),
    rssMiBMax: round(Math.max(...usages.map(({ rssMiB }) => rssMiB))),
    generatorBusy: round(busy, 2),
    generatorLagP99Ms: round(lagMs),
    generatorLimited: busy > BUSY_MAX || lagMs > Math.max(TIMER_LAG_MS, p99 / 2),
    divergent,
  }
  const intervals = Math.min(...loads.map(({ timeline }) => timeline.length))
  const timeline = Array.from({ length: intervals }, (_, i) => sumOf(loads.map((it) => it.timeline[i] ?? 0)))
  return { settings, figures, timeline, histogram: latencies.encode(), ended: new Date().toISOString(), machines }
}
