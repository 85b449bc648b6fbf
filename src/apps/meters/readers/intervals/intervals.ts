import { MINUTE_MS } from '../../../../base/units.ts'
import { badTable, byReason, type DroppedLines, quoted } from '../../../tables/index.ts'
import { type Annotation, cited, remarkAnnotations, rowAnnotations } from './annotations.ts'
import { type Channel, channelOf } from './channel.ts'
import { differences, READ_PARTS, type Value, valuesOf, wattHoursOf } from './energies.ts'
import { layoutOf } from './layout.ts'
import {
  ASK_DIRECTION,
  directionOf,
  refuseOtherQuantity,
  statedClock,
  unitOf,
  type ValueDescription,
} from './meaning.ts'
import { type IntervalOptions, type ParsedOptions, parseOptions } from './options.ts'
import { refuseMixedRows, refusePartialInterval, rowsInPeriod, startOf } from './period.ts'
import { checkJumps, firstFall, isSurelyRegister, looksLikeRegister, looksLikeSolar } from './plausibility.ts'
import { type MarkedValues, markedValues } from './statuses.ts'
import { readRowTimes, timeColumnsOf } from './time-columns.ts'
import { coversWholeDays, edgeOf, inOrder, intervalMinutesOf, stepOf, type TimedRow } from './timeline.ts'
import { isPower, splitUnit, type Unit } from './units.ts'
import { type Direction, isRegisterText, LABELS, says } from './words.ts'

/** Interval data, with details of how the file was interpreted. */
export interface Intervals {
  /** Raw data for the `energy-1` algorithm: consecutive intervals without gaps. */
  readonly energy: {
    readonly startMs: number
    readonly intervalMinutes: 15 | 30 | 60
    readonly energyWattHour: number[]
  }
  /** Header of the value column, or the register if the input is a series. */
  readonly column: string
  readonly unit: Unit
  /** `null` if neither the file nor an option specifies it. */
  readonly direction: Direction | null
  readonly timeColumns: readonly string[]
  /** What each timestamp marks: the start or end of its interval, or a register reading. */
  readonly times: 'start' | 'end' | 'reading'
  readonly marked: readonly MarkedValues[]
  readonly dropped: readonly DroppedLines[]
  /** Assumptions and warnings. Show them with the result. */
  readonly notes: readonly string[]
}

/**
 * Reads interval data from a table exported by a utility company.
 * @throws EtalonError `cli/bad-table`, `cli/usage`
 */
export function intervalsOf(text: string, rawOptions: IntervalOptions): Intervals {
  const given = parseOptions(rawOptions)
  const notes: string[] = []
  const layout = layoutOf(text, notes)
  const channel = channelOf(layout, timeColumnsOf(layout), given, notes)
  const { table, columns, describing } = channel
  const { header, headerLine } = table
  const remarks = remarkAnnotations(table)
  const zoneColumns = describing.filter((i) => says(LABELS.zone, header[i] ?? ''))
  const clock = statedClock([...remarks, ...rowAnnotations(header, table.rows, zoneColumns)], notes)
  const options = { ...given, zone: clock.zone ?? given.zone }
  const rowTimes = readRowTimes(table, options)
  const sums = new Set(rowTimes.rows.every(coversWholeDays) ? [] : rowTimes.rows.filter(coversWholeDays))
  const ordered = inOrder(
    rowTimes.rows.filter((it) => !sums.has(it)),
    options.zone,
    notes,
  )
  refuseMixedRows(header, ordered, columns)
  const minutes = options.minutes ?? stepOf(ordered)

  const column = columns.map((i) => header[i]).join(' + ')
  const isRegister = options.values === undefined ? isRegisterText(column) : options.values === 'register'
  const stated = isRegister ? 'reading' : (options.edge ?? rowTimes.edge ?? clock.edge)
  const edge = stated ?? edgeOf(ordered, minutes * MINUTE_MS, options.zone, rowTimes.isUnix)
  const rows = rowsInPeriod(ordered, edge ?? 'start', minutes, options)
  if (rows.length < ordered.length) notes.push(`${ordered.length - rows.length} rows are outside --from and --until`)
  const startMs = startOf(rows, edge ?? 'start', minutes, options, notes)

  const description = descriptionOf(channel, rows, remarks)
  const unit = unitOf(description, options.unit)
  refuseOtherQuantity(description, options)
  const direction = channel.selected ?? directionOf(description, options)
  const read = valuesOf(channel, rows, options.mark, direction === 'export')
  if (isRegister) checkRegister(read, unit, minutes, description)
  else if (options.values === undefined && !isPower(unit)) {
    if (isSurelyRegister(read, unit)) {
      const register = intervalsOf(text, { ...rawOptions, values: 'register' })
      return {
        ...register,
        notes: ['the values only rise, by small steps, so they are read as a register', ...register.notes],
      }
    }
    refuseRegister(read, unit, minutes, description)
  }
  // The next two errors ask the user to pass an option. They come after the checks above, so that the user is not asked
  // for an option only to have the file rejected anyway.
  if (rows[0]?.end !== undefined && edge !== 'start') {
    const why = isRegister ? 'a register reading has one time, not two' : 'the table has starts and ends'
    throw badTable(why, 'Choose the time with --time-column.', headerLine || undefined)
  }
  if (edge === undefined) {
    const why = `${quoted(ordered[0]?.time.text ?? '')} may be the start or the end of its interval`
    throw badTable(why, 'Use --times start or --times end.', ordered[0]?.line)
  }
  if (stated === undefined)
    notes.push(`each time is taken as the ${edge} of its interval, so that the table begins at midnight`)

  const values = isRegister ? differences(read) : read
  refusePartialInterval(startMs, values.length, minutes)
  if (direction === null) checkUnknownDirection(values, rows, options, notes)
  const energyWattHour = wattHoursOf(values, unit, minutes, options, notes)
  checkJumps(values, unit, minutes, isRegister ? 'register' : options.values, notes)
  return {
    energy: { startMs, intervalMinutes: intervalMinutesOf(minutes), energyWattHour },
    column,
    unit,
    direction,
    timeColumns: rowTimes.columns.map((i) => header[i] ?? ''),
    times: edge,
    marked: markedValues(header, rows, describing, notes),
    dropped: byReason([...table.dropped, ...[...sums].map(({ line }) => ({ line, reason: 'a day or longer' }))]),
    notes,
  }
}

