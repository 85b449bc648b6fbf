import { basename, dirname, resolve } from 'node:path'
import { median } from '../../../../base/median.ts'
import { HOUR_MS } from '../../../../base/units.ts'
import type { DateOrder, TableFile } from '../../../tables/index.ts'
import { badTable, isBlank, plainTitle, type Row, whyNoData, widthOf } from '../../../tables/index.ts'
import { isLevelTitle, type Quantity, unitIn } from '../../tank/channels.ts'
import { ODOMETER } from '../../tank/distance.ts'
import type { MergedLog, Timed } from '../../tank/merged-log.ts'
import { ignitionIn, isIgnition, isSpeed } from '../../tank/motion.ts'
import { Columns } from '../columns.ts'
import { LeftOut } from '../left-out.ts'
import type { MonthNames } from '../month-names.ts'
import type { StatementFile } from '../refuel.ts'
import { FORMS, TITLES as STATEMENT_TITLES } from '../statement-columns.ts'
import { cachedByText, numbersOf } from '../values.ts'
import { LogClock } from './log-clock.ts'

/** Reads one file of periodic samples from a telematics service or an OBD app. The file may cover several vehicles. */

/**
 * Maximum number of level, odometer, speed and ignition readings in all logs of a survey, or of one club member.
 * @limit readings. Beyond the limit: `cli/bad-table`
 */
const LOG_READINGS_MAX = 20_000_000
/**
 * A log counts as periodic if the median interval between its samples is at most this long, since a list of refuels
 * would rarely have rows this close together.
 */
const PERIODIC_STEP_MS_MAX = 2 * HOUR_MS

/**
 * The column titles for each role. The device's time is preferred to the server's, because a server timestamps buffered
 * samples only when they arrive.
 */
const TITLES = {
  vehicle: `vehicle name, device name, vehicle, device, ${STATEMENT_TITLES.vehicle}`,
  date: `device time, fix time, date time, date, timestamp, ${STATEMENT_TITLES.date}, gps time, seconds`,
  time: STATEMENT_TITLES.time,
  quantity: 'diagnostic name, diagnostic, pid, parameter, sensor, signal, diagnostic id',
  value: 'value, wert, valor, data',
  unit: 'units, unit, unit of measure',
  attributes: 'attributes',
  address: 'address',
} as const
type Role = keyof typeof TITLES

export type Kind = keyof MergedLog<Timed>

/** The readings of one quantity of one vehicle. */
export interface LogChannel extends Quantity {
  readonly kind: Kind
  /** The vehicle's name in the file, or an empty string. */
  readonly vehicle: string
  readonly lines: Uint32Array
  readonly timesMs: Float64Array
  readonly values: Float64Array
}

export interface LevelLog {
  readonly file: StatementFile
  readonly name: string
  readonly channels: readonly LogChannel[]
  /** Whether this is a Traccar export. These state no units, but use metres for distances and knots for speeds. */
  readonly isTraccar: boolean
  /** Median time between two level readings, or between other readings if the log has no level. */
  readonly stepMs: number
  readonly isPeriodic: boolean
}

interface LogOptions {
  readonly name: string
  readonly part?: string | undefined
  /** The `--column` options, such as `level=Tank 1`. */
  readonly named?: readonly string[]
  readonly order?: DateOrder | undefined
  /** The date order to assume if the dates fit both day-first and month-first order. */
  readonly usualOrder?: DateOrder | undefined
  readonly months?: MonthNames
  /** The logs that were already read. Their readings count towards `LOG_READINGS_MAX`. */
  readonly earlier: readonly LevelLog[]
}

/**
 * Returns `FOLDER/FILE` for a path. The folder and file names may be the only indication of a log's vehicle or date.
 */
export const logNameOf = (path: string): string => `${basename(dirname(resolve(path)))}/${basename(path)}`

const columnsOf = (head: readonly Row[], named: readonly string[]): Columns<Role> =>
  new Columns<Role>(
    head,
    TITLES,
    named.filter((it) => /^(?:vehicle|date|time)=/.test(it)),
    FORMS,
  )

const hasRowPerQuantity = (columns: Columns<Role>): boolean => columns.has('quantity') && columns.has('value')

const levelOption = (named: readonly string[]): string | undefined =>
  named.findLast((it) => it.startsWith('level='))?.slice('level='.length)

/** Returns whether a table has the layout of a log, even if the level was not recorded. */
export function isLevelLog(head: readonly Row[], named: readonly string[] = []): boolean {
  const columns = columnsOf(head, named)
  if (hasRowPerQuantity(columns) || columns.has('attributes') || levelOption(named)) return true
  const hasNumbers = (i: number): boolean => head.some(({ cells }) => /^\d/.test(cells[i] ?? ''))
  // A level column must contain numbers, because in a list of refuels, a column titled "Fuel" holds the product name.
  return columns.header.cells.some(
    (title, i) => /^device ?time$/i.test(title) || (isLevelTitle(title) && hasNumbers(i)),
  )
}

function kindOf(quantity: Quantity, level: string | undefined): Kind | undefined {
  const title = plainTitle(quantity.name)
  // Ignore values that apps only estimate: a level derived from the volumes that the driver typed, or a distance
  // derived from recorded trips.
  const isEstimate = /calculated|profile|trip|adjustment/.test(title)
  if (level === undefined ? isLevelTitle(quantity.name) && !isEstimate : title === plainTitle(level)) return 'level'
  if (!isEstimate && (ODOMETER.test(title) || quantity.name === 'totalDistance')) return 'odometer'
  if (isSpeed(quantity)) return 'speed'
  return isIgnition(quantity) ? 'ignition' : undefined
}

