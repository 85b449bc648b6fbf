import type { IntervalOptions } from '../../src/apps/meters/readers/intervals/options.ts'
import { Random } from '../../src/base/random.ts'
import { LANGUAGES } from './interval-languages.ts'

/** Writes known intervals in a random layout, with and without damage. */

const MINUTE = 60_000
const HOUR = 60 * MINUTE
const CLOCKS = new Map(
  LANGUAGES.map(({ zone }) => [
    zone,
    new Intl.DateTimeFormat('sv', { timeZone: zone, dateStyle: 'short', timeStyle: 'short' }),
  ]),
)
const iso = (ms: number): string => new Date(ms).toISOString()
const local = (ms: number, zone: string): number => Date.parse(`${CLOCKS.get(zone)?.format(ms).replace(' ', 'T')}Z`)
const list = <T>(length: number, item: (i: number) => T): T[] => Array.from({ length }, (_, i) => item(i))

/** Each damage with the words of a refusal that names it. */
export const DAMAGES = {
  gap: /missing|gap|lacks/,
  duplicate: /twice|repeat|same time/,
  empty: /empty|no value|missing/,
  text: /#REF!/,
  negative: /negative/,
  unitless: /unit/,
  reactive: /kvarh|reactive/i,
  dip: /falls|lower|below/,
  reset: /falls|lower|below/,
  exchange: /falls|lower|below|jumps|meter/,
}

function planOf(random: Random) {
  const times = random.pick([
    'start',
    'end',
    'both',
    'split',
    'range',
    'offset',
    'utc',
    'unix',
    'hours',
    'days',
  ] as const)
  const isDaily = times === 'hours' || times === 'days'
  const isRegister = ['split', 'offset', 'utc', 'unix'].includes(times) && random.chance(0.5)
  const language = random.pick(LANGUAGES)
  const changes = language.mark === '.' ? ['2026-03-08', '2026-11-01'] : ['2026-03-29', '2026-10-25']
  const day = Date.parse(
    times !== 'days' && random.chance(0.25)
      ? random.pick(changes)
      : `2026-0${random.pick([1, 2, 6, 9])}-${12 + random.below(15)}`,
  )
  const midnight = (ms: number): number => 2 * ms - local(ms, language.zone)
  const minutes = times === 'hours' ? 60 : random.pick(isDaily ? [15, 30, 60] : [5, 10, 15, 15, 30, 60])
  const hours = isDaily
    ? (midnight(day + (times === 'days' ? 96 : 24) * HOUR) - midnight(day)) / HOUR
    : 6 + random.below(minutes / 5)
  const places =
    times === 'days' ? (['rows', 'preamble'] as const) : (['title', 'title', 'rows', 'second', 'preamble'] as const)
  const directionAt = random.pick([...places, 'nowhere'] as const)
  const damages = (Object.keys(DAMAGES) as (keyof typeof DAMAGES)[]).filter((it) =>
    isRegister ? it !== 'negative' : !['dip', 'reset', 'exchange'].includes(it),
  )
  const flows =
    directionAt === 'nowhere' || random.chance(0.7)
      ? ['import']
      : directionAt === 'preamble'
        ? [random.pick(['import', 'import', 'export'])]
        : random.pick([
            ['export'],
            ['import', 'export'],
            ['import', 'export'],
            ['export', 'import'],
            ['export', 'import'],
          ])
  return {
    language,
    times,
    isRegister,
    minutes,
    directionAt,
    flows,
    startMs: midnight(day),
    count: (hours * 60) / minutes,
    unit: random.pick(isRegister ? ['Wh', 'kWh', 'MWh'] : ['Wh', 'kWh', 'kWh', 'MWh', 'W', 'kW', 'MW']),
    unitAt: random.pick(places),
    brackets: random.pick(['($&)', '[$&]', '$&']),
    isTitled: random.chance(0.7),
    isTrimmed: random.chance(0.3),
    isAtRest: random.chance(0.15),
    hasStatus: !isRegister && times !== 'days' && random.chance(0.4),
    hasMeter: random.chance(0.3),
    damage: random.chance(0.35) ? random.pick(damages) : undefined,
  }
}
type Plan = ReturnType<typeof planOf>

