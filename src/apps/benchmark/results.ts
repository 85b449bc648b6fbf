import type { Machine, Usage } from './agent.js'
import { type CostSample, costFall, isCold } from './cost.js'
import { Latencies } from './latencies.js'
import type { LoadResult } from './measurement.js'
import type { Senders, WorkloadName } from './workloads.js'

/** What one run measures. docs/how-to/benchmark.md explains the fields, which are columns of results.csv. */
export interface Settings {
  readonly replicas: number
  /** An open loop has a rate, and a closed loop has clients. */
  readonly rate: number | null
  readonly clients: number | null
  readonly workload: WorkloadName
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
  /** The warm-up ends as soon as the cost is steady, and lasts `warmUpMs` at most. */
  readonly untilSteady?: true | undefined
  /** One-way delays between sites in ms, in place of `delayMs`. Spaces separate the columns, and slashes the rows. */
  readonly delays?: string | undefined
  /** From then on, the leader is stopped again and again for `pauseMs`. */
  readonly slowLeaderAtMs?: number | undefined
  readonly pauseMs?: number | undefined
  /** Name and hash of the file with the user's workload. */
  readonly module?: string | undefined
  readonly observers?: number | undefined
}

export const delaysOf = ({ delays, delayMs }: Pick<Settings, 'delays' | 'delayMs'>): readonly (readonly number[])[] =>
  delays?.split('/').map((row) => row.split(' ').map(Number)) ?? [[delayMs]]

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
  // Results of 0.4.0 lack the rest.
  readonly leaderChanges?: number
  readonly backlog?: 'level' | 'grew' | 'shrank'
  readonly costFalling?: boolean
  readonly cold?: boolean
  readonly inMemory?: boolean
  /** Length of the warm-up, including the wait for its last answers. */
  readonly warmedUpMs?: number
  /** Only with observers. `null` if they often heard too few voters to know their lag. */
  readonly observerLagP99Ms?: number | null
}

export interface Run {
  readonly settings: Settings
  readonly figures: Figures
  /** Receipts in each interval of 250 ms. */
  readonly timeline: readonly number[]
  /** The latencies in µs, as a compressed HdrHistogram. */
  readonly histogram: string
  /** Why a transaction was refused, if any was. */
  readonly refusal?: string | undefined
  readonly ended: string
  readonly machines: Readonly<Record<string, Machine>>
}

/** What the agents of a run have reported. */
export interface Observed {
  readonly loads: readonly LoadResult[]
  readonly usages: readonly Usage[]
  readonly blocks: number
  readonly divergent: number
  readonly leaderChanges: number
  /** Samples of the observers' lag, ms. `null`: it was unknown. */
  readonly observerLags?: readonly (number | null)[]
  readonly costs: readonly CostSample[]
  readonly warmUp: { readonly ms: number; readonly costs: readonly CostSample[]; readonly isSteady?: boolean }
}

/** A generator that is busy for this share of the time is the bottleneck. */
const BUSY_MAX = 0.9
/** So is one whose own lag is more than half of the latency, unless it is as short as that of any timer, ms. */
const TIMER_LAG_MS = 10
/** Fall of the cost within a warm-up or a measured time, above which a run is marked. */
const COST_FALL_MAX = 0.1
/** A backlog is level within the larger of these: a count, and a share of all transactions. */
const LEVEL = { count: 10, share: 0.03 }

export const round = (value: number, digits = 1): number => Number(value.toFixed(digits))
const sumOf = (values: readonly number[]): number => values.reduce((sum, it) => sum + it, 0)
const ratio = (a: number, b: number): number | null => (b === 0 ? null : round(a / b))

function backlogOf({ rate, forMs }: Settings, growth: number): NonNullable<Figures['backlog']> {
  // A closed loop always has one transaction for each client.
  if (rate === null) return 'level'
  const level = Math.max(LEVEL.count, (LEVEL.share * rate * forMs) / 1_000)
  if (Math.abs(growth) <= level) return 'level'
  return growth > 0 ? 'grew' : 'shrank'
}

/** A fault of the leader changes the cost too, so then only the warm-up is judged. */
function isCostFalling({ killLeaderAtMs, slowLeaderAtMs }: Settings, { warmUp, costs }: Observed): boolean {
  const judged = killLeaderAtMs === null && slowLeaderAtMs === undefined ? [warmUp.costs, costs] : [warmUp.costs]
  return judged.some((samples) => (costFall(samples) ?? 0) > COST_FALL_MAX)
}

function observerLagOf({ observerLags = [] }: Observed): Pick<Figures, 'observerLagP99Ms'> {
  if (observerLags.length === 0) return {}
  const known = observerLags.filter((ms) => ms !== null).sort((a, b) => a - b)
  return { observerLagP99Ms: known[Math.ceil(0.99 * observerLags.length) - 1] ?? null }
}

export function runOf(settings: Settings, observed: Observed, machines: Run['machines']): Run {
  const { loads, usages, blocks, divergent } = observed
  const total = (name: 'finalized' | 'done' | 'refused' | 'unanswered' | 'retries' | 'backlogGrowth'): number =>
    sumOf(loads.map((it) => it[name]))
  const latencies = Latencies.of(loads.map((it) => it.latencies))
  const { p50, p90, p99, max } = latencies.percentiles
  const hasLatencies = total('done') + total('unanswered') > 0
  const latency = (ms: number): number | null => (hasLatencies ? round(ms) : null)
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
    generatorLimited: hasLatencies && (busy > BUSY_MAX || lagMs > Math.max(TIMER_LAG_MS, p99 / 2)),
    divergent,
    leaderChanges: observed.leaderChanges,
    backlog: backlogOf(settings, total('backlogGrowth')),
    costFalling: isCostFalling(settings, observed),
    cold: isCold(observed.costs[0], settings.replicas - settings.dead),
    inMemory: usages.some(({ inMemory }) => inMemory),
    warmedUpMs: round(observed.warmUp.ms, 0),
    ...observerLagOf(observed),
  }
  const intervals = Math.min(...loads.map(({ timeline }) => timeline.length))
  const timeline = Array.from({ length: intervals }, (_, i) => sumOf(loads.map((it) => it.timeline[i] ?? 0)))
  const refusal = loads.find((it) => it.refusal !== undefined)?.refusal
  return {
    settings,
    figures,
    timeline,
    histogram: latencies.encode(),
    refusal,
    ended: new Date().toISOString(),
    machines,
  }
}
