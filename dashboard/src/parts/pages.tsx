import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { query } from '../replica.js'
import { t } from '../texts.js'
import { Loaded } from './loaded.js'

const PAGE = 100

/** Returns a function that reads a page of a query. */
export const pagesOf =
  <T,>(contract: string, name: string) =>
  async (page: object): Promise<readonly T[]> =>
    (await query<readonly T[]>(contract, name, page)).value

/** A list that a contract returns in pages. */
export function Pages<T>(properties: {
  readonly read: (page: { readonly limit: number; readonly after?: string | number }) => Promise<readonly T[]>
  /** Returns where the next page begins. */
  readonly cursorOf: (row: T) => string | number
  /** Receives the loaded rows, and a function that loads all of them. */
  readonly children: (rows: readonly T[], all: () => AsyncIterable<T>) => ComponentChildren
}) {
  const { read, cursorOf, children } = properties
  const [state, setState] = useState<{ readonly data?: readonly T[]; readonly error?: string }>({})
  const [hasMore, setHasMore] = useState(false)
  const pageAfter = (last: T | undefined): Promise<readonly T[]> =>
    read({ limit: PAGE, ...(last === undefined ? {} : { after: cursorOf(last) }) })
  async function* all(): AsyncGenerator<T> {
    for (let page = await pageAfter(undefined); page.length > 0; page = await pageAfter(page.at(-1))) yield* page
  }
  const load = async (): Promise<void> => {
    const known = state.data ?? []
    try {
      const value = await pageAfter(known.at(-1))
      setState({ data: [...known, ...value] })
      setHasMore(value.length === PAGE)
    } catch (error) {
      setState({ error: String((error as Error).message) })
    }
  }
  useEffect(() => void load(), [])
  return (
    <Loaded of={state}>
      {(rows) => (
        <>
          {rows.length === 0 ? <p class="note">{t('nothing')}</p> : children(rows, all)}
          {hasMore ? (
            <button type="button" onClick={() => void load()}>
              {t('more')}
            </button>
          ) : null}
        </>
      )}
    </Loaded>
  )
}
