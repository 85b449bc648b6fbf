import type { Height } from '../../../protocol/types/index.ts'
import { type Health, WARNING_MS } from '../health.ts'
import { isoTime } from '../http/values.ts'
import type { Sharing } from '../store/counts.ts'
import { KEYS } from '../store/keys.ts'
import { containsCounter } from '../store/rows.ts'
import type { Rows, Store } from '../store/store.ts'

/** Detects and reports data that was lost in a database failover or restore. */

export interface DatedEvent {
  readonly name: string
  readonly data: unknown
  readonly height: Height
}

interface Anchoring {
  readonly organization: string
  readonly height: Height
  /** `root` and `count` are set if a batch was anchored. */
  readonly root?: string
  readonly count?: number
  /** `instrument` and the following fields are set if a single record was anchored. */
  readonly instrument?: string
  readonly key?: number
  readonly counter?: number
}

/** Returns the batches and single records that an organization anchored in these events, but that its store lacks. */
export async function missingIn(
  store: Store,
  organization: string,
  events: readonly DatedEvent[],
): Promise<readonly Anchoring[]> {
  const own = events
    .filter(({ name }) => name === 'pki/records-anchored' || name === 'pki/anchored')
    .map(({ data, height }) => ({ ...(data as Anchoring), height }))
    .filter((it) => it.organization === organization)
  if (own[0] === undefined) return []
  // Only the newest batches need to be searched, because the leader checks new blocks every time it refreshes the
  // directory.
  const roots = new Set([(await store.get(KEYS.sealed))?.root])
  let batch = await store.get(KEYS.batch(store.counts.pages.first - 1))
  while (batch !== undefined && batch.height >= own[0].height) {
    roots.add(batch.root)
    batch = await store.get(KEYS.batch(batch.firstPage - 1))
  }
  return await store.read((rows) =>
    own.filter((it) => (it.root === undefined ? !isSeen(rows, it) : !roots.has(it.root))),
  )
}

function isSeen(rows: Rows, { instrument = '', key, counter = 0 }: Anchoring): boolean {
  return Object.entries(rows.get(KEYS.seen(instrument)) ?? {}).some(
    ([name, { ranges }]) => name.startsWith(`${key} `) && containsCounter(ranges, counter),
  )
}

const isRecent = (timeMs: number): boolean => Math.abs(Date.now() - timeMs) < WARNING_MS

export function noteMissing(sharing: Sharing, missing: readonly Anchoring[]): void {
  for (const { height, count = 1 } of missing) {
    const { records = 0, first = height } = sharing.missing && isRecent(sharing.missing.foundMs) ? sharing.missing : {}
    sharing.missing = { records: records + count, first, last: height, foundMs: Date.now() }
  }
}

/**
 * Warns of lost commits and missing records. Both are recorded in the database, so every gateway shows the warnings,
 * even after a restart.
 */
export function warnOfLosses({ lostMs, missing }: Sharing, health: Health): void {
  if (lostMs === undefined || !isRecent(lostMs)) {
    health.withdraw('lost-commits')
  } else {
    const text = `at ${isoTime(lostMs)} the database had lost commits, so acknowledged deliveries may be lost too`
    health.warn('lost-commits', text)
  }
  if (missing === undefined || !isRecent(missing.foundMs)) {
    health.withdraw('missing-records')
  } else {
    const what = `the database lacks ${missing.records} records that the organization anchored in the blocks ${missing.first} to ${missing.last}`
    health.warn('missing-records', `${what}: a failover or a restore has lost them, or another program anchored them`)
  }
}
