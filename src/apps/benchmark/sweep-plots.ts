import { median } from '../../base/median.ts'
import { CONTROL } from './behaviours.ts'
import { marksOf } from './marks.ts'
import { INTERVAL_MS } from './measurement.ts'
import type { Line, Plot } from './plot.ts'
import { type Figures, hasFaults, type Run, type Settings } from './results.ts'

/** The plots of a sweep. Each has a line for every combination of the settings that are not on its axes. */

const LABELS: { readonly [Name in keyof Settings]-?: (value: NonNullable<Settings[Name]>) => string } = {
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
  untilSteady: () => 'warm-up until steady',
  repetition: (it) => `repetition ${it}`,
  delays: (it) => `delays ${it} ms`,
  slowLeaderAtMs: (it) => `leader slow from ${it / 1_000} s on`,
  pauseMs: (it) => `pauses of ${it} ms`,
  module: (it) => it,
  observers: (it) => (it === 1 ? '1 observer' : `${it} observers`),
  byzantine: (it) => (it === CONTROL ? 'no attack' : it),
  faults: (it) => it,
  bandwidthMbit: (it) => `${it} Mbit/s`,
  oneSender: () => 'one sender',
}

type Name = keyof Settings

/** Returns the names of the settings whose values differ among these combinations. */
export const varyingIn = (all: readonly Settings[]): readonly Name[] =>
  (Object.keys(LABELS) as Name[]).filter((name) => new Set(all.map((it) => it[name])).size > 1)

/** Returns whether a setting has a value and is not superseded by another setting. */
function isStated(settings: Settings, name: Name): boolean {
  if (name === 'delayMs') return settings.delays === undefined
  if (name === 'warmUpMs') return settings.untilSteady === undefined
  return settings[name] !== null && settings[name] !== undefined
}

export const labelOf = (settings: Settings, names: readonly Name[]): string =>
  names.flatMap((name) => (isStated(settings, name) ? LABELS[name](settings[name] as never) : [])).join(', ')

export function groupsOf(
  runs: readonly Run[],
  keyOf: (settings: Settings) => string,
): readonly (readonly [string, Run[]])[] {
  const groups = new Map<string, Run[]>()
  for (const run of runs) groups.set(keyOf(run.settings), [...(groups.get(keyOf(run.settings)) ?? []), run])
  return [...groups]
}

/** Groups runs into plot lines. Open-loop and closed-loop runs are never on the same line. */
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

const loadOf = ({ rate, clients }: Settings): number => rate ?? clients ?? 0

/** Groups the runs' figures by load, in ascending order. Each group holds the repetitions at one load. */
function byLoad(runs: readonly Run[]): readonly (readonly Figures[])[] {
  const ascending = runs.toSorted((a, b) => loadOf(a.settings) - loadOf(b.settings))
  const groups = groupsOf(ascending, (settings) => `${loadOf(settings)}`)
  return groups.map(([, repeated]) => repeated.map(({ figures }) => figures))
}

type Plotted = 'tps' | 'p50Ms' | 'p99Ms'

const valuesOf = (repeated: readonly Figures[], name: Plotted): readonly number[] => repeated.map((it) => it[name] ?? 0)
const medianFigure = (repeated: readonly Figures[], name: Plotted): number => median(valuesOf(repeated, name))

function rangeOf(repeated: readonly Figures[], name: Plotted): readonly [number, number] {
  const values = valuesOf(repeated, name)
  return [Math.min(...values), Math.max(...values)]
}

const lettersOf = (repeated: readonly Figures[]): string =>
  marksOf(repeated)
    .map(({ letter }) => letter)
    .join('')

function latencyLines(runs: readonly Run[]): readonly Line[] {
  return linesOf(runs, ['rate', 'clients', 'repetition']).map(([name, own]) => {
    const loads = byLoad(own)
    return {
      name,
      points: loads.map((it) => [medianFigure(it, 'tps'), medianFigure(it, 'p50Ms')]),
      dashed: loads.map((it) => [medianFigure(it, 'tps'), medianFigure(it, 'p99Ms')]),
      ranges: loads.map((it) => ({ x: rangeOf(it, 'tps'), y: rangeOf(it, 'p50Ms') })),
      letters: loads.map(lettersOf),
    }
  })
}

function replicaLines(runs: readonly Run[]): readonly Line[] {
  return linesOf(runs, ['replicas', 'rate', 'clients', 'repetition']).map(([name, own]) => {
    const ascending = own.toSorted((a, b) => a.settings.replicas - b.settings.replicas)
    const sizes = groupsOf(ascending, ({ replicas }) => `${replicas}`).map(([replicas, it]) => {
      const [best = []] = byLoad(it).toSorted((a, b) => medianFigure(b, 'tps') - medianFigure(a, 'tps'))
      return { replicas: Number(replicas), best }
    })
    return {
      name,
      points: sizes.map(({ replicas, best }) => [replicas, medianFigure(best, 'tps')]),
      ranges: sizes.map(({ replicas, best }) => ({ x: [replicas, replicas], y: rangeOf(best, 'tps') })),
      letters: sizes.map(({ best }) => lettersOf(best)),
    }
  })
}

