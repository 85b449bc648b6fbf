import { Cache } from './cache.ts'
import { isUpperPage, UPPER_PAGES, upperIndexOf } from './page-paths.ts'
import { PAGE_WEIGHT_MAX, type StatePage } from './state-page.ts'

/**
 * Caches pages of the state tree. If half of its size is enough for all upper pages, it never evicts them. In a large
 * state, every block needs many of them, whereas lower pages are rarely reused.
 */
export class PageCache {
  readonly #upper: (StatePage | undefined)[] | undefined
  readonly #others: Cache<StatePage>

  constructor(bytesMax: number) {
    const keepsUpper = UPPER_PAGES * PAGE_WEIGHT_MAX <= bytesMax / 2
    this.#upper = keepsUpper ? new Array(UPPER_PAGES).fill(undefined) : undefined
    this.#others = new Cache(keepsUpper ? bytesMax / 2 : bytesMax, (page) => page.weight())
  }

  get(path: string): StatePage | undefined {
    return this.#upper !== undefined && isUpperPage(path) ? this.#upper[upperIndexOf(path)] : this.#others.get(path)
  }

  /** @param page `undefined` if the page was removed */
  set(path: string, page: StatePage | undefined): void {
    if (this.#upper !== undefined && isUpperPage(path)) this.#upper[upperIndexOf(path)] = page
    else if (page === undefined) this.#others.delete(path)
    else this.#others.set(path, page)
  }
}
