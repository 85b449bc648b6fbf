import type { TimeMs } from '../../../protocol/types/index.ts'
import type { CommonModules } from '../metrics.ts'
import type { ArchiveStore } from './archive-store.ts'
import { HoldCache } from './holds.ts'

/**
 * Deletes the records of the oldest unexpired closing, if all of them were anchored by `untilMs`.
 *
 * A hold preserves everything needed to write its series: the instrument's runs in the closings that the series spans,
 * and the hashes of those closings and all later ones. The instrument's runs in later closings are reduced to their
 * hashes instead of being deleted. A record of the held period may still arrive, and the series would then have to span
 * those runs too.
 * @returns whether a closing was expired
 */
export async function expireClosing(
  store: ArchiveStore,
  { logger, totals }: Pick<CommonModules, 'logger' | 'totals'>,
  untilMs: TimeMs,
  cache = new HoldCache(),
): Promise<boolean> {
  const holds = await cache.closingsHeld(store)
  const { expired, dropped, trimmed = 0 } = await store.state()
  const next = await store.closing(expired + 1)
  if (next === undefined || next.anchoredMs > untilMs) return false
  const { sequence, closing } = next
  const held = new Set<string>()
  const chained = new Set<string>()
  let dropUpTo = sequence
  for (const { instrument, base, last } of holds) {
    if (sequence > base && sequence <= last) held.add(instrument)
    else if (sequence > base) chained.add(instrument)
    dropUpTo = Math.min(dropUpTo, base)
  }
  if (sequence > trimmed) await store.saveState({ trimmed: sequence })
  const records = await store.expire(sequence, held, chained)
  for (let at = dropped + 1; at <= dropUpTo; at++) await store.drop(at)
  await store.saveState({ expired: sequence, dropped: Math.max(dropped, dropUpTo) })
  totals.deleted.record += records
  if (records > 0) logger.info({ records, closing, held: held.size }, 'deleted the records of a closing')
  return true
}
