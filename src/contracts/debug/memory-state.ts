import { compareUtf8 } from '../../base/bytes.ts'
import type { StateChange } from '../../protocol/ports.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import type { QueryReader } from '../engine/query-context.ts'

/** The state of a test network. */
export class MemoryState implements QueryReader {
  /** Time of the last block. */
  timeMs: TimeMs = 0
  #values: Map<string, Uint8Array>
  /**
   * Set when a query pins the map, so that the next change copies the map instead of modifying what the query reads.
   */
  #isShared = false

  constructor(values: Map<string, Uint8Array> = new Map()) {
    this.#values = values
  }

  tip(): { readonly header: { readonly timeMs: TimeMs } } {
    return { header: { timeMs: this.timeMs } }
  }

  pin(): QueryReader & { release(): void } {
    this.#isShared = true
    return Object.assign(new MemoryState(this.#values), { release: () => undefined })
  }

  apply(changes: readonly StateChange[]): void {
    if (this.#isShared) this.#values = new Map(this.#values)
    this.#isShared = false
    for (const { key, value } of changes) {
      if (value === undefined) this.#values.delete(key)
      else this.#values.set(key, value)
    }
  }

  get(key: string): Uint8Array | undefined {
    return this.#values.get(key)
  }

  list(prefix: string, limit: number, after = ''): ReturnType<QueryReader['list']> {
    const entries = [...this.#values].filter(([key]) => key.startsWith(prefix) && compareUtf8(key, after) > 0)
    const first = entries.toSorted(([a], [b]) => compareUtf8(a, b)).slice(0, Math.max(limit, 0))
    return Promise.resolve(first.map(([key, value]) => ({ key, value })))
  }
}
