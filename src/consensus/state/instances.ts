import type { Height } from '../../protocol/types/index.ts'
import { type Instance, OpenInstance } from './instance.ts'

/**
 * Holds the consensus instance of each open height, creating it on first use and dropping it once its block is in the
 * ledger.
 *
 * Invariants:
 * - Every instance is above the durable height.
 * - Every execution request has a unique token, so a stale result is never mistaken for a newer one.
 */
export class Instances {
  readonly #byHeight = new Map<Height, OpenInstance>()
  #token = 0

  get size(): number {
    return this.#byHeight.size
  }

  get(height: Height): Instance | undefined {
    return this.#byHeight.get(height)
  }

  /** Returns the instance of a height, and opens it if necessary. */
  at(height: Height, nowMs: number): Instance {
    const instance = this.#byHeight.get(height) ?? new OpenInstance(height, nowMs)
    this.#byHeight.set(height, instance)
    return instance
  }

  values(): IterableIterator<Instance> {
    return this.#byHeight.values()
  }

  ascending(): readonly Instance[] {
    return [...this.#byHeight.values()].sort((a, b) => a.height - b.height)
  }

  nextToken(): number {
    this.#token += 1
    return this.#token
  }

  /** Discards the execution results at height `from` and above, because a value that they depend on has changed. */
  dropExecuted(from: Height): void {
    for (const instance of this.#byHeight.values()) if (instance.height >= from) instance.endExecution(undefined)
  }

  closeUpTo(durable: Height): void {
    for (const height of this.#byHeight.keys()) if (height <= durable) this.#byHeight.delete(height)
  }
}
