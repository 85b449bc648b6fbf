import {
  badTable,
  type Dropped,
  decimalMarkOf,
  isBlank,
  parseTable,
  possibleNumbers,
  possibleNumbersWith,
  quoted,
  type Row,
  type Table,
} from '../../tables/index.ts'
import {
  type Channel,
  channelsOf,
  gallonOf,
  isLogTitle,
  isVolume,
  type LevelUnit,
  lastChannel,
  levelChannel,
  levelUnitOf,
  namedChannel,
  noLevelChannel,
  refuseSeveralVehicles,
} from './channels.ts'

/** Reads the fuel levels from a table recorded by an on-board diagnostics (OBD) device. */

export const FULL_PPM = 1_000_000
/** If all levels are below this value, they must be percentages, litres or raw bytes instead of ppm. */
export const LEVEL_PPM_MIN = 1_000
/**
 * Largest tank capacity that the contract registers.
 * @limit litres. Beyond the limit: The log is rejected.
 */
export const TANK_LITRES_MAX = 2_000

/** Options for reading a tank level log, named after those of `etalon fuel read`. */
export interface TankLogOptions {
  /** Whether levels are percentages, as reported by OBD parameter 2F. */
  readonly percent?: true | undefined
  /** Header or number of the level column. */
  readonly column?: string | undefined
  /** Which gallon the log uses: `us` or `imperial`. */
  readonly gallon?: string | undefined
  /** Header or number of the distance column. */
  readonly distance?: string | undefined
  /** `dmy` or `mdy`: whether 03/04/2026 has the day or the month first. */
  readonly dates?: string | undefined
}

export interface Sample extends Row {
  /** Positive level in ppm of the tank, or in microlitres if the unit of the log is a volume. */
  readonly level: number
  /** The number as it is written. */
  readonly text: string
}

export interface Log {
  readonly table: Table
  readonly channels: readonly Channel[]
  readonly column: string
  readonly unit: LevelUnit
  readonly samples: readonly Sample[]
  readonly dropped: readonly Dropped[]
  /** Assumptions that must be shown to the user. */
  readonly notes: readonly string[]
}

const SCALE = { '%': 10_000, ppm: 1, L: 1_000_000, 'US gal': 3_785_411.784, 'imp gal': 4_546_090 } as const
const highest = (unit: LevelUnit): number =>
  Math.floor((isVolume(unit) ? TANK_LITRES_MAX * SCALE.L : FULL_PPM) / SCALE[unit])

/**
 * Reads the levels in a log.
 * @param isChosen whether the user chose a line. A bad level on any other line is dropped instead of causing an error.
 * @throws EtalonError `cli/bad-table`, `cli/usage`
 */
export function parseLog(text: string, options: TankLogOptions, isChosen?: (line: number) => boolean): Log {
  const table = parseTable(text, (title) => title === options.column || isLogTitle(title))
  const channels = channelsOf(table)
  const named = options.column === undefined ? levelChannel(channels) : namedChannel(channels, options.column)
  const channel = named ?? (isChosen === undefined ? undefined : lastChannel(channels))
  if (channel === undefined) throw noLevelChannel(channels)
  const notes = named === undefined ? [`the level is taken from the last column, ${quoted(channel.name)}`] : []
  const isUsed = isChosen ?? (() => true)
  refuseSeveralVehicles(
    table,
    channel.rows.filter(({ line }) => isUsed(line)),
  )
  const cells = channel.rows.map((row) => ({ ...row, ...splitUnit(row.cells[channel.index] ?? '') }))
  const used = cells.filter(({ line }) => isUsed(line))
  // With `--rows`, bracketed text in a title such as `Level (sensor 1)` is a remark, unless it names a unit.
  const isRemark = isChosen !== undefined && levelUnitOf(channel.unit) === undefined && !OTHER_UNIT.test(channel.unit)
  const unit = unitOf(isRemark ? { ...channel, unit: '' } : channel, used, options, notes)
  const mark = decimalMarkOf(cells.map((it) => it.text))
  const dropped = [...table.dropped]
  const samples: Sample[] = []
  for (const cell of cells) {
    // A number such as `25.098` is ambiguous. Use the larger interpretation for ppm and the smaller for other units,
    // because in each case the other interpretation is not a possible level.
    const numbers = possibleNumbersWith(cell.text, mark)
    const value = unit === 'ppm' ? numbers.at(-1) : numbers[0]
    const problem = isBlank(cell.text) ? undefined : problemOf(cell.text, value, unit)
    if (problem !== undefined && isUsed(cell.line)) throw badTable(...problem, cell.line)
    const level = problem === undefined && value !== undefined ? Math.round(value * SCALE[unit]) : undefined
    if (level !== undefined && level > 0) samples.push({ ...cell, level })
    else dropped.push({ line: cell.line, reason: level === undefined ? 'no level' : 'sensor drop-out' })
  }
  if (samples.length === 0) throw badTable(`the column ${quoted(channel.name)} has no level above 0`, OTHER_COLUMN)
  return { table, channels, column: channel.name, unit, samples, dropped, notes }
}

