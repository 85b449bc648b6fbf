import type { ColumnType } from './cells.js'

/** The parts from which schema.ts builds its tables. */

export interface Column {
  readonly name: string
  readonly type: ColumnType
  /** Paths in the `Source` of rows.ts, such as `data.instrument`. The first one that has a value counts. */
  readonly from: readonly string[]
  /** Markdown for the reference. */
  readonly about: string
}

export interface Table {
  /** Markdown for the reference. */
  readonly about: string
  readonly columns: readonly Column[]
  /** The primary key. Its columns are never null. */
  readonly key: readonly string[]
  /** The names of the events that give rows. Absent in the tables of all blocks, transactions and events. */
  readonly events?: readonly string[]
  /** The schema version that added it, if not the first. Its paths may name only what `StoredEvent` of rows.ts has. */
  readonly added?: number
  /** The path of a list. If present, each of its items gives a row. */
  readonly items?: string
  /** If present, only events with this value at this path give rows. */
  readonly only?: readonly [path: string, value: number | string]
}

const columnOf =
  (type: ColumnType) =>
  (name: string, from: string | readonly string[], about: string): Column => ({
    name,
    type,
    from: [from].flat(),
    about,
  })

export const text = columnOf('text')
export const integer = columnOf('integer')
export const boolean = columnOf('boolean')
export const time = columnOf('time')
export const json = columnOf('json')

/** Returns the columns of a measured number: one to compute with, and one that keeps its resolution. */
export const decimal = (name: string, from: string | readonly string[], about: string): readonly Column[] => [
  columnOf('decimal')(name, from, about),
  text(`${name}_text`, from, 'the same number, as written'),
]

export const OF_BLOCK = [
  integer('height', 'header.height', 'block height'),
  time('block_time', 'header.timeMs', 'block time'),
]

export const OF_TRANSACTION = [
  ...OF_BLOCK,
  integer('transaction_index', 'transactionIndex', 'zero-based position of the transaction in its block'),
  text('transaction_id', 'transaction.id', 'transaction id'),
]

export const OF_EVENT = [
  ...OF_TRANSACTION,
  integer('event_index', 'eventIndex', 'zero-based position of the event in its transaction'),
]

export const EVENT_KEY = ['height', 'transaction_index', 'event_index']

type EventTable = Omit<Table, 'key'> & { readonly events: readonly string[] }

/** Adds the columns that lead from a row to its event. */
export function eventTable(table: EventTable): Table {
  if (table.items === undefined) return { ...table, columns: [...OF_EVENT, ...table.columns], key: EVENT_KEY }
  const item = integer('item_index', 'itemIndex', 'zero-based position in the list')
  return { ...table, columns: [...OF_EVENT, item, ...table.columns], key: [...EVENT_KEY, item.name] }
}
