import type { ProvenBlockDocument } from '../../../protocol/codec/proven-block.ts'
import type { Digest, Height, TimeMs } from '../../../protocol/types/index.ts'
import type { Cell, ColumnType } from '../tables/cells.ts'
import { type Row, rowsOf } from '../tables/rows.ts'
import { TABLE_NAMES, TABLES, type TableName } from '../tables/schema.ts'

const ESCAPES: Readonly<Record<string, string>> = { '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' }
const PREVIOUS = TABLES.blocks.columns.findIndex(({ name }) => name === 'previous_hash')

function fieldOf(type: ColumnType | undefined, cell: Cell): string {
  if (cell === null) return '\\N'
  if (typeof cell === 'string') return cell.replace(/[\\\n\r\t]/g, (it) => ESCAPES[it] as string)
  return type === 'time' ? new Date(cell as number).toISOString() : String(cell)
}

/** Serializes rows in the text format of PostgreSQL's COPY. */
export function copyText(table: TableName, rows: readonly Row[]): Buffer {
  const { columns } = TABLES[table]
  const lines = rows.map((row) => row.map((cell, i) => fieldOf(columns[i]?.type, cell)).join('\t'))
  return Buffer.from(`${lines.join('\n')}\n`)
}

/** Identifies the last block that a feed has stored, or the last block in a `Run`. */
export interface Position {
  readonly height: Height
  /** `null` before the first block. */
  readonly hash: Digest | null
  readonly timeMs: TimeMs | null
}

/** The rows of consecutive blocks, in the text format of COPY. They are committed together. */
export class Run {
  readonly after: Position
  /** For each table, one chunk per block that has rows in it. Buffers are used to keep the JavaScript heap small. */
  readonly tables = new Map<TableName, { rows: number; readonly chunks: Buffer[] }>()
  last: Position
  bytes = 0

  constructor(after: Position) {
    this.after = after
    this.last = after
  }

  /**
   * Adds the next block.
   * @returns `false` if it does not follow the previous block
   */
  add(block: ProvenBlockDocument): boolean {
    const all = rowsOf(block)
    if (this.last.hash !== null && all.blocks[0]?.[PREVIOUS] !== this.last.hash) return false
    for (const name of TABLE_NAMES) {
      const rows = all[name]
      if (rows.length === 0) continue
      const chunk = copyText(name, rows)
      const table = this.tables.get(name) ?? { rows: 0, chunks: [] }
      this.tables.set(name, table)
      table.rows += rows.length
      table.chunks.push(chunk)
      this.bytes += chunk.length
    }
    this.last = { height: block.height, hash: block.hash, timeMs: Date.parse(block.time) }
    return true
  }
}
