import { assert } from '../../base/assert.ts'
import type { Transaction } from '../../protocol/types/index.ts'
import type { Dependencies } from './dependencies.ts'

export type SignatureCheckModules = Pick<Dependencies, 'clock' | 'peering' | 'report'>

interface Group<T> {
  readonly items: T[]
  verdicts?: readonly boolean[]
}

/**
 * Verifies client signatures in groups, on worker threads.
 *
 * Invariant: results are reported in arrival order even if groups finish out of order, so a client's transactions stay
 * in sequence (rule L8).
 */
export class SignatureChecks<T extends { readonly transaction: Transaction }> {
  readonly #modules: SignatureCheckModules
  readonly #onVerdict: (item: T, isValid: boolean) => void
  /** The groups whose results have not been reported yet, oldest first. */
  readonly #groups: Group<T>[] = []
  /** The newest group, until its verification starts. New items are added to it. */
  #open: Group<T> | undefined
  #size = 0

  constructor(modules: SignatureCheckModules, onVerdict: (item: T, isValid: boolean) => void) {
    this.#modules = modules
    this.#onVerdict = onVerdict
  }

  /** Number of items without a verdict. */
  get size(): number {
    return this.#size
  }

  add(item: T): void {
    if (this.#open === undefined) {
      const group: Group<T> = { items: [] }
      this.#open = group
      this.#groups.push(group)
      this.#modules.clock.soon(() => this.#verify(group))
    }
    this.#open.items.push(item)
    this.#size += 1
  }

  /**
   * Removes and returns all pending items. If a callback threw partway through a group, that whole group is included.
   */
  takeAll(): readonly T[] {
    this.#open = undefined
    this.#size = 0
    return this.#groups.splice(0).flatMap(({ items }) => items)
  }

  #verify(group: Group<T>): void {
    if (this.#open !== group) return
    this.#open = undefined
    this.#modules.peering.ingress
      .verifyTransactions(group.items.map(({ transaction }) => transaction))
      .then((verdicts) => {
        assert(verdicts.length === group.items.length, 'each transaction must have one verdict')
        group.verdicts = verdicts
        this.#reportFinished()
      })
      .catch((error: unknown) => this.#modules.report({ kind: 'failed', error }))
  }

  #reportFinished(): void {
    for (let [group] = this.#groups; group?.verdicts !== undefined; [group] = this.#groups) {
      this.#size -= group.items.length
      for (const [i, item] of group.items.entries()) this.#onVerdict(item, group.verdicts[i] === true)
      this.#groups.shift()
    }
  }
}
