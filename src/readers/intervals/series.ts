import { usage } from '../../base/errors.js'
import { INTERVALS_MAX, type InputsOf } from '../../contracts/measuring/schemas.js'
import { readDate } from '../table/dates.js'
import { badTable, quoted } from '../table/records.js'
import { type Dropped, parseTable, type Table } from '../table/table.js'
import { zoneNamed } from '../table/zones.js'
import {
  differences,
  isEnergyTitle,
  isRegisterTitle,
  looksLikeRegister,
  UNITS,
  type Unit,
  unitNamed,
  valueColumn,
  valuesOf,
  wattHoursOf,
} from './energies.js'
import { isTime, stampsOf, type TimedRow } from './stamps.js'
import { edgeOf, firstInstant, INTERVAL_MINUTES, intervalOf, isNewestFirst, MINUTE_MS } from './timeline.js'

/** Interval data as utilities export it, as the raw data of the algorithm `energy-1`. */

/** The options of the command line, as they were typed. */
export type SeriesOptions = {
  readonly [Name in
    | 'zone'
    | 'dates'
    | 'decimal'
    | 'column'
    | 'timeColumn'
    | 'unit'
    | 'times'
    | 'values'
    | 'minutes'
    | 'from'
    | 'until']?: string | undefined
} & { readonly round?: true | undefined }

export interface Series {
  readonly energy: NonNullable<InputsOf['energy']>
  readonly column: string
  readonly unit: Unit
  readonly timeColumns: readonly string[]
  /** What a time marks: an edge of its interval, or a reading of the register. */
  readonly times: 'start' | 'end' | 'reading'
  readonly dropped: readonly Dropped[]
  /** Assumptions that the user must be told. */
  readonly notes: readonly string[]
}

function oneOf<const T extends string | number>(
  flag: string,
  text: string | undefined,
  all: readonly T[],
): T | undefined {
  return checked(flag, text, () => all.find((it) => String(it) === text), `Use one of: ${all.join(', ')}.`)
}

function checked<T>(flag: string, text: string | undefined, read: (text: string) => T | undefined, remedy: string) {
  const value = text === undefined ? undefined : read(text)
  if (text !== undefined && value === undefined) throw usage(`${flag} cannot be ${quoted(text)}`, remedy)
  return value
}

function settingsOf(options: SeriesOptions) {
  const localTime = (text: string) =>
    /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d)?$/.test(text) ? readDate(text, 'dmy')?.ms : undefined
  const time = 'Write 2026-03-01 or 2026-03-01T06:00, by the clock of the table.'
  const decimal = oneOf('--decimal', options.decimal, ['point', 'comma'])
  return {
    zone: checked(
      '--zone',
      options.zone,
      zoneNamed,
      'Use a name such as America/Sao_Paulo, UTC, or an offset such as +01:00.',
    ),
    order: oneOf('--dates', options.dates, ['dmy', 'mdy']),
    mark: decimal && ({ point: '.', comma: ',' } as const)[decimal],
    unit: checked('--unit', options.unit, unitNamed, `Use one of: ${UNITS.join(', ')}.`),
    edge: oneOf('--times', options.times, ['start', 'end']),
    values: oneOf('--values', options.values, ['intervals', 'register']),
    minutes: oneOf('--minutes', options.minutes, INTERVAL_MINUTES),
    from: checked('--from', options.from, localTime, time) ?? Number.NEGATIVE_INFINITY,
    until: checked('--until', options.until, localTime, time) ?? Number.POSITIVE_INFINITY,
  }
}