const dateOf = (ms: number, { language }: Plan): string => iso(ms).replace(/(\d+)-(\d+)-(\d+).*/, language.date)
const clockOf = (ms: number): string => iso(ms).slice(11, 16)

/** The time cells of an interval, by the keys of their titles. */
function timeCells(plan: Plan, index: number): Record<string, string> {
  const ms = plan.startMs + index * plan.minutes * MINUTE
  const from = local(ms, plan.language.zone)
  const until = (): number => local(ms + plan.minutes * MINUTE, plan.language.zone)
  const full = (it: number): string => `${dateOf(it, plan)} ${clockOf(it)}`
  const date = dateOf(from, plan)
  const key = plan.isRegister ? 'time' : 'start'
  return {
    start: () => ({ start: full(from) }),
    end: () => ({ end: full(until()) }),
    both: () => ({ start: full(from), end: full(until()) }),
    split: () => ({ date, time: `${clockOf(from)}:00` }),
    range: () => ({ date, start: clockOf(from), end: clockOf(until()) }),
    offset: () => ({ [key]: `${iso(from).slice(0, 19)}${from < ms ? '-' : '+'}${clockOf(Math.abs(from - ms))}` }),
    utc: () => ({ [key]: iso(ms) }),
    unix: () => ({ [key]: String(plan.isTrimmed ? ms / 1000 : ms) }),
    hours: () => ({ date, time: String(index + 1) }),
    days: () => ({ date }),
  }[plan.times]()
}

function valueCells(plan: Plan, energies: readonly number[], damagedAt: number, random: Random): string[] {
  const { unit, damage } = plan
  let reading = 1_000_000 + random.below(30_000_000)
  const readings = [0, ...energies].map((energy, i) => {
    reading += energy
    if (i === damagedAt && damage === 'reset') reading = 0
    if (i === damagedAt && damage === 'exchange') reading = random.below(900_000)
    return i === damagedAt && damage === 'dip' ? random.pick([0, reading - energy - 10]) : reading
  })
  const digits = 3 * 'WkM'.indexOf(unit.charAt(0))
  return (plan.isRegister ? readings : energies).map((energy, i) => {
    if (i === damagedAt && damage === 'empty') return ''
    if (i === damagedAt && damage === 'text') return '#REF!'
    const signed = i === damagedAt && damage === 'negative' ? -energy - 1 : energy
    const value = (signed * (unit.endsWith('h') ? 1 : 60 / plan.minutes)) / 10 ** digits
    return (plan.isTrimmed ? String(value) : value.toFixed(digits)).replace('.', plan.language.mark)
  })
}

function tableOf(plan: Plan, unit: string, values: string[][], statuses: string[], damagedAt: number): string[][] {
  const {
    flows,
    directionAt,
    unitAt,
    language: { word },
  } = plan
  const perRow = plan.times === 'days' ? 1440 / plan.minutes : 1
  const groups = directionAt === 'rows' ? flows.map((it) => [it]) : [flows]
  const quantity = plan.isRegister && plan.isTitled ? word('register') : plan.unit.endsWith('W') ? word('power') : ''
  const stated = (place: string, flow: string): string =>
    `${directionAt === place ? word(flow) : ''} ${unitAt === place ? unit.replace(/.+/, plan.brackets) : ''}`.trim()
  const titleOf = (flow: string): string =>
    `${quantity || (directionAt === 'title' ? '' : word('value'))} ${stated('title', flow)}`.trim()
  // A cell is its text, its title and its second title.
  const rowOf = (i: number, group: string[]): (string | undefined)[][] => [
    ...(plan.hasMeter ? [['70012345', 'ID']] : []),
    ...Object.entries(timeCells(plan, i)).map(([key, text]) => [text, word(key)]),
    ...(directionAt === 'rows' ? group.map((flow) => [word(flow), word('direction')]) : []),
    ...group.flatMap((flow) =>
      list(perRow, (k) => [
        values[flows.indexOf(flow)]?.[i + k],
        perRow > 1 ? clockOf((k + Number(plan.isTitled)) * plan.minutes * MINUTE) : titleOf(flow),
        stated('second', flow),
      ]),
    ),
    ...(unitAt === 'rows' && unit ? [[unit, word('unit')]] : []),
    ...(plan.hasStatus ? [[word(statuses[i] as string), word('status')]] : []),
  ]
  const rows = list(plan.count / perRow + Number(plan.isRegister), (i) => groups.map((it) => rowOf(i * perRow, it)))
  const at = Math.floor(damagedAt / perRow)
  if (plan.damage === 'gap') rows.splice(at, 1)
  if (plan.damage === 'duplicate') rows.splice(at, 0, ...rows.slice(at, at + 1))
  const headers = [1, 2].map((k) => rows[0]?.[0]?.map((cell) => cell[k] ?? '') ?? []).filter((it) => it.some(Boolean))
  return [...headers, ...rows.flat().map((row) => row.map(([text]) => text ?? ''))]
}

