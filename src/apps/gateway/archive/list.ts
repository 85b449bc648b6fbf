import type { TimeMs } from '../../../protocol/types/index.js'
import { type ArchiveStore, isKept, isWithin, type Kept, overlaps, type Selection, timeOf } from './archive-store.js'

/**
 * Records on one page of an instrument's list. Those with the time of the last one are added.
 * @limit records: Request the next page.
 */
const RECORDS_LISTED_MAX = 5_000

export interface Listed {
  readonly kept: Kept
  readonly isClosed: boolean
}

/** Lists the first records of a period by their time. @returns also the time at which the next page begins */
export async function listRecords(
  store: ArchiveStore,
  selection: Selection,
): Promise<{ readonly records: readonly Listed[]; readonly nextMs: TimeMs | undefined }> {
  const { instrument, fromMs } = selection
  const byId = new Map<string, Listed>()
  let { toMs } = selection
  const firstPage = (): readonly Listed[] => {
    const all = [...byId.values()].sort((a, b) => timeOf(a.kept) - timeOf(b.kept) || (a.kept.id < b.kept.id ? -1 : 1))
    const last = all[RECORDS_LISTED_MAX - 1]
    if (last !== undefined) toMs = timeOf(last.kept) + 1
    for (const { kept } of all) if (timeOf(kept) >= toMs) byId.delete(kept.id)
    return all.slice(0, byId.size)
  }
  const add = (kept: Kept, isClosed: boolean): void => {
    if (!isWithin({ fromMs, toMs }, timeOf(kept))) return
    if (byId.set(kept.id, { kept, isClosed }).size % (2 * RECORDS_LISTED_MAX) === 0) firstPage()
  }
  // In this order, a record that is closed meanwhile is not missed.
  for await (const kept of store.unclosed(instrument)) add(kept, false)
  const summaries = await store.summaries(instrument)
  const { closed } = await store.books()
  for (const summary of summaries) {
    if (!overlaps({ fromMs, toMs }, summary)) continue
    const { entries = [] } = (await store.run(instrument, summary)) ?? {}
    for (const kept of entries.filter(isKept)) add(kept, summary.sequence <= closed)
  }
  const records = firstPage()
  return { records, nextMs: toMs < selection.toMs ? toMs : undefined }
}
