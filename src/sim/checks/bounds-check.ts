import { governanceKeys, type ViewRecord } from '../../contracts/index.ts'
import type { StateReader } from '../../protocol/ports.ts'
import type { Batch, Height, Transaction } from '../../protocol/types/index.ts'

/** Checks each block against the proposal bounds that were in effect at its height (rule N1). */
export class ProposalBoundsCheck {
  #views: readonly ViewRecord[] = []

  learn(state: StateReader): void {
    const views: ViewRecord[] = []
    for (;;) {
      const record = state.get(governanceKeys.view(views.length))
      if (record === undefined) break
      views.push(JSON.parse(new TextDecoder().decode(record)) as ViewRecord)
    }
    this.#views = views
  }

  /**
   * Checks one block against its bounds. Every transaction costs at least one unit, so the cost bound also limits their
   * number. A single batch may always be proposed, because execution skips whatever exceeds the cost bound.
   */
  problem(height: Height, batches: readonly Batch[], executed: readonly Transaction[]): string | undefined {
    const bounds = this.#views.findLast(({ from }) => from <= height)?.bounds
    if (bounds === undefined) return undefined
    const { transactionsMax, costMax } = bounds
    const proposed = batches.reduce((sum, { transactions }) => sum + transactions.length, 0)
    const max = Math.min(transactionsMax, costMax)
    if (batches.length > 1 && proposed > max)
      return `block ${height} was proposed with ${proposed} transactions, not ${max}`
    if (executed.length > costMax) return `block ${height} executed ${executed.length} transactions, not ${costMax}`
    return undefined
  }
}