function textOf(plan: Plan, unit: string, table: string[][], random: Random): string {
  const { word, harmless, mark } = plan.language
  const facts = harmless
    .filter(() => random.chance(0.25))
    .map((it) => it.replace('@', dateOf(Date.UTC(2026, 11, 1), plan)).split('='))
  if (plan.unitAt === 'preamble' && unit) facts.push([word('unit'), unit])
  if (plan.directionAt === 'preamble') facts.push([word('direction'), ...plan.flows.map(word)])
  const preamble = random.pick([
    facts,
    facts.map((it) => [it.join(': ')]),
    facts.map((it) => list(table[0]?.length ?? 0, (k) => it[k] ?? '')),
    list(facts.length && 2, (k) => facts.map((it) => it[k] ?? '')),
  ])
  const separator = random.pick([mark === '.' ? ',' : ';', ';', '\t'])
  const quote = random.chance(0.2) ? '"' : ''
  const end = (random.chance(0.15) ? separator : '') + random.pick(['\n', '\r\n'])
  return [...preamble, ...(facts.length > 0 && random.chance(0.5) ? [[]] : []), ...table]
    .map((row) => row.map((it) => quote + it + quote).join(separator) + end)
    .join('')
}

export function intervalFile(seed: number) {
  const random = new Random(seed)
  const plan = planOf(random)
  const { count, minutes, flows, damage, language } = plan
  const peak = plan.isAtRest ? 1 : random.pick([50, 900, 900, 4000])
  const baseLoad = !plan.isRegister && seed % 20 === 7 ? 90_000 : 0
  const energies = flows.map(() => list(count, () => baseLoad + random.below(peak)))
  const statuses = list(count, () =>
    plan.hasStatus && random.chance(0.1) ? random.pick(['substitute', 'missing']) : 'measured',
  )
  const damagedAt = Math.ceil(count / 4) + random.below(Math.floor(count / 2))
  const unit = damage === 'unitless' ? '' : damage === 'reactive' ? 'kvarh' : plan.unit
  const values = energies.map((it) => valueCells(plan, it, damagedAt, random))
  const direction = flows.includes('import') ? 'import' : 'export'
  const wanted = energies[flows.indexOf(direction)] as number[]
  const joined = minutes < 15 ? 3 : 1
  /** What the owner of the file answers when a refusal asks for an option. */
  const answers: IntervalOptions = {
    direction,
    unit: plan.unit,
    dates: language.mark === '.' ? 'mdy' : 'dmy',
    decimal: language.mark === '.' ? 'point' : 'comma',
    values: plan.isRegister ? 'register' : 'intervals',
    times: plan.times === 'end' ? 'end' : 'start',
  }
  const truth = {
    energy: {
      startMs: plan.startMs,
      intervalMinutes: minutes * joined,
      energyWattHour: list(count / joined, (i) => wanted.slice(i * joined, (i + 1) * joined).reduce((a, b) => a + b)),
    },
    direction: plan.directionAt === 'nowhere' ? null : direction,
    marked: Object.fromEntries(
      ['substitute', 'missing']
        .map((status) => [status, statuses.filter((it) => it === status).length])
        .filter(([, n]) => n),
    ),
  }
  return { plan, answers, truth, text: textOf(plan, unit, tableOf(plan, unit, values, statuses, damagedAt), random) }
}
