import { evictOldest } from '../../base/evict-oldest.ts'
import type { Height } from '../../protocol/types/index.ts'

/**
 * A small cache of values by height.
 *
 * Invariant: it holds at most `valuesMax` values, and evicts them in insertion order.
 */
export class Recent<V> {
  readonly #valuesMax: number
  readonly #values = new Map<Height, V>()

  constructor(valuesMax: number) {
    this.#valuesMax = valuesMax
  }

  get(height: Height): V | undefined {
    return this.#values.get(height)
  }

  set(height: Height, value: V): void {
    this.#values.set(height, value)
    evictOldest(this.#values, this.#valuesMax)
  }
}
