import { type AttackOutcome, attackChart } from '../../src/apps/benchmark/attack-chart.ts'
import { drawBars } from '../../src/apps/benchmark/bars.ts'
import { drawPlot, type Line, type Plot } from '../../src/apps/benchmark/plot.ts'
import { median } from '../../src/base/median.ts'
import type { Figures } from '../../src/sim/wide-area/figures.ts'
import { DEFAULT_SETTINGS, type Settings } from '../../src/sim/wide-area/settings.ts'
import { SETTING_NAMES, settingText } from './options.ts'
import { LABEL, labelOf, type Run, varyingIn } from './results.ts'

type Name = keyof Settings
type Figure = Exclude<keyof Figures, 'violation'>

/** The first of these that varies is the x axis. */
const AXES = {
  rate: 'offered transactions per second',
  replicas: 'replicas',
  clients: 'clients',
  uplinkMbit: 'uplink, Mbit/s',
  downlinkMbit: 'downlink, Mbit/s',
  slowUplinkMbit: 'uplink of the slow replicas, Mbit/s',
  slowDownlinkMbit: 'downlink of the slow replicas, Mbit/s',
  payloadBytes: 'payload, bytes',
  bulk: 'uploading clients',
  dead: 'dead replicas',
} as const
type Axis = keyof typeof AXES

/** Notes give these settings even if they have their default. */
const ALWAYS_NOTED: readonly Name[] = [
  'replicas',
  'sites',
  'uplinkMbit',
  'content',
  'payloadBytes',
  'warmUpSeconds',
  'seconds',
]

function groupBy(runs: readonly Run[], keyOf: (run: Run) => string): readonly (readonly [string, readonly Run[]])[] {
  return [...Map.groupBy(runs, keyOf)]
}

/** Returns the varying settings that need a label. Seeds are repetitions. */
const labelledIn = (runs: readonly Run[], shown: readonly Name[]): readonly Name[] =>
  varyingIn(runs).filter((name) => name !== 'seed' && !shown.includes(name))

function medianOf(runs: readonly Run[], figure: Figure): number | null {
  const values = runs.flatMap(({ figures }) => figures[figure] ?? [])
  return values.length === 0 ? null : median(values)
}

function drainNotesOf(runs: readonly Run[]): readonly string[] {
  const isDrained = runs.every(({ figures }) => figures.unanswered === 0)
  return isDrained ? [] : ['Some transactions went unanswered, so the latencies of their runs are lower bounds.']
}

function notesOf(runs: readonly Run[]): readonly string[] {
  const { settings } = runs[0] as Run
  const varying = varyingIn(runs)
  const isNoted = (name: Name): boolean =>
    ALWAYS_NOTED.includes(name) || settingText(settings[name]) !== settingText(DEFAULT_SETTINGS[name])
  const common = SETTING_NAMES.filter((name) => !varying.includes(name) && isNoted(name))
  const seeds = new Set(runs.map((run) => run.settings.seed)).size
  return [
    ...(seeds > 1 ? [`Each figure is the median of ${seeds} seeds.`] : []),
    ...drainNotesOf(runs),
    ...(common.length > 0 ? [`All runs: ${labelOf(settings, common)}.`] : []),
  ]
}

function linesOf(
  runs: readonly Run[],
  solid: Figure,
  dashed: Figure,
  derived: readonly Name[] = [],
): { x: string; lines: Line[] } {
  const varying = varyingIn(runs)
  const axis = (Object.keys(AXES) as Axis[]).find((name) => varying.includes(name)) ?? 'replicas'
  const names = labelledIn(runs, [axis, ...derived])
  const lines = groupBy(runs, ({ settings }) => labelOf(settings, names)).map(([name, own]): Line => {
    const steps = groupBy(own, ({ settings }) => `${settings[axis]}`).toSorted(([a], [b]) => Number(a) - Number(b))
    const pointsOf = (figure: Figure): Line['points'] =>
      steps.flatMap(([x, seeds]) => {
        const y = medianOf(seeds, figure)
        return y === null ? [] : [[Number(x), y] as const]
      })
    return { name: name || 'etalon', points: pointsOf(solid), dashed: pointsOf(dashed) }
  })
  return { x: AXES[axis], lines }
}

function throughputPlot(runs: readonly Run[], derived: readonly Name[]): Plot {
  return {
    title: `Throughput and the links' limit (${LABEL})`,
    y: 'final transactions per second',
    ...linesOf(runs, 'tps', 'limitTps', derived),
    notes: ['Dashed: what the links carry if each transaction goes once to each peer, uncompressed.', ...notesOf(runs)],
  }
}

/** @param derived settings that follow from the others, and so get no line of their own */
export const drawThroughput = (runs: readonly Run[], derived: readonly Name[] = []): string =>
  drawPlot(throughputPlot(runs, derived))

/** Readings are small and reach far higher rates, so the scale is logarithmic. */
export function drawOneSender(runs: readonly Run[]): string {
  return drawPlot({
    ...throughputPlot(runs, ['clients']),
    title: `Throughput of one sender (${LABEL})`,
    logY: runs.every(({ figures }) => figures.tps > 0),
  })
}

export function drawLatency(runs: readonly Run[]): string {
  return drawPlot({
    title: `Latency (${LABEL})`,
    y: 'time from submission to receipt, ms',
    ...linesOf(runs, 'p50Ms', 'p99Ms'),
    notes: ['Solid: the median. Dashed: the 99th percentile.', ...notesOf(runs)],
  })
}

function outcomeOf([name, runs]: readonly [string, readonly Run[]]): AttackOutcome {
  const isOpenLoop = runs.every(({ settings }) => settings.rate > 0)
  return {
    name,
    servedPercent: isOpenLoop ? 100 * (medianOf(runs, 'servedShare') ?? 0) : null,
    tps: medianOf(runs, 'tps') ?? 0,
    p50Ms: medianOf(runs, 'p50Ms'),
    p99Ms: medianOf(runs, 'p99Ms'),
    gapMs: medianOf(runs, 'gapMs') ?? 0,
  }
}

const SERVICE_NOTES = [
  'Served: the share of the offered load that was final when the run ended, or the rate of a closed loop.',
  'A stall is a time without any receipt.',
]

export function drawAttacks(runs: readonly Run[]): string {
  const names = labelledIn(runs, ['attack', 'replicas'])
  const groups = groupBy(runs, ({ settings }) => labelOf(settings, ['replicas', ...names])).map(([name, own]) => ({
    name,
    outcomes: groupBy(own, ({ settings }) => `${settings.attack}`).map(outcomeOf),
  }))
  const isWhole = runs.every(({ settings }) => settings.warmUpSeconds === 0)
  const span = isWhole ? 'Figures cover the whole run.' : 'The attack began during the warm-up, which is left out.'
  return drawBars(
    attackChart(`Service with f Byzantine replicas (${LABEL})`, groups, [span, ...SERVICE_NOTES, ...notesOf(runs)]),
  )
}

/** Scenarios share no axis, so each gets a row. */
export function drawScenarios(runs: readonly Run[], swept: readonly Name[]): string {
  const groups = groupBy(runs, ({ settings }) => labelOf(settings, swept)).map(([name, own]) => ({
    name,
    outcomes: groupBy(own, (run) => run.name).map(outcomeOf),
  }))
  return drawBars(attackChart(`Scenarios (${LABEL})`, groups, [...SERVICE_NOTES, ...drainNotesOf(runs)]))
}
