import { usage } from '../../../../base/errors.ts'
import { unmarked } from '../../../../metrology/formats/spreadsheet.ts'
import {
  badTable,
  countsRows,
  type Dropped,
  isBareIdTitle,
  isRowNumberTitle,
  numbersRows,
  type PartOptions,
  plainTitle,
  quoted,
  type Row,
  TableFile,
  titleList,
  whyNoData,
  widthOf,
} from '../../../tables/index.ts'
import { hasAllDigits, INVISIBLE, isErrorCell } from './damage.ts'
import { DateEvidence, type DateNotation, statedNotation } from './date-notation.ts'
import { type Field, fitsTitle, OTHER_TITLES, TIME_FIELDS, TITLES } from './fields.ts'
import { type Origin, originOf } from './own-lists.ts'

/** Reads a list of instruments: a table whose columns are named after the options of the single-instrument commands. */

/**
 * Maximum number of rows in an instrument list.
 * @limit rows. Beyond the limit: `cli/bad-table`, before anything is sent
 */
export const LIST_ROWS_MAX = 1_048_576
/**
 * Maximum number of state keys that the dry run of a list keeps in memory.
 * @bound keys. Beyond the limit: The older half is dropped, with any changes that earlier rows made to them.
 */
export const DRY_RUN_KEYS_MAX = 65_536

/** Default values for empty cells, taken from the command's options. Times are in ISO 8601. */
export type Defaults = Readonly<Partial<Record<Field, string | undefined>>>

/** The fields that a command reads. */
export interface Fields {
  /** Fields that are detected by their column titles. */
  readonly found: readonly Field[]
  /** Fields that are read only if `--column` maps them or a `lastResort` pattern matches. */
  readonly named?: readonly Field[]
  /** The header row must contain at least one of these fields. Defaults to `instrument`. */
  readonly keys?: readonly Field[]
  /** Title patterns, as for `fitsTitle`, for fields that still have no column. The first match wins. */
  readonly lastResort?: Readonly<Partial<Record<Field, RegExp>>>
  /** Patterns for `fitsTitle` that replace a field's usual titles, best first. */
  readonly titles?: Readonly<Partial<Record<Field, readonly RegExp[]>>>
}

export interface ListFile {
  readonly path: string
  readonly separator: string
  readonly titles: readonly string[]
  /** Index of the column of each field that the list has. */
  readonly columns: ReadonlyMap<Field, number>
  /** The titles that `--column` gives, which are empty for fields that it ignores. */
  readonly mapped: ReadonlyMap<Field, string>
  /** The fields whose long numbers have not been rounded by a spreadsheet, judging by the first rows. */
  readonly keepsDigits: ReadonlySet<Field>
  /** Whether etalon itself saved the list, judging by the first rows. */
  readonly origin: Origin
  /** The indexes of the columns that only number the rows. */
  readonly numbering: readonly number[]
  /** How each column of dates writes them. */
  readonly dates: ReadonlyMap<Field, DateNotation>
  /** Yields the rows below the header. @throws EtalonError `cli/unreadable`, `cli/bad-table` */
  rows(onDropped?: (dropped: Dropped) => void): AsyncGenerator<Row>
}

/**
 * Opens a list, and finds its header and its columns.
 * @param mappings values of `--column`
 * @throws EtalonError `cli/usage`, `cli/unreadable`, `cli/bad-table`
 */
