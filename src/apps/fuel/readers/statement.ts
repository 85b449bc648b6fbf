import { resolve } from 'node:path'
import { usage } from '../../../base/errors.ts'
import { badTable, dateOrderOption, inFile, TableFile } from '../../tables/index.ts'
import { isWrapperFile } from '../../unwrap/index.ts'
import type { Columns } from './columns.ts'
import { joinFiles } from './join/join.ts'
import { LeftOut } from './left-out.ts'
import { isLevelLog, type LevelLog, logNameOf, readLevelLog } from './logs/level-log.ts'
import { refuelsOfLogs, vehicleInLog } from './logs/refuels.ts'
import { withAgreedPumps } from './pumps.ts'
import { READING, type Reading } from './reading.ts'
import { type FileRefuels, fileName, type Refuel, type StatementFile } from './refuel.ts'
import { appliesTo, columnsOf, isBill, MEASURE_ROLES, needBill, type Role } from './statement-columns.ts'
import { RowReader } from './statement-rows.ts'

/** Reads the files of one survey: classifies each as a statement, refuelling events or a level log, and joins them. */

/**
 * Maximum size of one statement file.
 * @limit bytes. Beyond the limit: `cli/bad-table`
 */
const STATEMENT_BYTES_MAX = 2 * 1024 * 1024 * 1024

export type StatementOptions = {
  /** Column mappings such as `vehicle=Unit No`. */
  readonly column?: readonly string[] | undefined
  /** Product mappings such as `V-Power=gasoline`. */
  readonly product?: readonly string[] | undefined
  readonly dates?: string | undefined
  /** The sheets to read from each workbook, or the files to read from each ZIP archive. */
  readonly part?: readonly string[] | undefined
  /** Files or parts to treat as telematics exports instead of bills, even if they have volumes and locations. */
  readonly telematics?: readonly string[] | undefined
  /** Whether to join the files even if they disagree about the refuels. */
  readonly forceJoin?: boolean | undefined
}

/** The settings with which a report's files were originally read, for reproducing the report. */
export interface RepeatOptions {
  readonly reading?: Reading
  /** The original names of the level logs (see `logNameOf`), in the order of the paths. */
  readonly logNames?: readonly string[]
}

export interface Statement {
  readonly files: readonly StatementFile[]
  readonly refuels: readonly Refuel[]
}

/** Returns `paths`, plus any files that are given only with `--telematics`. */
export function allPaths(paths: readonly string[], { telematics = [], part = [] }: StatementOptions): string[] {
  const given = new Set(paths.map((it) => resolve(it)))
  return [...paths, ...telematics.filter((it) => !part.includes(it) && !given.has(resolve(it)))]
}

/**
 * Reads the files of one fleet. They may overlap.
 * @throws EtalonError `cli/unreadable`, `cli/bad-table`, `cli/usage`
 */
export async function readStatement(
  given: readonly string[],
  options: StatementOptions & RepeatOptions = {},
): Promise<Statement> {
  const paths = allPaths(given, options)
  const parts = [...new Set(options.part)]
  const partsOf = (path: string): readonly (string | undefined)[] =>
    parts.length > 0 && (isWrapperFile(path) || !paths.some(isWrapperFile)) ? parts : [undefined]
  const tables = paths.flatMap((path, i) =>
    partsOf(path).map((part) => ({ path, part, name: options.logNames?.[i] ?? logNameOf(path) })),
  )
  const reader = new StatementReader(options, tables.length > 1 && options.reading !== 1)
  for (const { path, part, name } of tables) await reader.read(path, part, name).catch(inFile(path))
  return reader.finish()
}

const isMeasured = (columns: Columns<Role>): boolean => MEASURE_ROLES.some((role) => columns.has(role))

/**
 * Returns the `--column` options for reading a file as a telematics export, whose volumes were measured by the vehicle
 * rather than billed.
 */
function asTelematics(columns: Columns<Role>): string[] {
  const isOnlyRise = columns.has('volume') && !columns.has('level-before') && !columns.has('measured')
  return isOnlyRise ? ['volume=', `measured=${columns.indexOf('volume') + 1}`] : ['volume=']
}

