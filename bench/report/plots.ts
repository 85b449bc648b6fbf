import type { Plot } from '../../src/apps/benchmark/plot.ts'
import { type FigureName, spread } from './figures.ts'
import type { Scenario } from './scenarios.ts'
import type { Series } from './series.ts'

/** The plots of a report. */

/** Scenarios that differ only in load. */
const LOADS = [1, 20, 200, 1_000]

const median = ({ figures }: Series, name: FigureName): number => spread(figures, name)?.median ?? Number.NaN

/** Returns the meanings of the marks that any run has, by their letters. */
const marksOf = (series: readonly Series[]): ReadonlyMap<string, string> =>
  new Map(series.flatMap(({ results }) => results.flatMap(({ marks = [] }) => marks)).map((it) => [it.letter, it.text]))

/** Creates one line per checkout and authentication from the scenarios that `pick` selects. */
function linesOf(
  series: readonly Series[],
  pick: (scenario: Scenario) => boolean,
  point: (one: Series) => readonly [number, number],
): Plot['lines'] {
  const lines = new Map<string, readonly Series[]>()
  for (const one of series.filter(({ scenario }) => scenario.workload === undefined && pick(scenario))) {
    const name = `${one.checkout}, ${one.scenario.auth}`
    lines.set(name, [...(lines.get(name) ?? []), one])
  }
  return [...lines].map(([name, own]) => {
    const sorted = own.toSorted((a, b) => point(a)[0] - point(b)[0])
    return { name, points: sorted.map(point), letters: sorted.map((one) => [...marksOf([one]).keys()].join('')) }
  })
}

export function plotsOf(series: readonly Series[]): readonly (readonly [file: string, plot: Plot])[] {
  const isLoad = ({ clients, replicas, delayMs }: Scenario): boolean =>
    LOADS.includes(clients) && replicas === 4 && delayMs === 0
  const isSize = ({ clients, auth, delayMs }: Scenario): boolean =>
    clients === 200 && auth === 'vouched' && delayMs === 0
  const all: readonly (readonly [string, Plot])[] = [
    [
      'latency.svg',
      {
        title: 'Latency against throughput',
        x: 'transactions per second',
        y: 'median latency, ms',
        logY: true,
        lines: linesOf(series, isLoad, (one) => [median(one, 'tps'), median(one, 'p50Ms')]),
      },
    ],
    [
      'block-size.svg',
      {
        title: 'CPU time of a block against its size',
        x: 'transactions in a block',
        y: 'CPU per block and replica, v',
        lines: linesOf(series, isLoad, (one) => [
          median(one, 'block') / median(one, 'replica'),
          median(one, 'block'),
        ]).filter(({ points }) => points.flat().every(Number.isFinite)),
      },
    ],
    [
      'replicas.svg',
      {
        title: 'CPU time against the number of replicas',
        x: 'replicas',
        y: 'CPU per transaction and replica, v',
        lines: linesOf(series, isSize, (one) => [one.scenario.replicas, median(one, 'replica')]),
      },
    ],
  ]
  const notesOn = ({ lines }: Plot): readonly string[] => {
    const shown = lines.flatMap(({ letters = [] }) => letters).join('')
    return [...marksOf(series)]
      .filter(([letter]) => shown.includes(letter))
      .map(([letter, text]) => `${letter}: ${text}`)
  }
  return all
    .filter(([, { lines }]) => lines.some(({ points }) => points.length > 1))
    .map(([file, plot]) => [file, { ...plot, notes: notesOn(plot) }])
}
