import type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'
import type { Blocks } from '../reads/blocks.ts'
import { gather } from '../transport/gather.ts'
import type { Requests } from '../transport/requests.ts'
import type { EncodedTransaction } from './transaction.ts'
import type { VerifiedReceipt } from './verified-receipt.ts'

/** The number of blocks that are requested concurrently. */
const BLOCKS_AT_ONCE = 8

export const timeOf = (block: ProvenBlockDocument): TimeMs => Date.parse(block.time)

/** The search for one expired transaction. */
export interface Search {
  readonly transaction: EncodedTransaction
  /** The start of the transaction's validity period. No earlier block can contain it. */
  readonly validFromMs: TimeMs
  /**
   * A verified block whose time is after the transaction's expiry. Block time never decreases, so neither this block
   * nor any later one contains the transaction.
   */
  readonly later: ProvenBlockDocument
  readonly requests: Requests
  readonly blocks: Blocks
  readonly readReceipt: (text: string) => VerifiedReceipt
}

/**
 * Returns the receipt of an expired transaction, or `undefined` if it never executed. A single replica may be faulty or
 * lagging, so absence needs stronger evidence: either confirmation from f + 1 voters that hold every block in its
 * validity period, or those blocks themselves.
 * @throws EtalonError if there is no such evidence
 */
export async function searchExpired(search: Search): Promise<VerifiedReceipt | undefined> {
  const { requests, transaction, readReceipt } = search
  await requests.views.refresh()
  const answers = await gather(
    requests.urls,
    (url, signal) => wordOf(search, url, signal),
    (all) => all.length >= requests.witnesses || all.some((receipt) => receipt !== undefined),
  )
  const found = answers.find((receipt) => receipt !== undefined)
  if (found !== undefined || answers.length >= requests.witnesses) return found
  const height = await heightInBlocks(search)
  if (height === undefined) return undefined
  return requests.ask(`/v1/transactions/${transaction.id}?minHeight=${height}`, {}, readReceipt)
}

/**
 * Asks one replica for the receipt. Returns `undefined` if it claims to hold every block in the validity period, and
 * not to have the transaction.
 */
async function wordOf(search: Search, url: string, signal: AbortSignal): Promise<VerifiedReceipt | undefined> {
  const { requests, blocks, transaction, later, validFromMs, readReceipt } = search
  const path = `/v1/transactions/${transaction.id}?minHeight=${later.height}`
  const answer = await requests.askOne(url, path, { signal }, readReceipt)
  if ('value' in answer) return answer.value
  if (answer.observer) throw answer.error
  // A replica returns `transaction/unknown` only if it has not pruned any blocks.
  if (answer.error.code === 'transaction/unknown') return undefined
  if (answer.error.code !== 'transaction/not-held') throw answer.error
  // Fetch the oldest block after the lookup and not before, because the replica may prune more blocks in between.
  const oldest = await blocks.edgeOf(url, 'oldest', signal)
  if (oldest === undefined || timeOf(oldest) >= validFromMs) throw answer.error
  return undefined
}

/**
 * Scans every block in the validity period, newest first. Returns the height of the one that contains the transaction,
 * or `undefined` if none does.
 */
async function heightInBlocks(search: Search): Promise<Height | undefined> {
  const { blocks, transaction, validFromMs } = search
  for (let top = (await firstLater(search)) - 1; top >= 1; top -= BLOCKS_AT_ONCE) {
    const count = Math.min(BLOCKS_AT_ONCE, top)
    for (const read of await Promise.allSettled(Array.from({ length: count }, (_, i) => blocks.at(top - i)))) {
      if (read.status === 'rejected') throw read.reason
      const block = read.value
      if (timeOf(block) < validFromMs) return undefined
      if (block.transactions.some(({ id }) => id === transaction.id)) return block.height
    }
  }
  return undefined
}

/**
 * Finds the first block after the expiry by binary search. If a block is unavailable, the result may be too high, but
 * never too low.
 */
async function firstLater({ blocks, later, transaction }: Search): Promise<Height> {
  let low = 0
  let high = later.height
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2)
    const block = await blocks.at(middle).catch(() => undefined)
    if (block !== undefined && timeOf(block) > transaction.validUntilMs) high = middle
    else low = middle
  }
  return high
}
