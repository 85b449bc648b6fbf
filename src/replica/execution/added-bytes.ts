import type { Batch, Transaction, View } from '../../protocol/types/index.ts'

/** A block's executed transactions, with each one's receipt and state growth. */
interface Executed {
  readonly transactions: readonly Transaction[]
  readonly receipts: readonly Uint8Array[]
  /** Bytes that each transaction added to the state, or `undefined` if it did not run for an identified caller. */
  readonly stateGrowth: readonly (number | undefined)[]
}

/**
 * Returns the bytes that each organization adds to the ledger in a block.
 *
 * A transaction is charged to its organization only if it ran for an identified caller, because anyone can claim an
 * organization's name or replay a transaction. The rest of a batch is charged to the operator of the replica that
 * packed it.
 */
export function addedBytes(view: View, batches: readonly Batch[], executed: Executed): ReadonlyMap<string, number> {
  const added = new Map<string, number>()
  const add = (organization: string, bytes: number): void => {
    added.set(organization, (added.get(organization) ?? 0) + bytes)
  }
  // The executed transactions are in the same order as in the batches, so a single cursor can match them up.
  let index = 0
  for (const batch of batches) {
    let ofReplica = batch.bytes.length
    for (const transaction of batch.transactions) {
      if (transaction !== executed.transactions[index]) continue
      const growth = executed.stateGrowth[index]
      const receiptBytes = executed.receipts[index]?.length ?? 0
      index += 1
      if (growth === undefined) {
        ofReplica += receiptBytes
        continue
      }
      add(transaction.organization, transaction.bytes.length + receiptBytes + growth)
      ofReplica -= transaction.bytes.length
    }
    const author = view.replicas.find(({ id }) => id === batch.lane)
    if (author !== undefined) add(author.organization, ofReplica)
  }
  return added
}

/**
 * Returns the bytes charged to each organization's daily budget. Only transactions that ran for one of the
 * organization's members count. Duplicates do not count, because outsiders can make the organization's replica pack
 * them. Deleting state earns no credit.
 */
export function ownBytes({ transactions, receipts, stateGrowth }: Executed): ReadonlyMap<string, number> {
  const own = new Map<string, number>()
  transactions.forEach(({ organization, bytes }, index) => {
    const growth = stateGrowth[index]
    if (growth === undefined) return
    const added = bytes.length + (receipts[index]?.length ?? 0) + Math.max(0, growth)
    own.set(organization, (own.get(organization) ?? 0) + added)
  })
  return own
}
