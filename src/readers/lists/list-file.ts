import { usage } from '../../base/errors.js'
import { unmarked } from '../../formats/spreadsheet.js'
import { badTable, HEAD_LINES_MAX, type PartOptions, quoted, type Row } from '../table/records.js'
import { type Dropped, plainTitle, titleList, whyNoData, widthOf } from '../table/table.js'
import { TableFile } from '../table/table-file.js'

/** A list of instruments: a table whose columns have the names of the options of the single commands. */

/**
 * Rows of a list of instruments.
 * @limit rows: `cli/bad-table`, before anything is sent
 */
export const LIST_ROWS_MAX = 1_048_576

/** The titles of each field besides its name, as `plainTitle` returns them. */
const TITLES = {
  instrument: ['instrument id', 'meter', 'meter id', 'id'],
  'public-key': ['publickey', 'pubkey', 'key', 'pem'],
  curve: [],
  possession: [],
  record: [],
  format: [],
  type: [],
  operator: [],
  approval: ['type approval'],
  serial: ['serial number', 'serial no', 'seriennummer'],
  seal: ['seals'],
  usage: ['usages'],
  'valid-until': [],
  // Not `number`, which is a running number in many lists.
  'key-number': [],
  reason: [],
  since: [],
  attest: [],
  until: [],
  to: ['new operator'],
  successor: ['new meter'],
  at: ['exchanged at'],
} as const satisfies Record<string, readonly string[]>

export type Field = keyof typeof TITLES

/** The fields that a command reads. */
export interface Fields {
  /** Found by their titles. */
  readonly found: readonly Field[]
  /** Read only if `--column` names them. */
  readonly named?: readonly Field[]
}

export interface ListFile {
  readonly path: string
  readonly separator: string
  readonly titles: readonly string[]
  /** Index of the column of each field that the list has. */
  readonly columns: ReadonlyMap<Field, number>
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
  options: PartOptions = {},
): Promise<ListFile> {
  const given = new Map(mappings.map((mapping) => readMapping(mapping, fields)))
  const file = await TableFile.open(path, options)
  const head: Row[] = []
  for await (const row of file.rows()) if (head.push(row) === HEAD_LINES_MAX) break
  const header = headerOf(head, fields, given)
  const titles = header === undefined ? ['instrument'] : header.cells.slice(0, widthOf(header)).map(unmarked)
  return {
    path,
    separator: file.separator,
    titles,
    columns: columnsOf(titles, fields, given),
    async *rows(onDropped) {
      let count = 0
      for await (const row of file.rows()) {
        if (row.line === header?.line) continue
        const reason = whyNoData(row, header)
        if (reason !== undefined) onDropped?.({ line: row.line, reason })
        else if (++count > LIST_ROWS_MAX)
          throw badTable(`the list has more than ${LIST_ROWS_MAX} rows`, 'Split the file.')
        else yield { line: row.line, cells: row.cells.map(unmarked) }
      }
      if (count === 0) throw badTable('the table has no rows below its header', 'Export the file again.')
    },
  }
}

function readMapping(mapping: string, { found, named = [] }: Fields): readonly [Field, string] {
  const all = [...found, ...named]
  const field = all.find((it) => mapping.startsWith(`${it}=`))
  if (field !== undefined) return [field, mapping.slice(field.length + 1)]
  throw usage(`--column cannot be ${mapping}`, `Write FIELD=TITLE, with one of these fields: ${all.join(', ')}.`)
}

/** Returns the indexes of the cells that are titles of a field. Its own name wins over other titles. */
function matches(cells: readonly string[], field: Field, title: string | undefined): readonly number[] {
  const plain = cells.map((cell) => plainTitle(cell.replace(/^#|[:*]$/g, '')))
  const among = (names: readonly string[]) => plain.flatMap((it, i) => (names.includes(it) ? [i] : []))
  if (title !== undefined) return among([plainTitle(title.replace(/^#|[:*]$/g, ''))])
  const own = among([plainTitle(field)])
  return own.length > 0 ? own : among(TITLES[field])
}

/** Returns the first row with the most titles of fields, or nothing for a bare column of ids. */
function headerOf(head: readonly Row[], { found }: Fields, given: ReadonlyMap<Field, string>): Row | undefined {
  const [first] = head
  if (first === undefined) throw badTable('the file is empty', 'Use a table with a header and rows.')
  const has = (row: Row, field: Field) => matches(row.cells, field, given.get(field)).length > 0
  const scoreOf = (row: Row) => found.filter((field) => has(row, field)).length
  const [header] = head.filter((row) => has(row, 'instrument')).sort((a, b) => scoreOf(b) - scoreOf(a))
  if (header !== undefined) return header
  const widest = head.reduce((best, row) => (widthOf(row) > widthOf(best) ? row : best), first)
  if (widthOf(widest) === 1 && given.size === 0) return undefined
  throw badTable(
    `no column has the title ${quoted(given.get('instrument') ?? 'instrument')}; found ${titleList(widest.cells)}`,
    'Give every column a title. Name the column of the ids with --column instrument=TITLE.',
    widest.line,
  )
}

function columnsOf(titles: readonly string[], fields: Fields, given: ReadonlyMap<Field, string>): Map<Field, number> {
  const columns = new Map<Field, number>()
  for (const field of new Set([...fields.found, ...given.keys()])) {
    const title = given.get(field)
    const [index, ...others] = title === '' ? [] : matches(titles, field, title)
    if (index !== undefined && others.length > 0) {
      const all = titleList([index, ...others].map((i) => titles[i] ?? ''))
      throw badTable(`several columns can be the ${field}: ${all}`, `Rename one, or use --column ${field}=TITLE.`)
    }
    if (index !== undefined) columns.set(field, index)
    else if (title) throw usage(`the table has no column ${title}`, `Use one of: ${titleList(titles)}.`)
  }
  return columns
}
