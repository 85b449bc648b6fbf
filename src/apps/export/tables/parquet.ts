import { parquetReadObjects } from 'hyparquet'
import { type ParquetWriteOptions, parquetWriteBuffer } from 'hyparquet-writer'
import { type Cell, type ColumnType, DECIMAL } from './cells.ts'
import type { Row } from './rows.ts'
import type { Table } from './schema.ts'

type Element = NonNullable<ParquetWriteOptions['schema']>[number]

const STRING = { type: 'BYTE_ARRAY', converted_type: 'UTF8' } as const

const TYPES: Readonly<Record<ColumnType, Omit<Element, 'name'>>> = {
  text: STRING,
  json: STRING,
  integer: { type: 'INT64' },
  boolean: { type: 'BOOLEAN' },
  decimal: { type: 'FIXED_LEN_BYTE_ARRAY', type_length: 16, converted_type: 'DECIMAL', ...DECIMAL },
  time: {
    type: 'INT64',
    converted_type: 'TIMESTAMP_MILLIS',
    logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: true, unit: 'MILLIS' },
  },
}

/** Returns a Parquet file with one row group. */
export function parquetFile({ columns }: Table, rows: readonly Row[]): Uint8Array {
  const schema: Element[] = [
    { name: 'root', num_children: columns.length },
    ...columns.map(({ name, type }): Element => ({ name, repetition_type: 'OPTIONAL', ...TYPES[type] })),
  ]
  const columnData = columns.map(({ name, type }, index) => ({
    name,
    data: rows.map((row) => storedAs(type, row[index] ?? null)),
  }))
  return new Uint8Array(parquetWriteBuffer({ schema, columnData, rowGroupSize: Math.max(1, rows.length) }))
}

/** Parses a file from `parquetFile` into objects keyed by column name. */
export const readParquet = (file: Uint8Array): Promise<readonly object[]> =>
  parquetReadObjects({ file: new Uint8Array(file).buffer })

function storedAs(type: ColumnType, cell: Cell): Cell | bigint {
  if (cell === null) return null
  if (type === 'integer' || type === 'time') return BigInt(cell)
  if (type !== 'decimal') return cell
  // Pass the unscaled value as a bigint, because the writer would round a `number`.
  const [whole, fraction = ''] = String(cell).split('.')
  return BigInt(`${whole}${fraction.padEnd(DECIMAL.scale, '0')}`)
}
