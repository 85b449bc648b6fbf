import { INTERVAL_MS } from './measurement.js'
import type { Line, Plot } from './plot.js'
import type { Run, Settings } from './results.js'

/** The plots of a sweep. Each has a line for every combination of the settings that are not on its axes. */

const LABELS: { readonly [Name in keyof Settings]: (value: NonNullable<Settings[Name]>) => string } = {
  replicas: (it) => (it === 1 ? '1 replica' : `${it} replicas`),
  rate: (it) => `${it}/s offered`,
  clients: (it) => (it === 1 ? '1 client' : `${it} clients`),
  workload: (it) => it,
  auth: (it) => it,
  payloadBytes: (it) => `${it} B`,
  meters: (it) => `${it} meters`,
  batch: (it) => `batch ${it}`,
  window: (it) => `window ${it}`,
  delayMs: (it) => `delay ${it} ms`,
  dead: (it) => `${it} dead`,
  killLeaderAtMs: (it) => `leader killed at ${it / 1_000} s`,
  forMs: (it) => `for ${it / 1_000} s`,
  warmUpMs: (it) => `warm-up ${it / 1_000} s`,
  repetition: (it) => `repetition ${it}`,
}

type Name = keyof Settings

/** Returns the settings that differ among some combinations. */
export const varyingIn = (all: readonly Settings[]): readonly Name[] =>
  (Object.keys(LABELS) as Name[]).filter((name) => new Set(all.map((it) => it[name])).size > 1)

export const labelOf = (settings: Settings, names: readonly Name[]): string =>
  names.flatMap((name) => (settings[name] === null ? [] : LABELS[name](settings[name] as never))).join(', ')

function groupsOf(runs: readonly Run[], keyOf: (settings: Settings) => string): readonly (readonly [string, Run[]])[] {
  const groups = new Map<string, Run[]>()
  for (const run of runs) groups.set(keyOf(run.settings), [...(groups.get(keyOf(run.settings)) ?? []), run])
  return [...groups]
}

/** Groups runs into lines. Open and closed loops never share one. */
function linesOf(runs: readonly Run[], onAxes: readonly Name[]): readonly (readonly [string, Run[]])[] {
  const varying = varyingIn(runs.map(({ settings }) => settings))
  const names = varying.filter((name) => !onAxes.includes(name))
  const hasBothLoops = new Set(runs.map(({ settings }) => settings.rate === null)).size > 1
  return groupsOf(runs, (settings) => {
    const loop = settings.rate === null ? 'closed loop' : 'open loop'
    const parts = [labelOf(settings, names), hasBothLoops ? loop : '']
    return parts.filter(Boolean).join(', ') || settings.workload
  })
}

function medianOf(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = (sorted.length - 1) / 2
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2
}

const loadOf = ({ rate, clients }: Settings): number => rate ?? clients ?? 0

/** Share of refused and unanswered transactions above which a point is hollow. */
const FAILED_SHARE_MAX = 0.01
const HOLLOW = 'A hollow point: over 1 % refused or unanswered, or the load generator was the bottleneck.'

const isDoubtful = ({ figures: { done, refused, unanswered, generatorLimited } }: Run): boolean =>
  generatorLimited || refused + unanswered > FAILED_SHARE_MAX * (done + refused + unanswered)

/** Returns the medians of the repetitions at each load, in ascending order of the load. */
function byLoad(runs: readonly Run[]) {
  const ascending = runs.toSorted((a, b) => loadOf(a.settings) - loadOf(b.settings))
  return groupsOf(ascending, (settings) => `${loadOf(settings)}`).map(([, repeated]) => {
    const median = (name: 'tps' | 'p50Ms' | 'p99Ms'): number => medianOf(repeated.map((it) => it.figures[name] ?? 0))
    return { tps: median('tps'), p50Ms: median('p50Ms'), p99Ms: median('p99Ms'), isHollow: repeated.some(isDoubtful) }
  })
}

function latencyLines(runs: readonly Run[]): readonly Line[] {
  const answered = runs.filter(({ figures }) => figures.p50Ms !== null && figures.p50Ms > 0)
  return linesOf(answered, ['rate', 'clients', 'repetition']).map(([name, own]) => {
    const loads = byLoad(own)
    return {
      name,
      points: loads.map(({ tps, p50Ms }) => [tps, p50Ms]),
      dashed: loads.map(({ tps, p99Ms }) => [tps, p99Ms]),
      hollow: loads.map(({ isHollow }) => isHollow),
    }
  })
}

function replicaLines(runs: readonly Run[]): readonly Line[] {
  return linesOf(runs, ['replicas', 'rate', 'clients', 'repetition']).map(([name, own]) => {
    const sizes = groupsOf(own, ({ replicas }) => `${replicas}`)
    const best = sizes.map(
      ([replicas, it]) => [Number(replicas), Math.max(...byLoad(it).map(({ tps }) => tps))] as const,
    )
    return { name, points: best.toSorted(([a], [b]) => a - b) }
  })
}

function timelines(runs: readonly Run[]): readonly Line[] {
  const perSecond = 1_000 / INTERVAL_MS
  return linesOf(runs, []).map(([name, [run]]) => ({
    name,
    points: (run as Run).timeline.map((receipts, i) => [(i + 0.5) / perSecond, receipts * perSecond]),
  }))
}

/** Returns the plots that have a point, with the names of their files. */
export function plotsOf(runs: readonly Run[]): readonly (readonly [file: string, plot: Plot])[] {
  const killed = runs.filter(({ settings }) => settings.killLeaderAtMs !== null && settings.repetition === 1)
  const calm = runs.filter(({ settings }) => settings.killLeaderAtMs === null)
  const throughput = 'transactions per second'
  const latency = latencyLines(calm)
  const hasHollow = latency.some(({ hollow }) => hollow?.includes(true))
  const plots: Readonly<Record<string, Plot>> = {
    'latency.svg': {
      title: 'Latency against throughput',
      x: throughput,
      y: 'ms: median, and 99th percentile (dashed)',
      logY: true,
      lines: latency,
      ...(hasHollow && { note: HOLLOW }),
    },
    'replicas.svg': {
      title: 'Highest measured throughput against the number of replicas',
      x: 'replicas',
      y: throughput,
      lines: replicaLines(calm),
    },
    'timeline.svg': {
      title: 'Throughput while the leader is killed',
      x: 'seconds',
      y: throughput,
      lines: timelines(killed),
      marks: [...new Set(killed.map(({ settings }) => (settings.killLeaderAtMs ?? 0) / 1_000))],
    },
  }
  return Object.entries(plots).filter(([, { lines }]) => lines.some(({ points }) => points.length > 0))
}