export async function openList(
  path: string,
  fields: Fields,
  mappings: readonly string[] = [],
  options: PartOptions & { readonly dates?: string | undefined } = {},
): Promise<ListFile> {
  const given = new Map(mappings.map((mapping) => readMapping(mapping, fields)))
  const file = await TableFile.open(path, options)
  const head = await file.head()
  const header = headerOf(head, fields, given)
  const titles = header === undefined ? ['instrument'] : header.cells.slice(0, widthOf(header)).map(unmarked)
  // A column of row numbers is hidden, so that another one can be the id.
  const body = head.filter((row) => header !== undefined && row.line > header.line && !whyNoData(row, header))
  const isCounting = (title: string, i: number): boolean =>
    !given.has('instrument') && isBareIdTitle(title) && countsRows(body.map(({ cells }) => cells[i] ?? ''))
  const counting = titles.find(isCounting)
  const cells = body.map((row) => row.cells.map(unmarked))
  const origin = originOf(titles, cells)
  const named = [...given].flatMap(([field, title]) => (title === '' ? [] : matches(titles, field, title)))
  const isHidden = (title: string, i: number): boolean =>
    !named.includes(i) && (isCounting(title, i) || origin.past.includes(i))
  const columns = columnsOf(
    titles.map((it, i) => (isHidden(it, i) ? '' : it)),
    fields,
    given,
  )
  const isNumbering = (title: string, i: number): boolean =>
    ![...columns.values()].includes(i) &&
    numbersRows(
      title,
      cells.map((it) => it[i] ?? ''),
    )
  if (counting !== undefined && !(fields.keys ?? ['instrument']).some((it) => columns.has(it))) {
    const remedy = `Name the column of the ids with --column instrument=TITLE, even if it is this one. Found ${titleList(titles)}.`
    throw badTable(`the column ${quoted(counting)} counts the rows, so it is not taken as the id`, remedy, header?.line)
  }
  const exact = [...columns].filter(([, i]) => head.some(({ cells }) => hasAllDigits(unmarked(cells[i] ?? ''))))
  const list: Omit<ListFile, 'dates'> = {
    path,
    separator: file.separator,
    titles,
    columns,
    mapped: given,
    origin,
    numbering: titles.flatMap((it, i) => (isNumbering(it, i) ? i : [])),
    keepsDigits: new Set(exact.map(([field]) => field)),
    async *rows(onDropped) {
      let count = 0
      for await (const row of file.rows()) {
        if (row.line === header?.line) continue
        const reason = whyNoRow(row, header, columns, fields)
        if (reason !== undefined) {
          onDropped?.({ line: row.line, reason })
          continue
        }
        count += 1
        if (count > LIST_ROWS_MAX) throw badTable(`the list has more than ${LIST_ROWS_MAX} rows`, 'Split the file.')
        yield { line: row.line, cells: row.cells.map(unmarked) }
      }
      if (count === 0) throw badTable('the table has no rows below its header', 'Export the file again.')
    },
  }
  return { ...list, dates: await notationsOf(list, statedNotation(options.dates)) }
}

/** Reads the whole list if it has columns of dates, because any row may be the one that shows their order. */
async function notationsOf(list: Omit<ListFile, 'dates'>, stated: DateNotation): Promise<ListFile['dates']> {
  const columns = TIME_FIELDS.flatMap((field) => {
    const column = list.columns.get(field)
    return column === undefined ? [] : [[field, new DateEvidence(column, stated)] as const]
  })
  for await (const row of columns.length > 0 ? list.rows() : []) for (const [, evidence] of columns) evidence.add(row)
  return new Map(columns.map(([field, { notation }]) => [field, notation]))
}

/**
 * Returns why a line is not a data row, or `undefined` if it is one. Unlike `whyNoData`, it keeps a row that starts
 * with an error such as `#YOK`, which looks like a comment. It also keeps the row of a meter whose operator is called
 * `total`, which looks like a summary row.
 */
function whyNoRow(row: Row, header: Row | undefined, columns: ListFile['columns'], fields: Fields): string | undefined {
  const reason = whyNoData(row, header)
  const isDamaged =
    isErrorCell(row.cells[0] ?? '') && (widthOf(row) > 1 || header === undefined || widthOf(header) === 1)
  // A register may begin with any name, such as that of a station, and a skipped row would look missing.
  const isRegisterRow = fields.titles !== undefined && row.cells.filter((it) => it !== '').length > 2
  const mayBeName = isRegisterRow || columns.get('operator') === 0 || columns.get('to') === 0
  const hasId = mayBeName && row.cells[columns.get('instrument') ?? 0] !== ''
  const hasKey = /\S{32}/.test(row.cells[columns.get('public-key') ?? -1] ?? '')
  return (reason === 'comment' && isDamaged) || (reason === 'summary' && (hasId || hasKey)) ? undefined : reason
}

/** The fields that say when an event takes effect. A wrong value can invalidate years of readings for good. */
const EFFECTIVE_TIMES: readonly Field[] = ['since', 'at']

/**
 * An effective time comes from either its option or a column that `--column` maps. A column that merely has its title
 * may mean something else, so it is neither used nor silently replaced by the block time.
 */
function requireOneSource({ path, titles, mapped }: ListFile, field: Field, option: string | undefined): void {
  if (option !== undefined && mapped.get(field))
    throw usage(`--${field} cannot be used with --column ${field}=${mapped.get(field)}`, 'Use one of them.')
  const title = titles[matches(titles, field, undefined)[0] ?? -1]
  if (option !== undefined || mapped.has(field) || title === undefined) return
  throw usage(
    `${path} has the column ${quoted(title)}, but the time of effect is read from a column only if you ask`,
    `Use it with --column ${quoted(`${field}=${title}`)}, give all rows one time with --${field}, or ignore it with --column ${field}=.`,
  )
}

