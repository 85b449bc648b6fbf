import type { BlockState } from './block-state.js'

/** Counts the bytes by which each transaction of a block grows the state. */
export class StateGrowth {
  readonly #state: BlockState
  /** By the position of the transaction. Absent for one that did not run for an identified caller. */
  readonly #bytes: (number | undefined)[]
  /** Keys that were written without being read. Most of them are new, so a look into the ledger would be wasted. */
  readonly #unread: { readonly key: string; readonly position: number }[] = []

  constructor(state: BlockState, transactions: number) {
    this.#state = state
    this.#bytes = new Array(transactions).fill(undefined)
  }

  /** Notes a transaction that ran for an identified caller, before its changes are committed. */
  note(position: number, changes: ReadonlyMap<string, string | undefined> | undefined): void {
    this.#bytes[position] =
      changes === undefined ? 0 : this.#state.growthBy(changes, (key) => this.#unread.push({ key, position }))
  }

  /** Returns the bytes by position. It may read the state below the block. @param added keys that are known to be new */
  settle(added: ReadonlySet<string>): readonly (number | undefined)[] {
    for (const { key, position } of this.#unread.splice(0)) {
      if (!added.has(key)) this.#bytes[position] = (this.#bytes[position] ?? 0) - this.#state.sizeBefore(key)
    }
    return this.#bytes
  }
}