/**
 * Yields each quantity in a row with its value, which may be blank. The key is the quantity's name, followed by a
 * newline and the unit if the table has one row per quantity.
 */
function* quantitiesIn(row: Row, columns: Columns<Role>): Generator<[key: string, text: string]> {
  if (hasRowPerQuantity(columns)) {
    yield [`${columns.cell(row, 'quantity')}\n${columns.cell(row, 'unit')}`, columns.cell(row, 'value')]
    return
  }
  for (const [i, title] of columns.header.cells.entries()) yield [title, row.cells[i] ?? '']
  for (const [, name = '', text = ''] of columns.cell(row, 'attributes').matchAll(/\b(\w{1,40})"?[=:] ?([\w.]+)/g)) {
    yield [name, text]
  }
}

/** Realigns a row with the header by dropping surplus address cells. Traccar does not quote commas in an address. */
function withWholeAddress(row: Row, columns: Columns<Role>): Row {
  const extra = row.cells.length - columns.header.cells.length
  return extra > 0 && columns.has('address')
    ? { ...row, cells: row.cells.toSpliced(columns.indexOf('address'), extra) }
    : row
}

function whySkipped(row: Row, { header }: Columns<Role>): string | undefined {
  const reason = whyNoData(row, header)
  if (reason === undefined && row.cells[0] !== '' && row.cells[0] === header.cells[0]) {
    throw badTable('the columns change in the middle of the log', 'Split the file at this line.', row.line)
  }
  if (reason !== undefined) return reason
  return widthOf(row) > header.cells.length ? 'more cells than the header' : undefined
}

type Collected = Omit<LogChannel, 'lines' | 'timesMs' | 'values'> & {
  readonly rows: number[]
  readonly texts: string[]
}

/** @throws EtalonError `cli/unreadable`, `cli/bad-table`, `cli/usage` */
export async function readLevelLog(table: TableFile, options: LogOptions): Promise<LevelLog> {
  const { name, part, named = [], order, usualOrder, earlier } = options
  const columns = columnsOf(await table.head(), named)
  const isTraccar = columns.has('attributes') || columns.header.cells.some((it) => /^fix[ _]?time$/i.test(it))
  const option = levelOption(named)
  const level = columns.header.cells[Number(option) - 1] ?? option
  const collected: Collected[] = []
  const channelsOf = cachedByText((key) => {
    const [title = '', unit = ''] = key.split('\n')
    const quantity = { name: title, unit: unit.toLowerCase() || unitIn(title) }
    const kind = kindOf(quantity, level)
    if (kind === undefined) return undefined
    return cachedByText((vehicle) => {
      const channel: Collected = { ...quantity, kind, vehicle, rows: [], texts: [] }
      collected.push(channel)
      return channel
    })
  })
  const [clock, leftOut] = [new LogClock(name, options.months), new LeftOut()]
  const lines: number[] = []
  let readings = earlier.flatMap(({ channels }) => channels).reduce((sum, it) => sum + it.lines.length, 0)
  for await (const given of table.rows()) {
    if (given.line <= columns.header.line) continue
    const row = isTraccar ? withWholeAddress(given, columns) : given
    const reason = whySkipped(row, columns)
    if (reason !== undefined) leftOut.add(row.line, reason)
    const [vehicle, before] = [columns.cell(row, 'vehicle'), readings]
    for (const [key, text] of reason === undefined ? quantitiesIn(row, columns) : []) {
      const channelOf = channelsOf(key)
      if (channelOf === undefined || isBlank(text)) continue
      channelOf(vehicle).rows.push(lines.length)
      channelOf(vehicle).texts.push(text)
      readings += 1
    }
    if (readings === before) continue
    if (readings > LOG_READINGS_MAX) {
      throw badTable(`the logs have more than ${LOG_READINGS_MAX} readings`, 'Survey fewer months at once.')
    }
    lines.push(row.line)
    clock.add(columns.cell(row, columns.has('date') ? 'date' : 'time'), columns.cell(row, 'time'))
  }
  const timesMs = clock.read(order, usualOrder)
  const channels = collected.map((it) => channelOf(it, lines, timesMs))
  const levels = channels.filter(({ kind }) => kind === 'level')
  const used = { ...columns.used, level: [...new Set(levels.map((it) => it.name))].join(' or ') }
  const file: StatementFile = { path: table.path, part, isBill: false, isLog: true, columns: used, leftOut, notes: [] }
  const stepMs = usualStepMs(levels.length > 0 ? levels : channels)
  return { file, name, channels, isTraccar, stepMs, isPeriodic: stepMs <= PERIODIC_STEP_MS_MAX }
}

function channelOf(
  { rows, texts, ...channel }: Collected,
  lines: readonly number[],
  timesMs: Float64Array,
): LogChannel {
  return {
    ...channel,
    lines: Uint32Array.from(rows, (row) => lines[row] ?? 0),
    timesMs: Float64Array.from(rows, (row) => timesMs[row] ?? Number.NaN),
    values:
      channel.kind === 'ignition'
        ? Float64Array.from(texts, (it) => ignitionIn(it) ?? Number.NaN)
        : numbersOf(texts, 'decimal'),
  }
}

function usualStepMs(channels: readonly LogChannel[]): number {
  const steps = channels.flatMap(({ timesMs }) => {
    const sorted = timesMs.toSorted()
    return Array.from(sorted, (it, i) => it - (sorted[i - 1] ?? it)).filter((it) => it > 0)
  })
  return steps.length === 0 ? Number.POSITIVE_INFINITY : median(steps)
}