/** Matches bracketed text in a title that names a unit, or indicates raw sensor values. */
const OTHER_UNIT = /^\S{1,3}$|gal|lit(?:er|re|ro)|raw|byte|ohm|volt|inch|miles|gram|count/

const OTHER_COLUMN = 'Check the file, or choose another column with --column.'

interface Cell {
  readonly line: number
  readonly text: string
  readonly unit: LevelUnit | undefined
}

/** Splits a cell such as `25,1 %`. */
function splitUnit(cell: string): Omit<Cell, 'line'> {
  const suffix = /(?<=[\d\s])(?:%|[a-z]{1,7})$/i.exec(cell)?.[0] ?? ''
  const unit = levelUnitOf(suffix)
  return { text: unit === undefined ? cell : cell.slice(0, -suffix.length).trim(), unit }
}

function problemOf(text: string, value: number | undefined, unit: LevelUnit): [string, string] | undefined {
  if (value === undefined) return [`the level ${quoted(text)} is not a number`, OTHER_COLUMN]
  if (value > highest(unit)) {
    const remedy = 'Check column and unit. A raw byte of the OBD parameter 2F must be multiplied by 100/255.'
    return [`the level ${text} is above ${highest(unit)} ${unit}`, remedy]
  }
  if (unit !== 'ppm' || Number.isInteger(value)) return undefined
  return [`the level ${text} is not a whole number of ppm`, 'Use --percent if the levels are in per cent.']
}

const UNIT_NAMES = {
  '%': 'per cent',
  ppm: 'ppm',
  L: 'litres',
  'US gal': 'US gallons',
  'imp gal': 'imperial gallons',
} as const
const STATE_UNIT = 'Use --percent if they are in per cent, or end the title with (%), (L) or (ppm).'

/** Returns the unit of the levels, after checking that the header, the cells and `--percent` agree on it. */
function unitOf(
  channel: Channel,
  cells: readonly Cell[],
  { percent, gallon }: TankLogOptions,
  notes: string[],
): LevelUnit {
  const titled = gallonOf(channel, gallon) ?? levelUnitOf(channel.unit)
  if (titled === undefined && !/^(?:|obd|ecu|can|(?:pid ?|0x|01 ?)?2f)$/.test(channel.unit)) {
    const why = `the column ${quoted(channel.name)} has the unit ${quoted(channel.unit)}`
    throw badTable(why, 'Export the level in per cent or litres, or choose another column with --column.')
  }
  const stated = titled ?? cells.find((it) => it.unit !== undefined)?.unit
  const other = cells.find((it) => it.unit !== undefined && it.unit !== stated)
  if (other !== undefined)
    throw badTable(`the level is in ${other.unit}, not in ${stated}`, 'Use one unit.', other.line)
  if (stated !== undefined && stated !== '%' && percent === true) {
    const why = `the ${titled === undefined ? 'table' : 'header'} says ${UNIT_NAMES[stated]}, but --percent is given`
    throw badTable(why, 'Leave out --percent, or correct the table.')
  }
  if (stated !== undefined) return stated
  const values = cells.flatMap(({ text }) => possibleNumbers(text).slice(0, 1)).filter((it) => it > 0)
  if (values.length > 0 && values.every((it) => it <= 1)) {
    throw badTable('no level is above 1, so they seem to be fractions of the tank', 'Export them in per cent.')
  }
  if (percent === true || values.length === 0) return '%'
  if (values.some((it) => it >= LEVEL_PPM_MIN)) return 'ppm'
  const isObdStep = (value: number) => value <= 100 && Math.abs(value - Math.round(value * 2.55) / 2.55) < 0.0051
  if (!values.every(isObdStep) || values.every(Number.isInteger)) {
    throw badTable(`the column ${quoted(channel.name)} names no unit, and its levels are too small for ppm`, STATE_UNIT)
  }
  notes.push('the header names no unit; the levels are taken as per cent, because all are steps of 100/255 as in OBD')
  return '%'
}
