// Fills the marked parts of docs/performance.md from bench/results, so that its text and charts cannot differ.
import { attackChartOf } from '../../dist/src/apps/benchmark/attack-chart.js'
import { median } from '../../dist/src/base/median.js'
import { number, table, withParts } from './generated-parts.mjs'

/** Formats the median, followed by the range if the values differ. */
function spread(values, digits = 0) {
  const [middle, min, max] = [median(values), Math.min(...values), Math.max(...values)].map((it) => number(it, digits))
  return min === max ? middle : `${middle} (${min}–${max})`
}

/** Tabulates the simulated runs of one plot, with a column for each network size. A cell covers all seeds. */
function bySize(all, plot, heading, labelOf, cellOf) {
  const runs = all.filter(({ name }) => name === plot)
  const sizes = [...new Set(runs.map(({ replicas }) => replicas))]
  const rows = [...new Set(runs.map(labelOf))].map((label) => [
    label,
    ...sizes.map((size) => cellOf(runs.filter((run) => labelOf(run) === label && run.replicas === size))),
  ])
  return table([heading, ...sizes.map((size) => `${size} replicas`)], rows)
}

function throughput(runs) {
  const cellOf = (seeds) => `${spread(seeds.map(({ shareOfLimit }) => 100 * shareOfLimit))} %`
  return bySize(runs, 'throughput', 'simulated share of the limit', (run) => `${run.uplinkMbit} Mbit/s`, cellOf)
}

function sender(runs) {
  const labelOf = (run) => (run.content === 'readings' ? 'readings' : `${run.payloadBytes / 1_000} kB of random base64`)
  const cellOf = ([{ tps, limitTps }]) => `${number(tps)} (${number(limitTps)})`
  return bySize(runs, 'one-sender', 'simulated, per second (limit of whole copies)', labelOf, cellOf)
}

function latency(runs) {
  const cellOf = (seeds) => {
    const bound = seeds.some(({ unanswered }) => unanswered > 0) ? 'at least ' : ''
    return `${bound}${spread(seeds.map(({ p50Ms }) => p50Ms))} / ${spread(seeds.map(({ p99Ms }) => p99Ms))}`
  }
  const cells = bySize(runs, 'latency', 'simulated median / 99th percentile, ms', (run) => run.sites, cellOf)
  const own = runs.filter(({ name }) => name === 'latency')
  const seeds = new Set(own.map(({ seed }) => seed)).size
  if (seeds === 1) return cells
  return [
    cells,
    `Each figure is the median and range of ${seeds} seeds, which place the sites differently. ` +
      `Each run times at least ${number(Math.min(...own.map(({ samples }) => samples)))} transactions ` +
      `at ${number(own[0].rate)} per second.`,
  ].join('\n\n')
}

function links([simulated], plain, greedy) {
  const figures = ['limitPercent', 'gapMs', 'leaderChanges']
  const rowOf = (name, runs) => [name, ...figures.map((figure) => spread(runs.map((run) => run[figure])))]
  const simulatedPercent = Math.round(100 * simulated.shareOfLimit)
  const error = simulatedPercent - Math.round(median(plain.runs.map((run) => run.limitPercent)))
  const rows = [
    rowOf('simulated, without CPU time', [{ ...simulated, limitPercent: simulatedPercent }]),
    rowOf('real TCP', plain.runs),
    rowOf('real TCP, beside a greedy flow on each uplink', greedy.runs),
  ]
  const { seconds, warmUp, congestion } = plain.settings
  return [
    table(['network', 'share of the limit, %', 'longest stall, ms', 'leader changes'], rows),
    `The simulation ${error < 0 ? 'understated' : 'overstated'} throughput by ${Math.abs(error)} % of the limit. ` +
      `Real figures are the median and range of ${plain.runs.length} runs with ${congestion.toUpperCase()}, ` +
      `each measured for ${seconds} s after ${warmUp} s under the same load.`,
  ].join('\n\n')
}

function attacks({ runs }) {
  const [{ columns, groups, notes }] = attackChartOf(runs)
  const rows = groups[0].rows.map(({ name, bars }) => [`\`${name}\``, ...bars.map(({ caption }) => caption)])
  const { rate, forMs, warmUpMs, untilSteady } = runs[0].settings
  const warmUp = untilSteady ? 'a warm-up until the cost is steady,' : `${warmUpMs / 1_000} s of warm-up`
  const repetitions = Math.floor(runs.length / rows.length)
  const marks = notes.filter((note) => /^\w: /.test(note)).map((note) => ` Mark ${note}.`)
  return [
    table(['attack', ...columns], rows),
    `Each figure is the median of [${repetitions} runs](../bench/results/attacks) at ${number(rate)} no-op transactions ` +
      `per second, with ${warmUp} and ${forMs / 1_000} s of attack.${marks.join('')}`,
  ].join('\n\n')
}

function websocket({ loads, options, cold }) {
  const ratioOf = ({ ratio, low, high }) => `${number(ratio, 2)} (${number(low, 2)}–${number(high, 2)})`
  const rows = loads.map(({ clients, tps, cpuMicros }) => [number(clients), ratioOf(tps), ratioOf(cpuMicros)])
  return [
    table(['clients', 'relative throughput', 'relative CPU time per transaction'], rows),
    `Each ratio is the median of [${options.pairs} pairs of alternating bursts](../bench/results/websocket.json) ` +
      `on ${cold ? 'cold' : 'warm'} replicas, with its quartiles.`,
  ].join('\n\n')
}

function smartbft({ rows }) {
  const cells = Object.values(rows).flatMap(({ title, systems }) => {
    const peer = systems.find(({ ratio }) => ratio === undefined)
    const both = (figures, name, digits) =>
      figures[name] === undefined
        ? ''
        : [figures, peer.figures].map((it) => number(it[name].median, digits)).join(' / ')
    return systems
      .filter((system) => system !== peer)
      .map(({ name, figures, ratio: { median, min, max } }) => [
        `${title} (${name})`,
        `${number(median, 2)} (${number(min, 2)}–${number(max, 2)})`,
        both(figures, 'perSecond'),
        both(figures, 'p99Ms'),
        both(figures, 'cpuMicros', 1),
      ])
  })
  const [{ systems }] = Object.values(rows)
  return [
    table(['load', 'ratio', 'per second', '99th percentile, ms', 'CPU per command and node, µs'], cells),
    `Each ratio is the median and range of [${systems[0].runs.length} pairs of alternating runs](../bench/results/peers/smartbft.json). ` +
      "The other columns give etalon's median, and then SmartBFT's.",
  ].join('\n\n')
}

/** The function that writes each part, and the files that it takes. */
const PARTS = {
  throughput: [throughput, 'wide-area/results.csv'],
  sender: [sender, 'wide-area/one-sender.csv'],
  latency: [latency, 'wide-area/results.csv'],
  links: [links, 'links/simulated.csv', 'links/plain.json', 'links/greedy.json'],
  attacks: [attacks, 'attacks/results.json'],
  smartbft: [smartbft, 'peers/smartbft.json'],
  websocket: [websocket, 'websocket.json'],
}

/** @param {string} page its current text */
export const performancePage = (page) => withParts(page, PARTS)
