import { parse } from 'csv-parse/sync'
import { marked, unmarked } from '../../../metrology/formats/spreadsheet.ts'
import type { Cell, ColumnType } from './cells.ts'
import type { Row } from './rows.ts'
import type { Table } from './schema.ts'

/** Starts each CSV file, because spreadsheet programs do not detect UTF-8 without a byte order mark. */
const BYTE_ORDER_MARK = '\ufeff'

/** Serializes rows as RFC 4180 CSV. Null becomes an empty field, and an empty string becomes `""`. */
export function csvFile({ columns }: Table, rows: readonly Row[]): Uint8Array {
  const header = columns.map(({ name }) => name).join(',')
  const lines = rows.map((row) => columns.map(({ type }, index) => fieldOf(type, row[index] ?? null)).join(','))
  return Buffer.from(`${BYTE_ORDER_MARK}${[header, ...lines].join('\r\n')}\r\n`)
}

/** Parses a file from `csvFile` into objects keyed by column name. Null is read as an empty string. */
export function readCsv(file: Uint8Array): readonly object[] {
  const records = parse<Record<string, string>>(file, { bom: true, columns: true })
  return records.map((it) => Object.fromEntries(Object.entries(it).map(([name, cell]) => [name, unmarked(cell)])))
}

function fieldOf(type: ColumnType, cell: Cell): string {
  if (cell === null) return ''
  if (type === 'time') return new Date(Number(cell)).toISOString()
  return type === 'text' || type === 'json' ? `"${marked(String(cell)).replaceAll('"', '""')}"` : String(cell)
}
