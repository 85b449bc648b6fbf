import { EtalonError } from '../../base/errors.js'
import type { TimeMs } from '../../types/index.js'
import type { Observed } from '../metrics.js'
import { type ArchiveStore, overlaps, type Selection } from './archive-store.js'
import { planSeries } from './series.js'

/**
 * Deletes the records of the next closing if all were anchored by a time. A hold keeps what its series needs: the runs of its
 * instrument, and the hashes of all closings from its first one on.
 * @returns whether it deleted a closing
 */
export async function expireClosing(
  store: ArchiveStore,
  { logger, totals }: Pick<Observed, 'logger' | 'totals'>,
  untilMs: TimeMs,
): Promise<boolean> {
  const { expired, dropped } = await store.books()
  const next = await store.closing(expired + 1)
  if (next === undefined || next.anchoredMs > untilMs) return false
  const { sequence, closing } = next
  const held = new Set<string>()
  let needed = sequence
  for (const hold of await store.holds()) {
    const [base, last] = await closingsHeld(store, hold)
    if (sequence > base && sequence <= last) held.add(hold.instrument)
    needed = Math.min(needed, base)
  }
  const records = await store.expire(sequence, held)
  for (let at = dropped + 1; at <= needed; at++) await store.drop(at)
  await store.saveBooks({ expired: sequence, dropped: Math.max(dropped, needed) })
  totals.deleted.record += records
  if (records > 0) logger.info({ records, closing, held: held.size }, 'deleted the records of a closing')
  return true
}

/** Returns the sequence before the first closing that a hold needs, and that of the last one. */
async function closingsHeld(store: ArchiveStore, hold: Selection): Promise<readonly [base: number, last: number]> {
  const own = (await store.summaries(hold.instrument)).filter((it) => overlaps(hold, it))
  // The period may have no series, because it is too long, or the ledger lacks its closings. Its records are held anyway.
  const plan = await planSeries(store, hold).catch((error: unknown) => {
    if (error instanceof EtalonError && error.code !== 'gateway/store-failed') return undefined
    throw error
  })
  const base = Math.min((own[0]?.sequence ?? Number.POSITIVE_INFINITY) - 1, plan?.base ?? Number.POSITIVE_INFINITY)
  return [base, Math.max(own.at(-1)?.sequence ?? 0, plan?.last.sequence ?? 0)]
}
