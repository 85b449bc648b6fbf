import type { Machine, Usage } from './agent.ts'
import { type Behaviour, type CONTROL, faultyOf } from './behaviours.ts'
import { type CostSample, costFall, isCold } from './cost.ts'
import type { FaultReport } from './fault-schedule.ts'
import { Latencies } from './latencies.ts'
import { INTERVAL_MS, type LoadResult } from './measurement.ts'
import type { Senders, WorkloadName } from './workloads.ts'

/** The settings of one run. They are columns of results.csv, and docs/how-to/benchmark.md explains them. */
export interface Settings {
  readonly replicas: number
  /** An open loop has a rate, and a closed loop has clients. */
  readonly rate: number | null
  readonly clients: number | null
  readonly workload: WorkloadName
  readonly auth: Senders['auth']
  /** The `readings` workload has a number of meters instead of a payload size. */
  readonly payloadBytes: number | null
  readonly meters: number | null
  /** Maximum number of transactions per block, or `null` for the default limits. */
  readonly batch: number | null
  readonly window: number
  readonly delayMs: number
  readonly dead: number
  readonly killLeaderAtMs: number | null
  readonly forMs: number
  readonly warmUpMs: number
  readonly repetition: number
  /** If set, the warm-up ends as soon as the CPU cost per transaction is steady, or after `warmUpMs` at the latest. */
  readonly untilSteady?: true | undefined
  /** One-way delays between sites in ms, in place of `delayMs`. Spaces separate the columns, and slashes the rows. */
  readonly delays?: string | undefined
  /** From this time on, the leader is repeatedly suspended for `pauseMs`. */
  readonly slowLeaderAtMs?: number | undefined
  readonly pauseMs?: number | undefined
  /** Name and hash of the file that contains the user's workload. */
  readonly module?: string | undefined
  readonly observers?: number | undefined
  /** The attack performed by the first f leaders. These replicas get no clients. */
  readonly byzantine?: Behaviour | typeof CONTROL | undefined
  /** The fault schedule, as formatted by `scheduleText` in fault-schedule.ts. */
  readonly faults?: string | undefined
  readonly bandwidthMbit?: number | undefined
  /** If set, replica 0 takes the whole load. It neither leads first, nor attacks, nor is dead. */
  readonly oneSender?: true | undefined
}

/** Returns those of the correct, running replicas that get clients. */
export const loadedAmong = <Replica>(correct: readonly Replica[], { oneSender }: Settings): readonly Replica[] =>
  oneSender ? correct.slice(0, 1) : correct

/** Returns the number of running replicas that `--byzantine` has not chosen. */
export const correctCountOf = ({ replicas, dead, byzantine }: Settings): number =>
  replicas - dead - (byzantine === undefined ? 0 : faultyOf(replicas).length)

/** Returns whether a run injects faults during the measurement. The control run of an attack counts too. */
export const hasFaults = ({ killLeaderAtMs, slowLeaderAtMs, byzantine, faults }: Settings): boolean =>
  (killLeaderAtMs ?? slowLeaderAtMs ?? byzantine ?? faults) !== undefined

export const delaysOf = ({ delays, delayMs }: Pick<Settings, 'delays' | 'delayMs'>): readonly (readonly number[])[] =>
  delays?.split('/').map((row) => row.split(' ').map(Number)) ?? [[delayMs]]

export interface Figures {
  readonly tps: number
  /** The latency figures are `null` if no transaction was due, or if replicas refused all of them. */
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
  // The remaining fields are absent in results from release 0.4.0.
  readonly leaderChanges?: number
  readonly backlog?: 'level' | 'grew' | 'shrank'
  readonly costFalling?: boolean
  readonly cold?: boolean
  readonly inMemory?: boolean
  /** Duration of the warm-up in ms, including the wait for its last responses. */
  readonly warmedUpMs?: number
  /**
   * The 99th percentile of the observers' lag. Present only with observers. `null` if too many samples are missing
   * because the observers could not reach enough voters to measure their lag.
   */
  readonly observerLagP99Ms?: number | null
  // The remaining fields are absent in results from release 0.6.0.
  /** Among the transactions that got a receipt (`done`), the fraction that the contract refused, from 0 to 1. */
  readonly refusedByContract?: number
  /**
   * Bytes sent to peers per transaction: by the correct replica that leads at the end, and on average by the other
   * correct replicas.
   */
  readonly bytesPerTxLeader?: number | null
  readonly bytesPerTxFollower?: number | null
  /** Present only with `byzantine`. */
  readonly faultActions?: number
  readonly faultyCorePercent?: number
  readonly tpsAfter10s?: number | null
  /**
   * The longest time that any replica took to vote again after a restart or partition. `null` if one had not done so
   * when the measurement ended or another fault hit it. Present only if a replica restarted or a partition healed.
   */
  readonly catchUpMs?: number | null
  /** Present only if a query that was due during the measurement succeeded or failed. */
  readonly queriesPerSecond?: number
  readonly queryP50Ms?: number | null
  readonly queryP99Ms?: number | null
  readonly queriesFailed?: number
}

