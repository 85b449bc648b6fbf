import type { ComponentChildren } from 'preact'
import { useEffect } from 'preact/hooks'
import { errorMessage } from '../../../src/base/thrown.ts'
import { currentPath, kept } from '../kept.ts'
import { useRedraw } from '../live.ts'
import { query } from '../replica.ts'
import { t } from '../texts.ts'

const PAGE = 100

/** Returns a function that reads a page of a query. */
export const pagesOf =
  <T,>(contract: string, name: string) =>
  async (page: object): Promise<readonly T[]> =>
    (await query<readonly T[]>(contract, name, page)).value

interface List<T> {
  rows?: readonly T[]
  hasMore: boolean
  /** The load that is running, or that has failed and can be repeated. */
  pending?: { readonly isMore: boolean; readonly error?: string } | undefined
  redraw?: () => void
}

/** A list that is read in pages. Its rows stay if a load fails. After Back they show at once, and are read again. */
export function Pages<T>(properties: {
  /** What distinguishes the list from others at the same path, such as its filters. */
  readonly name?: string
  readonly read: (page: { readonly limit: number; readonly after?: string | number }) => Promise<readonly T[]>
  /** The largest `limit` that `read` accepts. */
  readonly limitMax?: number
  /** Returns where the next page begins. */
  readonly cursorOf: (row: T) => string | number
  /** Receives the loaded rows, and a function that loads all of them. */
  readonly children: (rows: readonly T[], all: () => AsyncIterable<T>) => ComponentChildren
}) {
  const { name = '', read, limitMax = PAGE, cursorOf, children } = properties
  const list = kept<List<T>>(`list ${currentPath()} ${name}`, () => ({ hasMore: false }))
  list.redraw = useRedraw()
  async function* rowsAfter(first: T | undefined, count: number): AsyncGenerator<T> {
    let last = first
    for (let left = count; left > 0;) {
      const limit = Math.min(left, limitMax)
      const page = await read({ limit, ...(last === undefined ? {} : { after: cursorOf(last) }) })
      yield* page
      // A download goes on until a page is empty, in case an answer was cut for its length.
      if (page.length === 0 || (page.length < limit && Number.isFinite(count))) return
      last = page.at(-1)
      left -= page.length
    }
  }
  async function load(isMore: boolean): Promise<void> {
    if (list.pending !== undefined && list.pending.error === undefined) return
    const known = isMore ? (list.rows ?? []) : []
    const count = isMore ? PAGE : PAGE * Math.max(1, Math.ceil((list.rows?.length ?? 0) / PAGE))
    list.pending = { isMore }
    list.redraw?.()
    try {
      const rows = await Array.fromAsync(rowsAfter(known.at(-1), count))
      Object.assign(list, { rows: [...known, ...rows], hasMore: rows.length === count, pending: undefined })
    } catch (error) {
      list.pending = { isMore, error: errorMessage(error) }
    }
    list.redraw?.()
  }
  useEffect(() => void load(false), [list])
  const { rows, hasMore, pending } = list
  const isLoading = pending?.error === undefined && (pending !== undefined || rows === undefined)
  return (
    <>
      {rows && children(rows, () => rowsAfter(undefined, Number.POSITIVE_INFINITY))}
      {pending?.error !== undefined && (
        <p class="problem" role="alert">
          {t(pending.isMore || rows === undefined ? 'notLoaded' : 'notRefreshed', { error: pending.error })}
        </p>
      )}
      {rows === undefined && isLoading && <p class="note">{t('loading')}</p>}
      {(hasMore || pending?.error !== undefined) && (
        <button type="button" aria-disabled={isLoading} onClick={() => void load(pending?.isMore ?? true)}>
          {t(isLoading ? 'loading' : pending?.isMore === false ? 'tryAgain' : 'more')}
        </button>
      )}
    </>
  )
}
