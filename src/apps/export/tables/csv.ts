import { parse } from 'csv-parse/sync'
import { marked, unmarked } from '../../../metrology/formats/spreadsheet.js'
import type { Cell, ColumnType } from './cells.js'
import type { Row } from './rows.js'
import type { Table } from './schema.js'

/** Without it, spreadsheets guess another encoding than UTF-8. */
const BYTE_ORDER_MARK = '\ufeff'

/** Returns a file of RFC 4180. Null is an empty field, and an empty text is `""`. */
export function csvFile({ columns }: Table, rows: readonly Row[]): Uint8Array {
  const header = columns.map(({ name }) => name).join(',')
  const lines = rows.map((row) => columns.map(({ type }, index) => fieldOf(type, row[index] ?? null)).join(','))
  return Buffer.from(`${BYTE_ORDER_MARK}${[header, ...lines].join('\r\n')}\r\n`)
}

/** Returns the rows of such a file by the names of their columns. Null becomes an empty text. */
export function readCsv(file: Uint8Array): readonly object[] {
  const records = parse<Record<string, string>>(file, { bom: true, columns: true })
  return records.map((it) => Object.fromEntries(Object.entries(it).map(([name, cell]) => [name, unmarked(cell)])))
}

function fieldOf(type: ColumnType, cell: Cell): string {
  if (cell === null) return ''
  if (type === 'time') return new Date(Number(cell)).toISOString()
  return type === 'text' || type === 'json' ? `"${marked(String(cell)).replaceAll('"', '""')}"` : String(cell)
}