export interface Run extends Partial<FaultReport> {
  readonly settings: Settings
  readonly figures: Figures
  /** Number of receipts in each interval of 250 ms. */
  readonly timeline: readonly number[]
  /** The latencies in µs, as a compressed HdrHistogram. */
  readonly histogram: string
  /** Why a transaction was refused, if any was. */
  readonly refusal?: string | undefined
  readonly contractRefusal?: string | undefined
  readonly queryFailure?: string | undefined
  readonly ended: string
  readonly machines: Readonly<Record<string, Machine>>
}

/** The raw measurements that a run's agents have reported. */
export interface Observed extends Partial<FaultReport> {
  readonly loads: readonly LoadResult[]
  readonly usages: readonly Usage[]
  readonly blocks: number
  readonly divergent: number
  readonly leaderChanges: number
  /** Bytes that each correct replica sent to its peers, omitting those that were killed or restarted. */
  readonly bytesSent?: readonly { readonly leads: boolean; readonly bytes: number }[]
  /** Samples of the observers' lag in ms, with `null` where it was unknown. */
  readonly observerLags?: readonly (number | null)[]
  readonly costs: readonly CostSample[]
  readonly warmUp: { readonly ms: number; readonly costs: readonly CostSample[]; readonly isSteady?: boolean }
}

/** A generator counts as the bottleneck if it is busy for more than this share of the time. */
const BUSY_MAX = 0.9
/**
 * Normal delay of a timer. A generator also counts as the bottleneck if its p99 sending lag exceeds both this delay and
 * half the p99 latency.
 */
const TIMER_LAG_MS = 10
/** A run is marked if the cost per transaction fell by more than this fraction during its warm-up or measurement. */
const COST_FALL_MAX = 0.1
/** Time that a network gets to react to an attack. `tpsAfter10s` covers only the rest of the measurement. */
const REACTION_MS = 10_000
/**
 * An open loop's backlog counts as `level` (stable) if it changed by no more than `count` transactions, or by no more
 * than `share` of the transactions offered during the measurement.
 */
const LEVEL = { count: 10, share: 0.03 }

export const round = (value: number, digits = 1): number => Number(value.toFixed(digits))
export const sumOf = (values: readonly number[]): number => values.reduce((sum, it) => sum + it, 0)
const ratio = (a: number, b: number): number | null => (b === 0 ? null : round(a / b))

/**
 * Returns the percentage of offered transactions that got a receipt, rounded down so that 100 means all. Returns `null`
 * if no transaction was offered, and for a closed loop, which simply offers less when the network slows down.
 */
export function servedPercentOf({ settings, figures }: Run): number | null {
  const offered = figures.done + figures.refused + figures.unanswered
  return settings.rate === null || offered === 0 ? null : Math.floor((1_000 * figures.done) / offered) / 10
}

/** Returns a run's row in results.csv and in the command's JSON output. */
export const rowOf = (run: Run): Readonly<Record<string, unknown>> => ({
  ...run.settings,
  ...run.figures,
  servedPercent: servedPercentOf(run),
})

function backlogOf({ rate, forMs }: Settings, growth: number): NonNullable<Figures['backlog']> {
  // A closed loop always has one outstanding transaction per client, so its backlog cannot change.
  if (rate === null) return 'level'
  const level = Math.max(LEVEL.count, (LEVEL.share * rate * forMs) / 1_000)
  if (Math.abs(growth) <= level) return 'level'
  return growth > 0 ? 'grew' : 'shrank'
}

/**
 * Returns whether the cost per transaction was still falling. Faults change the cost too, so with faults only the
 * warm-up is checked.
 */
function isCostFalling(settings: Settings, { warmUp, costs }: Observed): boolean {
  const judged = hasFaults(settings) ? [warmUp.costs] : [warmUp.costs, costs]
  return judged.some((samples) => (costFall(samples) ?? 0) > COST_FALL_MAX)
}

function observerLagOf({ observerLags = [] }: Observed): Pick<Figures, 'observerLagP99Ms'> {
  if (observerLags.length === 0) return {}
  const known = observerLags.filter((ms) => ms !== null).sort((a, b) => a - b)
  return { observerLagP99Ms: known[Math.ceil(0.99 * observerLags.length) - 1] ?? null }
}

