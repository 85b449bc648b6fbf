import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { EtalonError } from '../../../base/errors.ts'
import type { Counts } from './counts.ts'
import { Inspector } from './inspect.ts'
import { RANGES, within } from './keys.ts'
import type { Change, Store } from './store.ts'

/**
 * Keeps the list of damaged rows. It is part of the counts, so it survives a restart, is in every backup, and is the
 * same for all gateways that share a database.
 */

/**
 * Maximum number of damaged rows that a gateway lists.
 * @bound rows. Beyond the limit: Further ones are refused too, and listed when they are read after others are repaired.
 */
const DAMAGED_ROWS_MAX = 64
/** Number of rows that one task checks. It is small because a page or a run can have a megabyte. */
const ROWS_AT_ONCE = 16
/** Number of damaged rows that a report names. It counts the others. */
const ROWS_NAMED_MAX = 8

export type DamagedRows = NonNullable<Counts['damaged']>

/** Describes damaged rows, or returns `undefined` if there are none. */
export function damageText(damaged: DamagedRows = {}): string | undefined {
  const rows = Object.entries(damaged).map(([key, what]) => `${key} (${what})`)
  if (rows.length === 0) return undefined
  const more = rows.length > ROWS_NAMED_MAX ? `, and ${rows.length - ROWS_NAMED_MAX} more rows` : ''
  return `the store is damaged in ${rows.slice(0, ROWS_NAMED_MAX).join(', ')}${more}`
}

export function addDamage(counts: Counts, damaged: DamagedRows): void {
  const rows = Object.entries({ ...counts.damaged, ...damaged }).slice(0, DAMAGED_ROWS_MAX)
  if (rows.length > 0) counts.damaged = Object.fromEntries(rows)
  else delete counts.damaged
}

/** Checks rows, lists the damaged ones, and takes the others off the list. */
export function recheck(change: Change, keys: readonly string[]): void {
  const inspector = new Inspector(change)
  for (const key of keys) {
    const what = inspector.damageIn(key)
    if (what === undefined) delete change.counts.damaged?.[key]
    addDamage(change.counts, what === undefined ? {} : { [key]: what })
  }
}

/** Lists rows that failed a check, and throws. @throws EtalonError `gateway/damaged` */
export async function refuseDamaged(store: Store, keys: readonly string[]): Promise<never> {
  // Check again with exclusive access, because a write may have come between two reads.
  if (keys.some((key) => store.counts.damaged?.[key] === undefined)) await store.update((it) => recheck(it, keys))
  const own = Object.entries(store.counts.damaged ?? {}).filter(([key]) => keys.includes(key))
  throw new EtalonError('gateway/damaged', damageText(Object.fromEntries(own)) ?? `${keys[0]} fails its check`)
}

/** Returns the keys of those rows that are damaged. */
export const damagedAmong = (store: Store, keys: readonly string[]): Promise<readonly string[]> =>
  store.read((rows) => {
    const inspector = new Inspector(rows)
    return keys.filter((key) => inspector.damageIn(key) !== undefined)
  }, keys)

/** Checks every record and receipt of a store, and lists the damaged rows. Rejects when the signal aborts. */
export async function checkRecords(store: Store, signal?: AbortSignal): Promise<void> {
  for (const range of [RANGES.pages, within('run/'), RANGES.records(''), RANGES.batchesFrom(0)]) {
    const size = range.gt === RANGES.records('').gt ? 16 * ROWS_AT_ONCE : ROWS_AT_ONCE
    for await (const keys of store.keys<unknown>(range, size)) {
      const damaged = await damagedAmong(store, keys)
      if (damaged.length > 0) await store.update((change) => recheck(change, damaged))
      await yieldToEventLoop()
      signal?.throwIfAborted()
    }
  }
}
