// Fills the tables of docs/explanation/contracts/fuel-worlds.md from bench/results, and draws its chart.
import { drawPlot } from '../../dist/src/apps/benchmark/plot.js'
import { number, readResult, table, withParts } from './generated-parts.mjs'

const of = (part, whole) => `${number(part)} of ${number(whole)}`
const percent = (share) => `${number(100 * share, 1)} %`

/** Follows a table with the command that reproduces it. */
const measured = (text, command, { seeds, firstSeed }) =>
  `${text}\n\n\`npm run worlds -- ${command} --seeds ${seeds} --first-seed ${firstSeed} --json\``

/** Returns a row for each world that has a label. */
const rowsOf = (worlds, labels, cellsOf) =>
  Object.entries(labels).map(([name, label]) => [label, ...cellsOf(worlds[name])].flat())

const CLUBS = { large: '300 members', small: '150 members', withoutOdometers: '300 members, levels without odometers' }

function pumps(result) {
  const { stations, pumps: ofPumps } = result.clubs.large
  const headings = [
    'club',
    'towns',
    ...Object.keys(stations).map((it) => `station ${it} % short`),
    ...Object.keys(ofPumps).map((it) => `pump ${it} % short`),
    'honest stations accused',
  ]
  const rows = rowsOf(result.clubs, CLUBS, (it) => [
    it.towns,
    Object.values(it.stations),
    Object.values(it.pumps),
    of(it.honest.accused, it.honest.stations),
  ])
  return measured(table(headings, rows), 'pumps', result)
}

function framing({ liars, ledger }) {
  const rows = Object.entries(liars).map(([count, it]) => [count, of(it.pumps, it.towns), of(it.stations, it.towns)])
  return [
    table(['lying members, of 300', 'towns where the pump becomes a lead', 'towns where its station does'], rows),
    `When ${ledger.clubs} honest clubs of 300 report to the ledger, ${of(ledger.shortSuspects, ledger.short)} stations with ` +
      `any shortage become suspects or get a suspect pump, and ${of(ledger.honestSuspects, ledger.honest)} honest ones.`,
  ].join('\n\n')
}

const MEMBER_FILES = {
  'odometers-100': '100, odometers only',
  'odometers-300': '300, odometers only',
  'levels-100': '100 with levels',
  'levels-150': '150 with levels',
  'levels-300': '300 with levels',
  'one-liar': '150 with levels; one accuses an honest station',
  'five-liars': '150 with levels; five accuse it',
  'five-cover': '150 with levels; five cover for those 10 % short',
}

function clubs(result) {
  const rows = rowsOf(result.worlds, MEMBER_FILES, (it) => [
    of(it.shortLeads, it.short),
    of(it.slightLeads, it.slight),
    of(it.honestLeads, it.honest),
  ])
  return measured(table(['members', '10 % short', '5 % short', 'honest'], rows), 'clubs', result)
}

const HABITS = {
  'card-limit': ['card limit at other pumps', 'counter'],
  slope: ['sloping forecourt', 'level, counter'],
  'slope-odometer': ['sloping forecourt', 'level, odometer'],
  'new-tanks': ['larger tanks and a new station', 'level'],
  'fills-both': ['random fill levels', 'level, counter'],
  'fills-level-odometer': ['random fill levels', 'level, odometer'],
  'fills-level': ['random fill levels', 'level'],
  'fills-counter': ['random fill levels', 'counter'],
  'fills-odometer': ['random fill levels', 'odometer'],
  'amounts-both': ['random purchase amounts', 'level, counter'],
  'amounts-level-odometer': ['random purchase amounts', 'level, odometer'],
  'amounts-level': ['random purchase amounts', 'level'],
}

function habits(result) {
  const rows = rowsOf(result.worlds, HABITS, ({ honest, current }) => [
    of(current.accused, honest),
    current.suspects,
    of(current.found, result.seeds),
  ])
  const headings = ['habit', 'data', 'honest stations accused', 'suspects among them', 'shortages found']
  return measured(table(headings, rows), 'balances', result)
}

function towns(result) {
  const rows = ['level', 'counter', 'odometer'].map((method) => {
    const [honest, short] = ['honest', 'short'].map((kind) => result.worlds[`${method}-${kind}`])
    const found = short === undefined ? '-' : of(short.coveredShortAccused, short.coveredShort)
    return [method, of(honest.coveredHonestAccused, honest.covered), of(honest.withSuspect, honest.seeds), found]
  })
  const headings = ['method', 'honest stations accused', 'honest towns with a suspect', 'stations 10 % short found']
  return measured(table(headings, rows), 'towns', result)
}