class StatementReader {
  readonly #read: (FileRefuels & { readonly columns: Columns<Role> })[] = []
  readonly #logs: LevelLog[] = []
  readonly #options: StatementOptions & RepeatOptions
  readonly #reading: Reading
  readonly #isJoined: boolean
  readonly #unusedColumns: Set<string>
  readonly #rows: RowReader

  /** @param isJoined whether several files are joined, in which case one may lack columns that another provides */
  constructor(options: StatementOptions & RepeatOptions, isJoined: boolean) {
    this.#options = options
    this.#reading = options.reading ?? READING
    this.#isJoined = isJoined
    this.#unusedColumns = new Set(options.column)
    this.#rows = new RowReader(this.#reading, isJoined, options.product ?? [])
  }

  async read(path: string, part: string | undefined, name: string): Promise<void> {
    const { dates, column = [], telematics = [] } = this.#options
    const order = dateOrderOption(dates)
    const table = await TableFile.open(path, { part }, this.#reading === 1 ? undefined : STATEMENT_BYTES_MAX)
    const head = await table.head()
    const named = column.filter((option) => !this.#isJoined || appliesTo(head, option))
    for (const option of named) this.#unusedColumns.delete(option)
    const isTelematics = telematics.some((it) => it === part || resolve(it) === resolve(path))
    const ofEvents = named.filter((it) => !it.startsWith('level='))
    const titled = columnsOf(head, ofEvents, this.#reading)
    const columns = isTelematics ? columnsOf(head, [...ofEvents, ...asTelematics(titled)], this.#reading) : titled
    const hasEvents = isBill(columns) || titled.has('level-after') || titled.has('measured')
    if (this.#reading >= 3 && this.#isJoined && !hasEvents && isLevelLog(head, named)) {
      const log = await readLevelLog(table, { part, name, named, order, earlier: this.#logs })
      // A level column does not prove that this is a log, because a list of refuelling events with a fuel counter or an
      // odometer may have one too.
      if (log.isPeriodic || !isMeasured(columns)) {
        this.#logs.push(log)
        return
      }
    }
    this.#check(columns)
    const file = { path, part, isBill: isBill(columns), columns: columns.used, leftOut: new LeftOut(), notes: [] }
    this.#read.push({ ...(await this.#rows.read(table, columns, file, order)), columns })
  }

  finish(): Statement {
    const [read, logs] = [this.#read, this.#logs]
    const files = [...read, ...logs].map(({ file }) => file)
    if (!this.#isJoined) return { files, refuels: read.flatMap(({ refuels }) => refuels) }
    const [unused] = this.#unusedColumns
    if (unused !== undefined) throw usage(`no file has the column given in --column ${unused}`, 'Check its title.')
    const pool = read.find(({ columns }) => columns.has('member'))
    if (pool !== undefined) {
      const remedy = 'Survey it alone. To combine members, put all their folders into one `etalon fuel pool`.'
      throw badTable(`${fileName(pool.file)} is a club's pool, which cannot be joined with other files`, remedy)
    }
    const all = read.map(({ columns }) => columns)
    if (all.length === 0) throw badTable('the files have tank levels, but no billed volumes', 'Add the card statement.')
    if (!all.some(isBill)) for (const columns of all) needBill(columns)
    if (logs.length === 0 && !all.some(isMeasured)) all[0]?.need(...MEASURE_ROLES)
    const { spellings, vehicleOf } = this.#rows
    const known = new Set(spellings.keys())
    const sampled = refuelsOfLogs(logs, (log, cell) => vehicleOf(vehicleInLog(log, cell, known)))
    const options = { reading: this.#reading, isForced: this.#options.forceJoin === true, spellings }
    return { files, refuels: withAgreedPumps(joinFiles([...read, ...sampled], options)) }
  }

  #check(columns: Columns<Role>): void {
    for (const role of ['vehicle', 'date'] as const) columns.need(role)
    if (!this.#isJoined || !isMeasured(columns)) needBill(columns)
    if (!this.#isJoined) columns.need(...MEASURE_ROLES)
    if (columns.has('level-after')) columns.need('level-before', 'measured')
    if (!isBill(columns) || columns.has('product') || this.#rows.productOf('') !== undefined) return
    if (!this.#isJoined) columns.need('product')
    const remedy =
      'If this is a telematics export, name it with --telematics. Otherwise add --column product=TITLE or --product KIND.'
    throw badTable('no column for product was found', remedy, columns.header.line)
  }
}