/** @throws EtalonError `cli/bad-table`, `cli/usage` */
export function readSeries(text: string, options: SeriesOptions): Series {
  const settings = settingsOf(options)
  const table = withUnits(parseTable(text, (title) => title === options.column || isEnergyTitle(title)))
  const cut = table.dropped.find(
    ({ cells = [] }) => cells.some((it, i) => i < 3 && isTime(it)) && !/^\p{L}.*:$/u.test(cells[0] ?? ''),
  )
  if (cut !== undefined) throw badTable('the row is incomplete', 'Complete or remove the row.', cut.line)
  const stamps = stampsOf(table, settings.order, options.timeColumn)
  const index = valueColumn(table, options.column)
  const column = table.header[index] ?? ''
  const isRegister = settings.values === undefined ? isRegisterTitle(column) : settings.values === 'register'
  const notes: string[] = []
  const isReversed = isNewestFirst(stamps.rows)
  if (isReversed) notes.push('the newest row comes first, so the table is read from its end')
  const ordered = isReversed ? stamps.rows.toReversed() : stamps.rows
  const minutes = settings.minutes ?? intervalOf(ordered)
  const stepMs = minutes * MINUTE_MS
  const hasEnds = ordered[0]?.end !== undefined
  if (hasEnds && (isRegister || settings.edge === 'end')) {
    const why = isRegister ? 'a reading of a register has one time, not two' : 'the table has starts and ends'
    throw badTable(why, 'Choose the time with --time-column.', table.headerLine || undefined)
  }
  const stated = isRegister ? 'start' : (settings.edge ?? stamps.edge)
  const edge = stated ?? edgeOf(ordered, stepMs)
  if (stated === undefined)
    notes.push(`each time is taken as the ${edge} of its interval, so that the table begins at midnight`)
  const shift = edge === 'end' ? stepMs : 0
  const until = settings.until + (isRegister ? stepMs : 0)
  const rows = ordered.filter(({ time }) => time.local - shift >= settings.from && time.local - shift < until)
  if (rows.length < ordered.length) notes.push(`${ordered.length - rows.length} rows are outside --from and --until`)
  refuseCount(rows, isRegister ? 1 : 0)
  const startMs = firstInstant(rows, { zone: settings.zone, stepMs, edge }) - shift
  if (startMs < 0) throw badTable('the time is before 1970', 'Correct the date.', rows[0].line)
  const { unit, values } = valuesOf(table, index, rows, settings)
  if (
    isRegister ? !unit.endsWith('h') : settings.values === undefined && unit.endsWith('h') && looksLikeRegister(values)
  ) {
    const why = isRegister
      ? `a register cannot be in ${unit}`
      : 'the values never fall, so they may be readings of a register'
    throw badTable(why, 'Use --values register or --values intervals.', rows[0].line)
  }
  if (!unit.endsWith('h')) notes.push(`each value in ${unit} is taken as the mean power of its interval`)
  if (options.round === true) notes.push('the running total is rounded to whole Wh')
  const energyWattHour = wattHoursOf(isRegister ? differences(values) : values, unit, minutes, options.round === true)
  return {
    energy: { startMs, intervalMinutes: minutes, energyWattHour },
    column,
    unit,
    timeColumns: stamps.columns.map((it) => table.header[it] ?? ''),
    times: isRegister ? 'reading' : edge,
    dropped: table.dropped,
    notes,
  }
}

/** @param extra rows beyond one for each interval */
function refuseCount(rows: readonly TimedRow[], extra: number): asserts rows is [TimedRow, ...TimedRow[]] {
  const count = Math.max(0, rows.length - extra)
  if (count === 0) throw badTable('the table has no interval in the period', 'Check the file, --from and --until.')
  if (count <= INTERVALS_MAX) return
  const why = `the table has ${count} intervals, and one result covers at most ${INTERVALS_MAX}`
  throw badTable(why, 'Choose a month with --from and --until.', rows[INTERVALS_MAX + extra]?.line)
}

/** Joins a row of units below the header to the titles. */
function withUnits(table: Table): Table {
  const [first, ...rows] = table.rows
  const units = first?.cells.map((cell) => cell.replace(/[()[\]]/g, '')) ?? []
  if (rows.length === 0 || units.some(isTime) || !units.some(unitNamed)) return table
  return { ...table, header: table.header.map((title, i) => (units[i] ? `${title} (${units[i]})` : title)), rows }
}
