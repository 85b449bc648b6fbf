import { setTimeout } from 'node:timers/promises'
import { isDamage } from '../../../base/damage.ts'
import { timeText } from '../../../base/time-text.ts'
import type { Ledger } from '../../../protocol/ports.ts'
import { type Digest, difference, type HeightRange, type TimeMs } from '../../../protocol/types/index.ts'
import {
  loadFinalBlock,
  type Outcome,
  type Refusal,
  type Replica,
  type ReplicaContext,
} from '../../../replica/index.ts'

/**
 * Time a replica waits for the block that proves whether an expired call executed.
 * @limit ms. Beyond the limit: `transaction/outcome-unknown`
 */
export const SETTLE_WAIT_MS_MAX = 5_000
const POLL_MS = 25

export interface SettlementModules {
  readonly context: ReplicaContext
  readonly ledger: Ledger
  readonly replica: Pick<Replica, 'flush' | 'isRunning' | 'requestBlock'>
}

export const outcomeUnknown = (detail: string): Refusal => ({
  kind: 'refused',
  code: 'transaction/outcome-unknown',
  detail,
})

/** Looks up a transaction in the intact blocks of the ledger. Finding nothing does not prove that it never executed. */
export function findReceipt({ context, ledger }: SettlementModules, id: Digest): Outcome | undefined {
  const location = ledger.locate(id, Number.POSITIVE_INFINITY)
  const block = location && loadFinalBlock(ledger, context.sha256, location.height)
  return location && block && { kind: 'final', block, index: location.index }
}

/**
 * Keeps requesting new blocks and writing them until `isDone` returns true. Returns false on timeout, or if the replica
 * stops.
 */
export async function advanceUntil(
  { replica }: SettlementModules,
  isDone: () => boolean,
  timeoutMs: number,
): Promise<boolean> {
  const endMs = performance.now() + timeoutMs
  while (replica.isRunning() && !isDone() && performance.now() < endMs) {
    replica.requestBlock()
    replica.flush()
    await setTimeout(POLL_MS)
  }
  return replica.isRunning() && isDone()
}

/**
 * Determines the outcome of a transaction whose deadline has passed. It reports `transaction/expired` only if the
 * ledger holds every block that could contain the transaction, plus a block whose time is after the deadline.
 * @param findEquivalent searches for the same call under a different transaction id
 */
export async function settleExpired(
  modules: SettlementModules,
  { id, validUntilMs }: { readonly id: Digest; readonly validUntilMs: TimeMs },
  findEquivalent?: () => Promise<Digest | undefined>,
): Promise<Outcome> {
  const { ledger, replica } = modules
  const expiry = `it was valid until ${timeText(validUntilMs)}`
  const hasLaterBlock = (): boolean => ledger.tip().header.timeMs > validUntilMs
  const isDecided = (): boolean => hasLaterBlock() || findReceipt(modules, id) !== undefined
  try {
    if (!(await advanceUntil(modules, isDecided, SETTLE_WAIT_MS_MAX)))
      return outcomeUnknown(`${expiry}, and this replica has no later block yet`)
    const receipt = findReceipt(modules, id)
    if (receipt !== undefined) return receipt
    // Blocks can be pruned or backfilled during the search, so check both before and after the search that the ledger
    // covers the whole validity period.
    const wasCovered = coveringRange(modules, validUntilMs) !== undefined
    const equivalent = await findEquivalent?.()
    if (!replica.isRunning()) return outcomeUnknown(`${expiry}, and this replica has stopped`)
    const gap = outcomeUnknown(`${expiry}, and this replica lacks blocks from that time; ask one that keeps all blocks`)
    if (equivalent !== undefined) return findReceipt(modules, equivalent) ?? gap
    const range = coveringRange(modules, validUntilMs)
    if (!wasCovered || range === undefined || ledger.locate(id, range.from) !== undefined) return gap
    return { kind: 'refused', code: 'transaction/expired', detail: `transaction ${id} never executed: ${expiry}` }
  } catch (error) {
    if (!isDamage(error)) throw error
    return outcomeUnknown(`${expiry}, and a damaged block may contain it`)
  }
}

/** Returns an unbroken range of intact blocks that spans the whole period in which a transaction could execute. */
function coveringRange({ context, ledger }: SettlementModules, validUntilMs: TimeMs): HeightRange | undefined {
  const validFromMs = validUntilMs - context.genesis.parameters.dedupWindowMs
  const tip = ledger.tip().header.height
  return difference(ledger.held(), ledger.damaged()).find(({ from, to }) => {
    const firstMs = ledger.header(from)?.header.timeMs ?? Number.POSITIVE_INFINITY
    const lastMs = ledger.header(Math.min(to, tip))?.header.timeMs ?? Number.NEGATIVE_INFINITY
    return (from === 1 || firstMs < validFromMs) && lastMs > validUntilMs
  })
}