const CITIES = {
  level: 'levels, 5 % short',
  'small-fraud': 'levels, 3 % short',
  saturated: 'saturated levels without odometers, 5 % short',
  'one-dispenser': 'levels without pump numbers, one pump of four 10 % short',
  weekends: 'levels, 10 % short at weekends',
  counter: 'counters, 10 % short',
  depots: 'counters and frequent depot refuels, 10 % short',
  odometer: 'odometers, 10 % short',
  'cheating-drivers': "levels, 5 % short; one fleet's drivers pad their bills",
  'one-liar': 'levels, 5 % short; one fleet lies',
  'two-liars': 'levels, 5 % short; two fleets collude',
  'two-left-out': 'the same, with two accusers left out',
}

function cities(result) {
  const rows = rowsOf(result.worlds, CITIES, ({ counts }) => [
    of(counts.coveredFound, counts.coveredShort),
    of(counts.coveredShortAccused, counts.coveredShort),
    of(counts.honestMarked, counts.marked),
  ])
  const headings = ['world', 'short stations marked', 'at least a lead', 'honest among the marked']
  return measured(table(headings, rows), 'surveys', result)
}

function years(result) {
  const { found, cheats, wrongMonths, suspectMonths } = result.versions.at(-1)
  const headings = ['cheats that become suspects', 'months as a suspect while honest, or under a new owner']
  return measured(table(headings, [[of(found, cheats), of(wrongMonths, suspectMonths)]]), 'years', result)
}

function weekends(result) {
  const row = [of(result.shortLeads, result.short), of(result.honestLeads, result.honest)]
  return measured(table(['short stations that become leads', 'honest ones'], [row]), 'weekends', result)
}

const REFUELS = {
  baseline: '`baseline`',
  'small-fraud': '`small-fraud`: 600 vehicles, fraud of 3 %',
  'noisy-vehicles': '`noisy-vehicles`: 600 with errors of 8 %',
  'fakes-3': '`fakes-3`: 600 vehicles, and 18 that lie',
  'fakes-10': '`fakes-10`: 600 vehicles, and 60 that lie',
  intermittent: '`intermittent`: fraud at half of the refuels',
  saturated: '`saturated`: sensors read "full" too early',
  shifted: '`shifted`: nearly all dispensers are 1 % short',
  'single-station': '`single-station`: each vehicle uses one station',
}

function refuels(result, delays) {
  const rows = rowsOf(result.worlds, REFUELS, (it) =>
    [
      [it.sensitivity, it.specificity, it.falseDiscoveryRate, it.everFalselySuspected].map(percent),
      number(it.meanRefuelsToDetection, 1),
    ].flat(),
  )
  const headings = ['world', 'sensitivity', 'specificity', 'suspects that are honest', 'honest ever suspected']
  const byShortage = Object.entries(delays.worlds)
  const delayTable = table(
    ['shortage', ...byShortage.map(([name]) => `${name.replace('delay-', '')} %`)],
    [['refuels to detection', ...byShortage.map(([, it]) => number(it.meanRefuelsToDetection, 1))]],
  )
  return [
    measured(table([...headings, 'refuels to detection'], rows), 'fuel --world all', result),
    measured(delayTable, 'fuel --world delays', delays),
  ].join('\n\n')
}

function paper({ worlds: { baseline } }, run) {
  return table(
    ['', 'their abstract', 'etalon'],
    [
      ['sensitivity', 'over 95 %', percent(baseline.sensitivity)],
      ['specificity', 'over 95 %', percent(baseline.specificity)],
      ['transactions per second, 600 clients', 'over 350', number(Number(run.tps.toPrecision(2)))],
      [
        'latency',
        'below 1 s',
        `${number(run.p50Ms / 1_000, 2)} s median, ${number(run.p99Ms / 1_000, 2)} s at the 99th percentile`,
      ],
    ],
  )
}

const PARTS = {
  pumps: [pumps, 'surveys/pumps.json'],
  framing: [framing, 'surveys/pumps.json'],
  clubs: [clubs, 'surveys/clubs.json'],
  habits: [habits, 'surveys/balances.json'],
  towns: [towns, 'surveys/towns.json'],
  cities: [cities, 'surveys/worlds.json'],
  years: [years, 'surveys/years.json'],
  weekends: [weekends, 'surveys/weekends.json'],
  refuels: [refuels, 'refuels/worlds.json', 'refuels/delays.json'],
  paper: [paper, 'refuels/worlds.json', 'refuels/clients.json'],
}

/** @param {string} page its current text */
export const worldsPage = (page) => withParts(page, PARTS)

export function detectionChart() {
  const { large, withoutOdometers } = readResult('surveys/pumps.json').clubs
  const pointsOf = (club, kind) =>
    Object.entries(club[kind]).map(([shortage, found]) => [Number(shortage), (100 * found) / club.towns])
  const lineOf = (name, kind) => ({ name, points: pointsOf(large, kind), dashed: pointsOf(withoutOdometers, kind) })
  return drawPlot({
    title: 'Shortages that 300 private cars find in a year',
    x: 'shortage, %',
    y: 'become leads, %',
    lines: [lineOf('whole station', 'stations'), lineOf('one pump of four', 'pumps')],
    notes: ['Simulated towns. Dashed lines: tank levels without odometers.'],
  })
}
