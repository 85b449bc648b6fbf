import type { BlockState } from './block-state.ts'

/** Tracks how many bytes each transaction in a block adds to the state. */
export class StateGrowth {
  readonly #state: BlockState
  /**
   * Each transaction's growth in bytes, indexed by its position in the block. `undefined` for a transaction that was
   * refused before its handler ran.
   */
  readonly #bytes: (number | undefined)[]
  /**
   * Keys that were written without being read, so their old size is unknown. `settle` looks up that size in the ledger
   * later, when it can skip the keys that are known to be new. Most of them are.
   */
  readonly #unread: { readonly key: string; readonly position: number }[] = []

  constructor(state: BlockState, transactions: number) {
    this.#state = state
    this.#bytes = new Array(transactions).fill(undefined)
  }

  /** Records a transaction whose handler ran. Must be called before its changes are committed. */
  note(position: number, changes: ReadonlyMap<string, string | undefined> | undefined): void {
    this.#bytes[position] =
      changes === undefined ? 0 : this.#state.growthBy(changes, (key) => this.#unread.push({ key, position }))
  }

  /**
   * Returns each transaction's growth in bytes, by position. May read the state as it was before the block.
   * @param added keys that are known to be new, and so need no lookup
   */
  settle(added: ReadonlySet<string>): readonly (number | undefined)[] {
    for (const { key, position } of this.#unread.splice(0)) {
      if (!added.has(key)) this.#bytes[position] = (this.#bytes[position] ?? 0) - this.#state.sizeBefore(key)
    }
    return this.#bytes
  }
}