/** @throws EtalonError `cli/usage` if a needed field has neither a column nor an option, or a time's source is unclear */
export function requireFields(
  list: ListFile,
  { needs, fields }: { readonly needs: readonly Field[]; readonly fields: Fields },
  defaults: Defaults,
): void {
  const { path, columns, titles } = list
  for (const it of EFFECTIVE_TIMES) if (fields.named?.includes(it)) requireOneSource(list, it, defaults[it])
  const field = needs.find((it) => !columns.has(it) && defaults[it] === undefined)
  if (field === undefined) return
  const option = field in defaults ? `, or give all rows one value with --${field}` : ''
  const remedy = `Name its column with --column ${field}=TITLE${option}.`
  if (fields.named?.includes(field))
    throw usage(`${field} is your own declaration, so it is read from a column only if you ask`, remedy)
  throw usage(`${path} has no column ${field}, only ${titleList(titles)}`, remedy)
}

function readMapping(mapping: string, { found, named = [] }: Fields): readonly [Field, string] {
  const all = [...found, ...named]
  const field = all.find((it) => mapping.startsWith(`${it}=`))
  if (field !== undefined) return [field, mapping.slice(field.length + 1)]
  throw usage(`invalid --column "${mapping}"`, `Write FIELD=TITLE, with one of these fields: ${all.join(', ')}.`)
}

/** Returns the indexes of the cells that match a field's titles. The field's own name wins over alternative titles. */
function matches(
  cells: readonly string[],
  field: Field,
  title: string | undefined,
  titles?: Fields['titles'],
): readonly number[] {
  const plain = cells.map((cell) =>
    plainTitle(
      cell
        .replace(/\s/g, ' ')
        .replace(INVISIBLE, '')
        .replace(/^#|[:*]$/g, ''),
    ),
  )
  const among = (names: readonly string[]) => plain.flatMap((it, i) => (names.includes(it) ? [i] : []))
  if (title !== undefined) return among([plainTitle(title.replace(/^#|[:*]$/g, ''))])
  for (const [i, cell] of cells.entries()) if (isRowNumberTitle(cell)) plain[i] = ''
  const own = titles?.[field]?.map((form) => among(plain.filter((it) => fitsTitle(form, it))))
  if (own !== undefined) return own.find((it) => it.length > 0) ?? []
  const other = OTHER_TITLES[field]
  const others = plain.filter((it) => other !== undefined && fitsTitle(other, it))
  return [[plainTitle(field)], TITLES[field], others].map(among).find((it) => it.length > 0) ?? []
}

/** Returns the row with the most field titles (the first in a tie), or `undefined` for a headerless column of ids. */
function headerOf(head: readonly Row[], fields: Fields, given: ReadonlyMap<Field, string>): Row | undefined {
  const { found, keys = ['instrument'] } = fields
  const [first] = head
  if (first === undefined) throw badTable('the file is empty', 'Use a table with a header and rows.')
  const has = (row: Row, field: Field) => matches(row.cells, field, given.get(field), fields.titles).length > 0
  const scoreOf = (row: Row) => found.filter((field) => has(row, field)).length
  const [header] = head.filter((row) => keys.some((key) => has(row, key))).sort((a, b) => scoreOf(b) - scoreOf(a))
  if (header !== undefined) return header
  const widest = head.reduce((best, row) => (widthOf(row) > widthOf(best) ? row : best), first)
  if (widthOf(widest) === 1 && given.size === 0) return undefined
  const [key = 'instrument'] = keys
  throw badTable(
    `no column has the title ${quoted(given.get(key) ?? key)}; found ${titleList(widest.cells)}`,
    `Give every column a title. Name the id column with --column ${key}=TITLE.`,
    widest.line,
  )
}

/** Returns the index of each field's column. @throws EtalonError `cli/usage`, `cli/bad-table` */
export function columnsOf(
  titles: readonly string[],
  fields: Fields,
  given: ReadonlyMap<Field, string>,
): Map<Field, number> {
  const columns = new Map<Field, number>()
  for (const field of new Set([...fields.found, ...given.keys()])) {
    const title = given.get(field)
    const [index, ...others] = title === '' ? [] : matches(titles, field, title, fields.titles)
    if (index !== undefined && others.length > 0) {
      const all = titleList([index, ...others].map((i) => titles[i] ?? ''))
      throw badTable(`several columns could be the ${field}: ${all}`, `Rename one, or use --column ${field}=TITLE.`)
    }
    if (index !== undefined) columns.set(field, index)
    else if (title) throw usage(`the table has no column ${title}`, `Use one of: ${titleList(titles)}.`)
  }
  for (const [field, form] of Object.entries(fields.lastResort ?? {}) as [Field, RegExp][]) {
    const index = titles.findIndex((title) => fitsTitle(form, plainTitle(title)))
    if (index >= 0 && !columns.has(field) && !given.has(field)) columns.set(field, index)
  }
  return columns
}
