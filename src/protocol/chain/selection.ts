import { DigestMap } from '../../base/digest-map.ts'
import type { Digest, TimeMs, Transaction } from '../types/index.ts'

/** A transaction that is included in a block but not executed. It gets no receipt. */
export interface Skipped {
  readonly id: Digest
  readonly reason: 'duplicate' | 'expired' | 'valid-too-long' | 'over-cost'
}

export interface Selected {
  readonly transactions: readonly Transaction[]
  /** Maps each selected transaction's id to its index. */
  readonly positions: Pick<DigestMap<number>, 'get'>
  readonly skipped: readonly Skipped[]
}

/** What transaction selection needs to know about the block and the chain before it. */
export interface SelectionRules {
  /** Time of the block. */
  readonly timeMs: TimeMs
  readonly dedupWindowMs: number
  /** Maximum total cost of a block, in cost units. */
  readonly costMax: number
  readonly costOf: (transaction: Transaction) => number
  /** Returns whether an earlier block executed the transaction. Called only for unexpired transactions. */
  readonly isExecuted: (id: Digest) => boolean
}

/**
 * Selects which of a block's transactions to execute. It skips duplicates, transactions that are not valid at the
 * block's time, and those beyond the block's cost limit (rule N1). The result depends only on the chain, so it is the
 * same on every replica.
 */
export function selectTransactions(candidates: readonly Transaction[], rules: SelectionRules): Selected {
  const { timeMs, dedupWindowMs, costMax, costOf, isExecuted } = rules
  const transactions: Transaction[] = []
  const skipped: Skipped[] = []
  const positions = new DigestMap<number>()
  let cost = 0
  const reasonToSkip = (transaction: Transaction): Skipped['reason'] | undefined => {
    const { id, validUntilMs } = transaction
    if (validUntilMs < timeMs) return 'expired'
    if (validUntilMs > timeMs + dedupWindowMs) return 'valid-too-long'
    if (positions.has(id) || isExecuted(id)) return 'duplicate'
    cost += costOf(transaction)
    return cost > costMax ? 'over-cost' : undefined
  }
  for (const transaction of candidates) {
    const { id } = transaction
    const reason = reasonToSkip(transaction)
    if (reason !== undefined) {
      skipped.push({ id, reason })
      continue
    }
    positions.set(id, transactions.length)
    transactions.push(transaction)
  }
  return { transactions, positions, skipped }
}
