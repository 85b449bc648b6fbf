import { SQL_TYPES } from './cells.ts'
import type { FileFormat } from './manifest.ts'
import { type Column, TABLE_NAMES, TABLES, type TableName } from './schema.ts'

/**
 * The SQL equivalent of `unmarked` in formats/spreadsheet.ts, for cells that `marked` produced. The patterns differ
 * because DuckDB's regular expressions do not support lookahead.
 */
const UNMARKED = String.raw`CREATE OR REPLACE MACRO unmarked(cell) AS regexp_replace(
  regexp_replace(cell, '^''(''*\d[\d.,:/eE''+-]*)$', '\1'),
  '(^|[,;\t\r\n])''([\p{Zs}\v\f\x{2028}\x{2029}\x{feff}"'']*[=+\-@\x{ff1d}\x{ff0b}\x{ff0d}\x{ff20}])', '\1\2', 'g');`

const CSV_OPTIONS = `header = true, auto_detect = false, delim = ',', quote = '"', escape = '"', allow_quoted_nulls = false`

/** Returns the script that gives DuckDB one view per table, with the same types and values for both formats. */
export function duckdbViews(format: FileFormat): string {
  const start = ['-- In this folder, run: duckdb -init duckdb.sql', "SET TimeZone = 'UTC';"]
  const views = TABLE_NAMES.map((name) => viewOf(name, format))
  return `${[...start, ...(format === 'csv' ? [UNMARKED] : []), ...views].join('\n')}\n`
}

const isText = ({ type }: Column): boolean => type === 'text' || type === 'json'

function viewOf(table: TableName, format: FileFormat): string {
  const { columns } = TABLES[table]
  const selected = columns.map((column) => {
    const name = `"${column.name}"`
    const value = format === 'csv' && isText(column) ? `unmarked(${name})` : name
    return `CAST(${value} AS ${SQL_TYPES[column.type]}) AS ${name}`
  })
  const texts = columns.map(({ name }) => `'${name}': 'text'`).join(', ')
  const files =
    format === 'csv'
      ? `read_csv('${table}/*.csv', ${CSV_OPTIONS}, columns = {${texts}})`
      : `read_parquet('${table}/*.parquet')`
  return `CREATE OR REPLACE VIEW ${table} AS SELECT\n  ${selected.join(',\n  ')}\nFROM ${files};`
}
