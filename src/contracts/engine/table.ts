import { assert } from '../../base/assert.ts'
import { PAGE_MAX } from './argument-types.ts'
import type { Json, ListedEntry, MutableStateView, QueryContext, StateView } from './contract.ts'
import { BAD_CURSOR, decodeCursor, encodeCursor } from './cursor.ts'
import { formatGroup } from './id-format.ts'
import { listRange, partsOf, prefixOf } from './list-range.ts'

/**
 * A record id. Unless the table has its own `format`, the parts of an array are joined with slashes, so `['a/b', 'c']`
 * and `['a', 'b/c']` are the same id. In that case only the last part should contain slashes. In a trusted module, a
 * slash in any other part causes a warning.
 */
export type RecordId = string | number | readonly (string | number)[]

/** The part of a context that a lookup needs. `R` is the union of the method's declared refusals. */
export interface Refusing<R extends string> {
  readonly state: StateView
  /** Refuses the call. */
  refuse(code: R, detail: string): never
}

/** Selects one page of a list. */
export interface Page {
  /** Maximum number of records, up to 100. */
  readonly limit?: number | undefined
  /** Id of the last record on the previous page. If `within` is set, omit that first part from the id. */
  readonly after?: string | number | undefined
  /** Lists only the records whose id has this first part. Defaults to all records. */
  readonly within?: string | undefined
}

/** The options of {@link Table.list}: a {@link Page} whose ids may also be arrays of parts. */
export interface ListOptions extends Pick<Page, 'limit'> {
  /** Id of the last record on the previous page, without the parts in `within`. */
  readonly after?: RecordId | undefined
  /**
   * Lists only the ids that start with these parts. The table's `format` is applied to them, unless `within` is a
   * single part that already matches stored ids as it is.
   */
  readonly within?: RecordId | undefined
}

/** The options of {@link Table.page}. */
export interface PageOptions extends Pick<Page, 'limit'> {
  /** The previous page's `next`. Omit it for the first page. */
  readonly cursor?: string | null | undefined
  /** The leading parts of the ids to list, unformatted. Defaults to all records. */
  readonly within?: RecordId | undefined
}

/** The result of {@link Table.page}. A query can return it as it is. */
export type TablePage<T extends Json> = {
  /** Each `id` is the whole id as stored: the result of `format`, or else the parts joined with slashes. */
  readonly entries: readonly { readonly id: string; readonly value: T }[]
  /** An opaque cursor for the next page, or `null` if this is the last one. */
  readonly next: string | null
}

/** `T` with its interfaces replaced by object types, because TypeScript never assigns an interface to `Json`. */
export type Plain<T> = T extends Json | ((...args: never) => unknown)
  ? T
  : T extends object
    ? { [K in keyof T]: Plain<T[K]> }
    : T

/**
 * A collection of records of one type in a contract's state. The record with id `a` is stored under `<name>/a`. Create
 * one with {@link table}.
 * @example
 * const weights: Table<Weight> = table('weights')
 */
export class Table<T extends Json, Id extends RecordId = string> {
  readonly name: string
  /** The prefix of all the table's keys. */
  readonly prefix: string
  readonly #format: (id: Id) => string

  constructor(name: string, format: (id: Id) => string) {
    this.name = name
    this.prefix = `${name}/`
    this.#format = format
  }

  /** Returns a record's key in the contract's state. */
  key(id: Id): string {
    return this.prefix + this.#format(id)
  }

