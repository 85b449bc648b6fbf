import { LIMITS, type Value } from '../protocol/types/index.ts'
import type { CoreState, Instance } from './state/index.ts'

/**
 * Returns whether the batches received so far for a value fit the proposal bounds. Once all have arrived, every correct
 * replica gets the same result. A value with a single batch always fits.
 */
export function isWithinBounds({ pool, options }: CoreState, { batches }: Value): boolean {
  if (batches.length > LIMITS.valueBatchesMax) return false
  let [transactions, bytes, cost] = [0, 0, 0]
  for (const digest of batches) {
    const batch = pool.get(digest)
    transactions += batch?.transactions ?? 0
    bytes += batch?.bytes ?? 0
    cost += batch?.cost ?? 0
  }
  const { transactionsMax, bytesMax, costMax } = options.bounds
  return batches.length <= 1 || (transactions <= transactionsMax && bytes <= bytesMax && cost <= costMax)
}

/** Marks the values whose batches exceed a bound, even if some are still missing (rule N1a). */
export function markOversized(state: CoreState, instance: Instance): void {
  for (const value of instance.values.values()) if (!isWithinBounds(state, value)) instance.noteOversized(value.digest)
}

/**
 * Returns whether a value is rejected as oversized, so that its batches are neither kept nor fetched (rule N1a). A
 * value is exempt if this replica voted for it, or if a lock, a certificate or the SYNC names it. That lets a replica
 * follow the quorum even if it computes different costs.
 */
export function isRefusedValue({ regency }: CoreState, instance: Instance, { digest }: Value): boolean {
  if (!instance.oversized.has(digest)) return false
  const { height, ownWrite, ownAccept, lock, certificate } = instance
  const reported = [...regency.stopData.values()].flatMap(({ message }) => message.locks)
  const votes = [ownWrite, ownAccept, lock, certificate, ...reported]
  return regency.binding.digests.get(height) !== digest && !votes.some((vote) => vote?.digest === digest)
}
