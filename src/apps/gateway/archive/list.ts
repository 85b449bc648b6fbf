import type { TimeMs } from '../../../protocol/types/index.ts'
import {
  type ArchivedRecord,
  type ArchiveStore,
  hasContent,
  isWithin,
  overlaps,
  type Selection,
  timeOf,
} from './archive-store.ts'

/**
 * Number of records per page when listing an instrument's records. A page also includes any further records that have
 * the same time as its last record.
 * @limit records. Beyond the limit: Request the next page.
 */
const RECORDS_LISTED_MAX = 5_000

export interface Listed {
  readonly archived: ArchivedRecord
  readonly isClosed: boolean
}

/**
 * Returns the first page of a period's records, sorted by time. `nextMs` is the time at which the next page begins, or
 * `undefined` if this is the last page.
 */
export async function listRecords(
  store: ArchiveStore,
  selection: Selection,
): Promise<{ readonly records: readonly Listed[]; readonly nextMs: TimeMs | undefined }> {
  const { instrument, fromMs } = selection
  const byId = new Map<string, Listed>()
  let { toMs } = selection
  /** Drops the collected records beyond the first page, and moves `toMs` to the end of that page. */
  const shrinkToPage = (): readonly Listed[] => {
    const all = [...byId.values()].sort(
      (a, b) => timeOf(a.archived) - timeOf(b.archived) || (a.archived.id < b.archived.id ? -1 : 1),
    )
    const last = all[RECORDS_LISTED_MAX - 1]
    if (last !== undefined) toMs = timeOf(last.archived) + 1
    for (const { archived } of all) if (timeOf(archived) >= toMs) byId.delete(archived.id)
    return all.slice(0, byId.size)
  }
  const add = (archived: ArchivedRecord, isClosed: boolean): void => {
    if (!isWithin({ fromMs, toMs }, timeOf(archived))) return
    byId.set(archived.id, { archived, isClosed })
    if (byId.size % (2 * RECORDS_LISTED_MAX) === 0) shrinkToPage()
  }
  // The unclosed records are read before the runs, so that a record which is closed meanwhile is not missed.
  for await (const archived of store.unclosed(instrument)) add(archived, false)
  const summaries = await store.summaries(instrument)
  const { closed } = await store.state()
  for (const summary of summaries) {
    if (!overlaps({ fromMs, toMs }, summary)) continue
    const { entries = [] } = (await store.run(instrument, summary)) ?? {}
    for (const archived of entries.filter(hasContent)) add(archived, summary.sequence <= closed)
  }
  const records = shrinkToPage()
  return { records, nextMs: toMs < selection.toMs ? toMs : undefined }
}