function descriptionOf(
  { table, columns, describing }: Channel,
  rows: readonly TimedRow[],
  remarks: readonly Annotation[],
): ValueDescription {
  const { header, headerLine } = table
  const suffixes = rows.flatMap(({ line, cells }) =>
    columns.map((i) => ({ line, cells: [splitUnit(cells[i] ?? '').unit ?? ''] })),
  )
  // Some exports fill a descriptive column, such as the unit, only in their first row. Include that row even if it lies
  // outside the period.
  const described = [...table.rows.slice(0, 1), ...rows]
  const said = describing.flatMap((i) => rowAnnotations(header, rows[0]?.cells[i] ? rows : described, [i]))
  return {
    titles: columns.map((i) => ({ line: headerLine, label: '', text: header[i] ?? '' })),
    rows: [...said, ...rowAnnotations(['unit'], suffixes, [0])],
    remarks,
  }
}

function checkRegister(readings: readonly Value[], unit: Unit, minutes: number, { rows }: ValueDescription): void {
  const ask = 'If the values are not register readings, state their kind with --values.'
  if (isPower(unit)) throw badTable(`a register cannot be in ${unit}`, ask, readings[0]?.line)
  const fall = firstFall(readings)
  if (fall !== undefined) {
    throw badTable(
      `the register falls to ${fall.text}`,
      looksLikeRegister(readings, unit, minutes) ? READ_PARTS : `${READ_PARTS} ${ask}`,
      fall.line,
    )
  }
  const next = rows.find(({ label }, i) => rows[i - 1]?.label === label && says(LABELS.meter, label))
  if (next !== undefined)
    throw badTable(`the register continues with another meter, ${quoted(next.text)}`, READ_PARTS, next.line)
}

/** Throws if the values may be cumulative register readings, which must not be summed. */
function refuseRegister(
  values: readonly Value[],
  unit: Unit,
  minutes: number,
  { rows, remarks }: ValueDescription,
): void {
  const fall = firstFall(values)
  // Interval exports may also mention a register, so such a mention counts as evidence only if the values never
  // decrease.
  const named =
    fall === undefined
      ? [...rows, ...remarks].find(({ text }) => isRegisterText(text) && !/\d{3}/.test(text.replace('255', '')))
      : undefined
  if (named === undefined && !looksLikeRegister(values, unit, minutes)) return
  const remedy =
    'Find out their kind, and state it: --values register if they are readings, or "intervals" if each is the energy of its own interval.'
  if (fall !== undefined)
    throw badTable(
      `the values look like register readings, but the register falls to ${fall.text}`,
      `${remedy} ${READ_PARTS}`,
      fall.line,
    )
  const why = `the values never fall${named === undefined ? '' : ` and ${cited(named)}`}, so they may be register readings`
  throw badTable(why, remedy, values[0]?.line)
}

/** Handles values with no stated direction. Throws if they look like solar feed-in, and adds a note otherwise. */
function checkUnknownDirection(
  values: readonly Value[],
  rows: readonly TimedRow[],
  { zone }: ParsedOptions,
  notes: string[],
): void {
  const locals = rows.map(({ time: { local, offset } }) =>
    offset === undefined || zone === undefined ? local : local - offset + zone(local - offset),
  )
  if (looksLikeSolar(values, locals))
    throw badTable(
      'the values may be consumption or feed-in: they follow the sun, and no direction is named',
      ASK_DIRECTION,
    )
  notes.push('the file does not say whether this is consumption or feed-in; --direction states it')
}
