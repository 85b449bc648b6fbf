import type { ColumnType } from './cells.ts'

/** Column types and common columns, from which the files in groups/ define the tables. */

export interface Column {
  readonly name: string
  readonly type: ColumnType
  /**
   * Where the column's value comes from: paths into the `Source` object of rows.ts, such as `data.instrument`. The
   * first one that has a value is used.
   */
  readonly from: readonly string[]
  /** The column's description in the reference documentation, in Markdown. */
  readonly about: string
  /**
   * The schema version that added the column to an existing table. Such columns come last, as they do after
   * `ALTER TABLE`. The table is then rebuilt from stored rows, with the same limit on its paths as for `Table.added`.
   */
  readonly added?: number
}

export interface Table {
  /** The table's description in the reference documentation, in Markdown. */
  readonly about: string
  readonly columns: readonly Column[]
  /** The primary key. Its columns are never null. */
  readonly key: readonly string[]
  /** The events that produce rows. The tables `blocks`, `transactions` and `events` omit this. */
  readonly events?: readonly string[]
  /**
   * The schema version that added the table, if it is above 1. Such a table is backfilled from stored rows, so its
   * paths may refer only to fields that `StoredEvent` in rows.ts provides.
   */
  readonly added?: number
  /**
   * The newest schema version that added one of `events` to the existing table, which is then rebuilt from stored rows.
   * It is implied by a column that the same version added.
   */
  readonly revised?: number
  /** The path of a list. If present, the table gets one row per list item. */
  readonly items?: string
  /** If present, only events that have this value at this path produce rows. */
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

/**
 * Returns two columns for a measured number: a decimal for calculations, and a text that preserves the digits as
 * written.
 */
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

export const INSTRUMENT = text('instrument', 'data.instrument', 'instrument id')
export const ORGANIZATION = text('organization', 'data.organization', "caller's organization")

export const QUANTITY = [
  text('name', 'item.name', 'quantity name'),
  ...decimal('value', 'item.value', 'its value'),
  text('unit', 'item.unit', 'unit in the D-SI'),
  ...decimal('uncertainty', 'item.uncertainty', 'expanded uncertainty, in the same unit'),
  ...decimal('coverage_factor', 'item.coverageFactor', 'coverage factor k'),
]

export const EVENT_KEY = ['height', 'transaction_index', 'event_index']

type EventTable = Omit<Table, 'key'> & { readonly events: readonly string[] }

/** Defines a table of events, adding the key columns that identify each row's event. */
export function eventTable(table: EventTable): Table {
  if (table.items === undefined) return { ...table, columns: [...OF_EVENT, ...table.columns], key: EVENT_KEY }
  const item = integer('item_index', 'itemIndex', 'zero-based position in the list')
  return { ...table, columns: [...OF_EVENT, item, ...table.columns], key: [...EVENT_KEY, item.name] }
}