  /** Like `key`, but warns if the id is ambiguous and could share its key with another id. */
  #keyIn(state: StateView, id: Id): string {
    if (this.#format === textOf && isAmbiguous(id)) {
      const view: StateView & { warn?(problem: string): void } = state
      view.warn?.(`an id in the table ${this.name} has a slash before its last part. ${AMBIGUOUS_ID}`)
    }
    return this.key(id)
  }

  /** Returns a record, or `undefined` if there is none. */
  get(state: StateView, id: Id): T | undefined {
    return state.get<T>(this.#keyIn(state, id))
  }

  /** Returns whether there is a record with this id. */
  has(state: StateView, id: Id): boolean {
    return state.get(this.#keyIn(state, id)) !== undefined
  }

  /**
   * Returns a record that must exist, for example because another record refers to it.
   * @throws AssertionFailed if it does not exist, which is a bug in the contract
   */
  expect(state: StateView, id: Id): T {
    const record = this.get(state, id)
    assert(record !== undefined, `expected ${textOf(id)} in ${this.name}`)
    return record
  }

  /** Returns a record, or refuses the call with `code` if there is none. */
  need<R extends string>(ctx: Refusing<R>, id: Id, code: NoInfer<R>): T {
    return this.get(ctx.state, id) ?? ctx.refuse(code, `${textOf(id)} is not in ${this.name}`)
  }

  /** Refuses the call with `code` if there is a record with this id. */
  needFree<R extends string>(ctx: Refusing<R>, id: Id, code: NoInfer<R>): void {
    if (this.has(ctx.state, id)) ctx.refuse(code, `${textOf(id)} is already in ${this.name}`)
  }

  /** Creates or replaces a record. */
  set(state: MutableStateView, id: Id, record: T): void {
    state.set(this.#keyIn(state, id), record)
  }

  /** Deletes a record. Does nothing if there is none. */
  delete(state: MutableStateView, id: Id): void {
    state.delete(this.#keyIn(state, id))
  }

  /**
   * Returns up to `limit` records in ascending key order, 100 by default. Available only in queries. Prefer
   * {@link Table.page}, which also says whether there are more.
   */
  async list(ctx: Pick<QueryContext, 'list'>, options: ListOptions = {}): Promise<readonly T[]> {
    const { limit = PAGE_MAX, after, within } = options
    const firstId = async (start: string): Promise<string | undefined> =>
      (await ctx.list(this.prefix + start, 1))[0]?.key.slice(this.prefix.length)
    const [group, rest] =
      this.#format === textOf
        ? [prefixOf(partsOf(within)), after === undefined ? undefined : textOf(after)]
        : await listRange(this.#format, firstId, within, after)
    const prefix = this.prefix + group
    const listed = await ctx.list<T>(prefix, limit, rest === undefined ? undefined : prefix + rest)
    const { warn } = ctx as { warn?(problem: string): void }
    const isPaging = options.limit !== undefined || 'after' in options
    if (warn && !isPaging && (await nextCursor(ctx, prefix, listed[limit - 1])) !== null)
      warn(`the list of ${this.name} stopped at ${limit} records, but there are more. Use page(), or pass a limit`)
    return listed.map(({ value }) => value)
  }

  /**
   * Returns one page of records with their ids, in ascending key order. Available only in queries. Refuses the query
   * with `runtime/invalid-arguments` if the cursor points outside the table, or outside the ids selected by `within`.
   * @throws AssertionFailed for an invalid `limit`, or if the table's `format` does not support `within`
   * @example
   * const { entries, next } = await members.page(ctx, { within: 'ptb', cursor })
   */
  async page(
    ctx: Pick<QueryContext<never>, 'list' | 'refuse'>,
    { limit = PAGE_MAX, cursor = null, within }: PageOptions = {},
  ): Promise<TablePage<T>> {
    assert(Number.isInteger(limit) && limit >= 1 && limit <= PAGE_MAX, `limit must be from 1 to ${PAGE_MAX}`)
    const group = this.#format === textOf ? prefixOf(partsOf(within)) : formatGroup(this.#format, partsOf(within))
    assert(group !== undefined, `to use within, the format of ${this.name} must join the parts in order with slashes`)
    const prefix = this.prefix + group
    const after = cursor === null ? undefined : decodeCursor(cursor, prefix)
    if (cursor !== null && after === undefined) ctx.refuse(BAD_CURSOR.code as never, BAD_CURSOR.detail)
    const listed = await ctx.list<T>(prefix, limit, after)
    return {
      entries: listed.map(({ key, value }) => ({ id: key.slice(this.prefix.length), value })),
      next: await nextCursor(ctx, prefix, listed[limit - 1]),
    }
  }
}

/**
 * Returns the cursor for the next page, or `null` if there is none. It looks ahead with a separate read, because
 * deployed code cannot list more than a full page at once.
 * @param last the page's last entry if the page is full, and otherwise `undefined`
 */
async function nextCursor(
  ctx: Pick<QueryContext, 'list'>,
  prefix: string,
  last: ListedEntry<Json> | undefined,
): Promise<string | null> {
  return last !== undefined && (await ctx.list(prefix, 1, last.key)).length > 0 ? encodeCursor(last.key) : null
}

const textOf = (id: RecordId): string => (typeof id === 'object' ? id.join('/') : String(id))

const AMBIGUOUS_ID =
  "Ids such as ['a/b', 'c'] and ['a', 'b/c'] share one key. Forbid slashes in that part, or pass it through encodeURIComponent"

const isAmbiguous = (id: RecordId): boolean =>
  typeof id === 'object' && id.some((part, i) => i < id.length - 1 && String(part).includes('/'))

/**
 * Declares a table of records. Its name is part of every key, so it must never change.
 * @param format converts an id to the key's suffix, for example so that numbers sort correctly
 * @example
 * type Weight = { readonly nominalGram: number; readonly owner: string }
 * const weights = table<Weight>('weights')
 *
 * weights.needFree(ctx, id, 'weights/exists') // refuses if the id is taken
 * weights.set(ctx.state, id, { nominalGram, owner: ctx.caller.organization })
 * const weight = weights.need(ctx, id, 'weights/unknown') // refuses if there is none
 * @example
 * const members = table<Member, [organization: string, name: string]>('members')
 * members.get(ctx.state, ['ptb', 'alice']) // reads the key members/ptb/alice
 * await members.page(ctx, { within: 'ptb', limit: 10 }) // in a query
 */
export function table<T extends Json, Id extends RecordId = string>(
  name: string,
  format?: (id: Id) => string,
): Table<T, Id>
/** Declares a table whose record type is, or contains, an interface. All its fields must be JSON. */
export function table<T, Id extends RecordId = string>(
  name: [Plain<T>] extends [Json] ? string : never,
  format?: (id: Id) => string,
): Table<Extract<Plain<T>, Json>, Id>
export function table<T extends Json, Id extends RecordId = string>(
  name: string,
  format: (id: Id) => string = textOf,
): Table<T, Id> {
  return new Table(name, format)
}

/**
 * A single value in a contract's state. Create one with {@link cell}.
 * @example
 * const count: Cell<number> = cell('count', 0)
 */
export class Cell<T extends Json> {
  readonly key: string
  readonly #initial: T

  constructor(key: string, initial: T) {
    this.key = key
    this.#initial = initial
  }

  /** Returns a copy of the value, or of the initial value if it has not been set or was set to `null`. */
  get(state: StateView): T {
    return state.get<T>(this.key) ?? copyOf(this.#initial)
  }

  /** Replaces the value. */
  set(state: MutableStateView, value: T): void {
    state.set(this.key, value)
  }
}

const copyOf = <T>(value: T): T => (typeof value === 'object' ? (JSON.parse(JSON.stringify(value)) as T) : value)

/**
 * Declares a single value in a contract's state.
 * @example
 * const count = cell('count', 0)
 * count.set(ctx.state, count.get(ctx.state) + 1)
 */
export function cell<T>(key: [Plain<T>] extends [Json] ? string : never, initial: T): Cell<Extract<Plain<T>, Json>>
/**
 * Declares a single value whose type is a type parameter. This overload comes second, so that other calls match the
 * first one, which widens a literal such as `0` to `number`.
 */
export function cell<T extends Json>(key: string, initial: T): Cell<T>
export function cell<T extends Json>(key: string, initial: T): Cell<T> {
  return new Cell(key, initial)
}
