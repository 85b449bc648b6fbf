import { chainTimeOf } from '../../../client/series/chain.js'
import { signedOf } from '../archive/archive-store.js'
import { FindingTracker, trackedFactsOf } from '../findings.js'
import { type Accepted, isSingle, type Key, RANGES, rangeAfter } from './rows.js'
import type { Store } from './store.js'

/** Pages, and rows of the index, that are converted in one write. */
const AT_ONCE = { pages: 4, records: 1_024 }

/**
 * Converts a store of the format `etalon-gateway-1`: each record gets its signed time, and its counter is noted as if it had
 * just arrived. Each write includes the position, so a crash repeats nothing.
 */
export async function migrate(store: Store): Promise<void> {
  for (const name of ['pages', 'records'] as const) {
    const after = store.counts.migrated
    if (after === null) return
    const range = name === 'pages' ? RANGES.pages : RANGES.records('')
    for await (const keys of store.keys(rangeAfter(range, after), AT_ONCE[name])) {
      await store.update((change) => {
        const tracker = new FindingTracker(change)
        const converted = <T extends Accepted>(it: T): T => {
          const signed = signedOf(it)
          if (signed === undefined) return { ...it, timeMs: 0 }
          const accepted = { ...it, timeMs: chainTimeOf(signed) }
          tracker.note(accepted, trackedFactsOf(it.record, signed))
          return accepted
        }
        for (const key of keys as readonly Key<unknown>[]) {
          const row = change.get(key)
          if (name === 'pages') change.put(key, (row as readonly Accepted[]).map(converted))
          else if (isSingle(row)) change.put(key, converted(row))
          change.counts.migrated = key
        }
        tracker.save()
      }, keys)
    }
  }
  await store.update(({ counts }) => {
    counts.migrated = null
  })
}