/** Returns a label that lists the settings common to all the given runs. */
export function commonLabelOf(runs: readonly Run[]): string {
  const varying = varyingIn(runs.map(({ settings }) => settings))
  const common = (Object.keys(LABELS) as Name[]).filter((name) => name !== 'repetition' && !varying.includes(name))
  return labelOf((runs[0] as Run).settings, common)
}

/** Returns a plot's notes: the settings that its runs share, and the meaning of its bars and letters. */
function notesOn(runs: readonly Run[], lines: readonly Line[]): readonly string[] {
  if (runs.length === 0) return []
  const shown = lines.flatMap(({ letters = [] }) => letters).join('')
  const marks = marksOf(runs.map(({ figures }) => figures)).filter(({ letter }) => shown.includes(letter))
  const repetitions = Math.max(...runs.map(({ settings }) => settings.repetition))
  return [
    `All runs: ${commonLabelOf(runs)}.`,
    ...(lines.some(({ dotted = [] }) => dotted.length > 0)
      ? ['Dotted: what a returning replica finalizes while it catches up.']
      : []),
    ...(repetitions > 1 ? [`A point is the median of up to ${repetitions} runs, and its bars span all of them.`] : []),
    ...marks.map(({ letter, text }) => `${letter}: ${text}`),
  ]
}

function timelines(runs: readonly Run[]): readonly Line[] {
  const perSecond = 1_000 / INTERVAL_MS
  return linesOf(runs, []).map(([name, [run]]) => {
    const { timeline, figures, catchUps = [] } = run as Run
    const points = timeline.map((receipts, i) => [(i + 0.5) / perSecond, receipts * perSecond] as const)
    const dotted = catchUps.map(({ rates }) => rates.map(([atMs, rate]) => [atMs / 1_000, rate] as const))
    return {
      name,
      points,
      dotted,
      letters: points.map((_, i) => (i === points.length - 1 ? lettersOf([figures]) : '')),
    }
  })
}

const faultAtMs = ({ killLeaderAtMs, slowLeaderAtMs }: Settings): number | undefined => killLeaderAtMs ?? slowLeaderAtMs

function timelineTitleOf(runs: readonly Run[]): string {
  if (runs.some(({ settings }) => faultAtMs(settings) === undefined)) return 'Throughput under faults'
  const faults = new Set(runs.map(({ settings }) => (settings.killLeaderAtMs === null ? 'slow' : 'killed')))
  return `Throughput while the leader is ${[...faults].join(' or ')}`
}

/** Returns the events of all runs, merging those with the same text in the same second. */
function eventsOf(runs: readonly Run[]): NonNullable<Plot['events']> {
  const all = runs.flatMap(({ events = [] }) => events).map(({ atMs, text }) => ({ x: atMs / 1_000, text }))
  return [...new Map(all.map((it) => [`${Math.round(it.x)} ${it.text}`, it])).values()].sort((a, b) => a.x - b.x)
}

/** Returns the plots that have any data, with their file names. */
export function plotsOf(runs: readonly Run[]): readonly (readonly [file: string, plot: Plot])[] {
  const faulty = runs.filter(({ settings }) => hasFaults(settings) && settings.repetition === 1)
  const calm = runs.filter(({ settings }) => !hasFaults(settings))
  const answered = calm.filter(({ figures }) => figures.p50Ms !== null && figures.p50Ms > 0)
  const throughput = 'transactions per second'
  const drawn = (own: readonly Run[], draw: (runs: readonly Run[]) => readonly Line[]) => {
    const lines = draw(own)
    return { lines, notes: notesOn(own, lines) }
  }
  const plots: Readonly<Record<string, Plot>> = {
    'latency.svg': {
      title: 'Latency against throughput',
      x: throughput,
      y: 'ms: median, and 99th percentile (dashed)',
      logY: true,
      ...drawn(answered, latencyLines),
    },
    'replicas.svg': {
      title: 'Highest measured throughput against the number of replicas',
      x: 'replicas',
      y: throughput,
      ...drawn(calm, replicaLines),
    },
    'timeline.svg': {
      title: timelineTitleOf(faulty),
      x: 'seconds',
      y: throughput,
      ...drawn(faulty, timelines),
      marks: [...new Set(faulty.flatMap(({ settings }) => faultAtMs(settings) ?? []))].map((ms) => ms / 1_000),
      events: eventsOf(faulty),
    },
  }
  return Object.entries(plots).filter(([, { lines }]) => lines.some(({ points }) => points.length > 0))
}
