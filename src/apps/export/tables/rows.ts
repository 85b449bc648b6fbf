import { assert } from '../../../base/assert.ts'
import { fromBase64 } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { decodeHeader } from '../../../protocol/codec/block.ts'
import type { ProvenBlockDocument } from '../../../protocol/codec/proven-block.ts'
import type { BlockHeader } from '../../../protocol/types/index.ts'
import { CELL_OF, type Cell, parseJsonCell } from './cells.ts'
import { TABLE_NAMES, TABLES, type Table, type TableName } from './schema.ts'

/** Cells in the order of the columns. */
export type Row = readonly Cell[]

/** The object that column paths are resolved against. `rowsOf` reuses and mutates one instance as it walks a block. */
interface Source {
  readonly hash: string
  readonly header: BlockHeader
  transactionIndex?: number
  transaction?: ProvenBlockDocument['transactions'][number]
  result?: unknown
  eventIndex?: number
  name?: string
  /** The event name without its contract. */
  shortName?: string
  data?: unknown
  itemIndex?: number
  item?: unknown
}

/** Returns a function that tries the paths in order, and returns the first value that is not null or `undefined`. */
function finder(paths: readonly string[]): (source: Source) => unknown {
  const routes = paths.map((path) => path.split('.'))
  return (source) => {
    for (const route of routes) {
      let value: unknown = source
      for (const step of route) value = (value as Readonly<Record<string, unknown>> | null | undefined)?.[step]
      // Ignore functions, because a path step such as `values` can also name a method of an array.
      if (value !== undefined && value !== null && typeof value !== 'function') return value
    }
    return undefined
  }
}

type Projection = (source: Source, rows: Row[]) => void

function projectionOf({ columns, items, only }: Table): Projection {
  const readers = columns.map(({ type, from }) => ({ cellOf: CELL_OF[type], find: finder(from) }))
  const rowOf = (source: Source): Row => readers.map(({ cellOf, find }) => cellOf(find(source)))
  const findItems = items === undefined ? undefined : finder([items])
  const findOnly = finder(only === undefined ? [] : [only[0]])
  return (source, rows) => {
    if (findOnly(source) !== only?.[1]) return
    const list = findItems?.(source)
    if (findItems === undefined) rows.push(rowOf(source))
    else if (Array.isArray(list))
      for (const [itemIndex, item] of list.entries()) rows.push(rowOf({ ...source, itemIndex, item }))
  }
}

const byTable = <T>(make: (name: TableName) => T): Record<TableName, T> =>
  Object.fromEntries(TABLE_NAMES.map((name) => [name, make(name)])) as Record<TableName, T>

const PROJECTIONS = byTable((name) => projectionOf(TABLES[name]))

const TABLES_OF_EVENT = new Map<string, readonly TableName[]>()
for (const name of TABLE_NAMES) {
  for (const event of TABLES[name].events ?? [])
    TABLES_OF_EVENT.set(event, [...(TABLES_OF_EVENT.get(event) ?? []), name])
}

const shortNameOf = (event: string): string => event.slice(event.indexOf('/') + 1)

/**
 * Returns the rows that a single event produces in a table, without needing its block.
 * @param event an object with the fields of `Source` that the table reads
 */
export function rowsOfEvent(table: TableName, event: object): readonly Row[] {
  const rows: Row[] = []
  PROJECTIONS[table](event as Source, rows)
  return rows
}

/** A row of `events` with the `result` of its transaction, in the types that PostgreSQL, Parquet or CSV return. */
export interface StoredEvent {
  readonly height: string | bigint
  readonly block_time: string | Date
  readonly transaction_index: string | bigint
  readonly transaction_id: string
  readonly event_index: string | bigint
  readonly name: string
  readonly data: string | null
  readonly result: string | null
}

/**
 * Returns the rows that `rowsOf` would produce for one table, but from stored events. It does not need their blocks,
 * which may have been pruned.
 */
export function rowsOfStored(table: TableName, events: readonly StoredEvent[]): readonly Row[] {
  const own = events.filter(({ name }) => TABLES[table].events?.includes(name))
  return own.flatMap((it) =>
    rowsOfEvent(table, {
      header: { height: Number(it.height), timeMs: new Date(it.block_time).getTime() },
      transactionIndex: Number(it.transaction_index),
      transaction: { id: it.transaction_id },
      result: parseJsonCell(it.result || 'null'),
      eventIndex: Number(it.event_index),
      name: it.name,
      shortName: shortNameOf(it.name),
      data: parseJsonCell(it.data || 'null'),
    }),
  )
}

/**
 * Returns the rows of a verified block, in primary key order. They depend only on the block's header and receipts, so
 * they are the same whichever replica served it. A value of an unexpected type becomes null.
 */
export function rowsOf(block: ProvenBlockDocument): Readonly<Record<TableName, readonly Row[]>> {
  const sealed = decodeHeader(nativeSuite.sha256, fromBase64(block.proof.header) ?? new Uint8Array())
  assert(sealed !== undefined, 'a verified block has a header')
  const rows = byTable((): Row[] => [])
  const source: Source = { hash: sealed.hash, header: sealed.header }
  PROJECTIONS.blocks(source, rows.blocks)
  for (const [transactionIndex, transaction] of block.transactions.entries()) {
    source.transactionIndex = transactionIndex
    source.transaction = transaction
    source.result = transaction.result
    PROJECTIONS.transactions(source, rows.transactions)
    for (const [eventIndex, { name, data }] of transaction.events.entries()) {
      source.eventIndex = eventIndex
      source.name = name
      source.shortName = shortNameOf(name)
      source.data = data
      PROJECTIONS.events(source, rows.events)
      for (const table of TABLES_OF_EVENT.get(name) ?? []) PROJECTIONS[table](source, rows[table])
    }
  }
  return rows
}