function bytesOf({ bytesSent = [] }: Observed, transactions: number): Partial<Figures> {
  const perTransaction = (leads: boolean): number | null => {
    const sent = bytesSent.filter((it) => it.leads === leads).map(({ bytes }) => bytes)
    return ratio(sumOf(sent), sent.length * transactions)
  }
  return { bytesPerTxLeader: perTransaction(true), bytesPerTxFollower: perTransaction(false) }
}

function attackOf({ byzantine, forMs }: Settings, { usages }: Observed, timeline: readonly number[]): Partial<Figures> {
  if (byzantine === undefined) return {}
  const late = timeline.slice(REACTION_MS / INTERVAL_MS)
  return {
    faultActions: sumOf(usages.map((it) => it.faultActions)),
    faultyCorePercent: round(sumOf(usages.map((it) => it.faultyMicros)) / forMs / 10),
    tpsAfter10s: ratio(1_000 * sumOf(late), late.length * INTERVAL_MS),
  }
}

function catchUpOf({ catchUps = [] }: Observed): Partial<Figures> {
  if (catchUps.length === 0) return {}
  const times = catchUps.flatMap(({ ms }) => ms ?? [])
  return { catchUpMs: times.length < catchUps.length ? null : Math.max(...times) }
}

function queriesOf({ loads }: Observed): Partial<Figures> {
  const asking = loads.filter(({ queries, queriesFailed }) => queries + queriesFailed > 0)
  if (asking.length === 0) return {}
  const { p50, p99 } = Latencies.of(asking.map((it) => it.queryLatencies)).percentiles
  const perSecond = sumOf(asking.map(({ queries, seconds }) => queries / seconds))
  return {
    queriesPerSecond: round(perSecond),
    queryP50Ms: perSecond === 0 ? null : round(p50),
    queryP99Ms: perSecond === 0 ? null : round(p99),
    queriesFailed: sumOf(asking.map((it) => it.queriesFailed)),
  }
}

export function runOf(settings: Settings, observed: Observed, machines: Run['machines']): Run {
  const { loads, usages, blocks, divergent } = observed
  const total = (
    name: 'finalized' | 'done' | 'refused' | 'unanswered' | 'retries' | 'backlogGrowth' | 'refusedByContract',
  ): number => sumOf(loads.map((it) => it[name]))
  const latencies = Latencies.of(loads.map((it) => it.latencies))
  const { p50, p90, p99, max } = latencies.percentiles
  const hasLatencies = total('done') + total('unanswered') > 0
  const latency = (ms: number): number | null => (hasLatencies ? round(ms) : null)
  const lagMs = Latencies.of(loads.map(({ lags }) => lags)).percentiles.p99
  const busy = Math.max(...loads.map((it) => it.busy))
  const cpuMicros = sumOf(usages.map((it) => it.cpuMicros))
  const intervals = Math.min(...loads.map(({ timeline }) => timeline.length))
  const timeline = Array.from({ length: intervals }, (_, i) => sumOf(loads.map((it) => it.timeline[i] ?? 0)))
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
    cpuMicrosPerTxReplica: ratio(cpuMicros, total('finalized') * correctCountOf(settings)),
    verifyMicros: round(sumOf(usages.map((it) => it.verifyMicros)) / usages.length),
    rssMiBMax: round(Math.max(...usages.map(({ rssMiB }) => rssMiB))),
    generatorBusy: round(busy, 2),
    generatorLagP99Ms: round(lagMs),
    generatorLimited: hasLatencies && (busy > BUSY_MAX || lagMs > Math.max(TIMER_LAG_MS, p99 / 2)),
    divergent,
    leaderChanges: observed.leaderChanges,
    backlog: backlogOf(settings, total('backlogGrowth')),
    costFalling: isCostFalling(settings, observed),
    cold: isCold(observed.costs[0], correctCountOf(settings)),
    inMemory: usages.some(({ inMemory }) => inMemory),
    warmedUpMs: round(observed.warmUp.ms, 0),
    refusedByContract: round(total('refusedByContract') / Math.max(1, total('done')), 4),
    ...observerLagOf(observed),
    ...bytesOf(observed, total('finalized')),
    ...attackOf(settings, observed, timeline),
    ...catchUpOf(observed),
    ...queriesOf(observed),
  }
  const reason = (name: 'refusal' | 'contractRefusal' | 'queryFailure'): string | undefined =>
    loads.find((it) => it[name] !== undefined)?.[name]
  const { events = [], catchUps = [] } = observed
  return {
    settings,
    figures,
    timeline,
    histogram: latencies.encode(),
    refusal: reason('refusal'),
    contractRefusal: reason('contractRefusal'),
    queryFailure: reason('queryFailure'),
    ...(events.length > 0 && { events, catchUps }),
    ended: new Date().toISOString(),
    machines,
  }
}
