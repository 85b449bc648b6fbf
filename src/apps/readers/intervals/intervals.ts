import { byReason, type DroppedLines } from '../table/dropped.js'
import { badTable, quoted } from '../table/records.js'
import { type Channel, channelOf } from './channel.js'
import { differences, READ_PARTS, type Value, valuesOf, wattHoursOf } from './energies.js'
import { layoutOf } from './layout.js'
import { ASK_DIRECTION, clockOf, directionOf, type Evidence, refuseOtherQuantity, unitOf } from './meaning.js'
import { type IntervalOptions, type Settings, settingsOf } from './options.js'
import { refusePartial, refuseSeveral, rowsInPeriod, startOf } from './period.js'
import { checkJumps, firstFall, isSurelyRegister, looksLikeRegister, looksLikeSolar } from './shape.js'
import { cited, remarkStatements, rowStatements, type Statement } from './statements.js'
import { type MarkedValues, markedValues } from './statuses.js'
import { stampsOf, timeColumnsOf } from './time-columns.js'
import { edgeOf, inOrder, intervalMinutesOf, isSum, MINUTE_MS, stepOf, type TimedRow } from './timeline.js'
import { isPower, splitUnit, type Unit } from './units.js'
import { type Direction, isRegisterText, LABELS, says } from './words.js'

/** Interval data, and how they were understood. */
export interface Intervals {
  /** The raw data of the algorithm `energy-1`: consecutive intervals without gaps. */
  readonly energy: {
    readonly startMs: number
    readonly intervalMinutes: 15 | 30 | 60
    readonly energyWattHour: number[]
  }
  /** Title of the column with the values, or the register of a series. */
  readonly column: string
  readonly unit: Unit
  /** `null`: neither the file nor an option states it. */
  readonly direction: Direction | null
  readonly timeColumns: readonly string[]
  /** What a time marks: an edge of its interval, or a reading of the register. */
  readonly times: 'start' | 'end' | 'reading'
  readonly marked: readonly MarkedValues[]
  readonly dropped: readonly DroppedLines[]
  /** Assumptions and doubts. Show them with the result. */
  readonly notes: readonly string[]
}

/** Reads a table as a utility exports it. @throws EtalonError `cli/bad-table`, `cli/usage` */
export function intervalsOf(text: string, options: IntervalOptions): Intervals {
  const given = settingsOf(options)
  const notes: string[] = []
  const layout = layoutOf(text, notes)
  const channel = channelOf(layout, timeColumnsOf(layout), given, notes)
  const { table, columns, describing } = channel
  const { header, headerLine } = table
  const remarks = remarkStatements(table)
  const zoneColumns = describing.filter((i) => says(LABELS.zone, header[i] ?? ''))
  const clock = clockOf([...remarks, ...rowStatements(header, table.rows, zoneColumns)], notes)
  const settings = { ...given, zone: clock.zone ?? given.zone }
  const stamps = stampsOf(table, settings)
  const sums = new Set(stamps.rows.every(isSum) ? [] : stamps.rows.filter(isSum))
  const ordered = inOrder(
    stamps.rows.filter((it) => !sums.has(it)),
    settings.zone,
    notes,
  )
  refuseSeveral(header, ordered, columns)
  const minutes = settings.minutes ?? stepOf(ordered)

  const column = columns.map((i) => header[i]).join(' + ')
  const isRegister = settings.values === undefined ? isRegisterText(column) : settings.values === 'register'
  const stated = isRegister ? 'reading' : (settings.edge ?? stamps.edge ?? clock.edge)
  const edge = stated ?? edgeOf(ordered, minutes * MINUTE_MS, settings.zone, stamps.isUnix)
  const rows = rowsInPeriod(ordered, edge ?? 'start', minutes, settings)
  if (rows.length < ordered.length) notes.push(`${ordered.length - rows.length} rows are outside --from and --until`)
  const startMs = startOf(rows, edge ?? 'start', minutes, settings, notes)

  const evidence = evidenceOf(channel, rows, remarks)
  const unit = unitOf(evidence, settings.unit)
  refuseOtherQuantity(evidence, settings)
  const direction = channel.selected ?? directionOf(evidence, settings)
  const read = valuesOf(channel, rows, settings.mark, direction === 'export')
  if (isRegister) checkRegister(read, unit, minutes, evidence)
  else if (settings.values === undefined && !isPower(unit)) {
    if (isSurelyRegister(read, unit)) {
      const register = intervalsOf(text, { ...options, values: 'register' })
      return {
        ...register,
        notes: ['the values only rise, by small steps, so they are read as a register', ...register.notes],
      }
    }
    refuseRegister(read, unit, minutes, evidence)
  }
  // These questions come last, because their answers would not help with any of the faults above.
  if (rows[0]?.end !== undefined && edge !== 'start') {
    const why = isRegister ? 'a reading of a register has one time, not two' : 'the table has starts and ends'
    throw badTable(why, 'Choose the time with --time-column.', headerLine || undefined)
  }
  if (edge === undefined) {
    const why = `${quoted(ordered[0]?.time.text ?? '')} may be the start or the end of its interval`
    throw badTable(why, 'Use --times start or --times end.', ordered[0]?.line)
  }
  if (stated === undefined)
    notes.push(`each time is taken as the ${edge} of its interval, so that the table begins at midnight`)

  const values = isRegister ? differences(read) : read
  refusePartial(startMs, values.length, minutes)
  if (direction === null) checkUndirected(values, rows, settings, notes)
  const energyWattHour = wattHoursOf(values, unit, minutes, settings, notes)
  checkJumps(values, unit, minutes, isRegister ? 'register' : settings.values, notes)
  return {
    energy: { startMs, intervalMinutes: intervalMinutesOf(minutes), energyWattHour },
    ...{ column, unit, direction, timeColumns: stamps.columns.map((i) => header[i] ?? ''), times: edge },
    marked: markedValues(header, rows, describing, notes),
    dropped: byReason([...table.dropped, ...[...sums].map(({ line }) => ({ line, reason: 'a day or longer' }))]),
    notes,
  }
}

function evidenceOf(
  { table, columns, describing }: Channel,
  rows: readonly TimedRow[],
  remarks: readonly Statement[],
): Evidence {
  const { header, headerLine } = table
  const suffixes = rows.flatMap(({ line, cells }) =>
    columns.map((i) => ({ line, cells: [splitUnit(cells[i] ?? '').unit ?? ''] })),
  )
  // Some exports fill a column in their first row only, which may lie outside the period.
  const described = [...table.rows.slice(0, 1), ...rows]
  const said = describing.flatMap((i) => rowStatements(header, rows[0]?.cells[i] ? rows : described, [i]))
  return {
    titles: columns.map((i) => ({ line: headerLine, label: '', text: header[i] ?? '' })),
    rows: [...said, ...rowStatements(['unit'], suffixes, [0])],
    remarks,
  }
}

function checkRegister(readings: readonly Value[], unit: Unit, minutes: number, { rows }: Evidence): void {
  const ask = 'If the values are no readings of a register, state their kind with --values.'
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

/** Refuses to add up what may be the readings of a register. */
function refuseRegister(values: readonly Value[], unit: Unit, minutes: number, { rows, remarks }: Evidence): void {
  const fall = firstFall(values)
  // Exports of intervals name registers too, but their values fall.
  const named =
    fall === undefined
      ? [...rows, ...remarks].find(({ text }) => isRegisterText(text) && !/\d{3}/.test(text.replace('255', '')))
      : undefined
  if (named === undefined && !looksLikeRegister(values, unit, minutes)) return
  const remedy =
    'Find out their kind, and state it: --values register if they are readings, or "intervals" if each is the energy of its own interval.'
  if (fall !== undefined)
    throw badTable(
      `the values look like readings of a register, but the register falls to ${fall.text}`,
      `${remedy} ${READ_PARTS}`,
      fall.line,
    )
  const why = `the values never fall${named === undefined ? '' : ` and ${cited(named)}`}, so they may be readings of a register`
  throw badTable(why, remedy, values[0]?.line)
}

function checkUndirected(
  values: readonly Value[],
  rows: readonly TimedRow[],
  { zone }: Settings,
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
