import { hash } from 'node:crypto'
import { enqueue } from './inbox.ts'
import type { CommonModules } from './metrics.ts'
import { KEYS, RANGES } from './store/keys.ts'
import type { Aside, Delivery, Reason } from './store/rows.ts'
import type { Change, Store } from './store/store.ts'

/**
 * The set-aside list holds deliveries that cannot be anchored. Each stays there, with its reason, until it is retried,
 * discarded, erased, or deleted by `--keep`.
 */

/** Number of set-aside entries read at once. It is small because each entry can be as large as a whole delivery. */
const ASIDE_PAGE_SIZE = 16

/**
 * Hashes the fields that identify a delivery, to detect duplicates. The source is included only if the text is empty,
 * because such deliveries would otherwise be hard to tell apart.
 */
const hashOf = ({ text, instrument, publicKey, problem, source }: Delivery): string =>
  hash('sha256', JSON.stringify([text, instrument, publicKey, problem, text === '' && source]))

/**
 * Adds a delivery to the set-aside list, unless an identical one is already there.
 * @returns the number of its entry
 */
export function setAside(change: Change, delivery: Delivery, reason: Reason, awaits: readonly string[] = []): number {
  const byHash = KEYS.asideHash(hashOf(delivery))
  const known = change.get(byHash)
  if (known !== undefined) return known
  const number = change.counts.nextAside++
  const { code, detail } = reason
  const entry = { number, asideMs: Date.now(), code, detail, delivery: { ...delivery, ticket: undefined }, awaits }
  change.put(KEYS.aside(number), entry)
  change.put(byHash, number)
  for (const name of awaits) change.put(KEYS.awaiting(name, number), number)
  change.counts.aside += 1
  return number
}

/**
 * Moves set-aside entries to the retry queue, which is read before the inbox.
 * @returns how many of them existed
 */
export async function retryAside(store: Store, numbers: readonly number[]): Promise<number> {
  return (await takeAside(store, numbers, 'retry')).length
}

/**
 * Deletes set-aside entries, and logs each one.
 * @returns how many of them existed
 */
export async function discardAside(
  { store, logger, totals }: CommonModules,
  numbers: readonly number[],
  by: '--keep' | 'request',
): Promise<number> {
  const entries = await takeAside(store, numbers, 'discard')
  for (const { number, code, delivery } of entries) {
    logger.info({ entry: number, code, source: delivery.source, by }, 'deleted an entry that was set aside')
  }
  totals.deleted.entry += entries.length
  return entries.length
}

/**
 * Removes entries from the set-aside list. If `action` is `retry`, their deliveries are added to the retry queue.
 * @returns the entries that existed
 */
export function takeAside(
  store: Store,
  numbers: readonly number[],
  action: 'retry' | 'discard',
): Promise<readonly Aside[]> {
  return store.update((change) => {
    const entries = numbers.flatMap((number) => change.get(KEYS.aside(number)) ?? [])
    for (const { number, delivery, awaits } of entries) {
      change.delete(KEYS.aside(number))
      change.delete(KEYS.asideHash(hashOf(delivery)))
      for (const name of awaits) change.delete(KEYS.awaiting(name, number))
    }
    change.counts.aside -= entries.length
    const deliveries = entries.map(({ delivery }) => delivery)
    if (action === 'retry') enqueue(change, 'retries', deliveries)
    return entries
  })
}

/** Yields the entries numbered above `after` in pages, oldest first. Entries added during iteration are skipped. */
export async function* asidePages(store: Store, after = 0): AsyncGenerator<readonly Aside[], undefined> {
  const before = (await store.currentCounts()).nextAside
  let last: number | undefined = after
  while (last !== undefined) {
    const rows = await store.list<Aside>(RANGES.aside(last, before), ASIDE_PAGE_SIZE)
    const page: readonly Aside[] = rows.map(([, entry]) => entry)
    if (page.length > 0) yield page
    last = page[ASIDE_PAGE_SIZE - 1]?.number
  }
}

/** Compares keys in the store's order, which is by their UTF-8 bytes. */
const compareKeys = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b))

/**
 * Retries the set-aside entries that were waiting for a change to an instrument in the directory, if that change has
 * happened. Entries are matched to instruments by name (id, serial number or key).
 */
export async function retryAwaiting(store: Store): Promise<void> {
  const names = await store.get(KEYS.changedNames)
  if (names === undefined) return
  let ranges = names.map(RANGES.awaiting).sort((a, b) => compareKeys(a.gt, b.gt))
  while (ranges[0] !== undefined) {
    const { gt, lt } = ranges[0]
    // Read up to the end of the last range, so that a single read can rule out many empty ranges.
    const rows = await store.list<number>({ gt, lt: ranges.at(-1)?.lt ?? lt }, ASIDE_PAGE_SIZE)
    const numbers = rows.filter(([key]) => key.startsWith(gt)).map(([, number]) => number)
    if (numbers.length > 0) {
      await retryAside(store, numbers)
      continue
    }
    const nextKey = rows[0]?.[0]
    ranges = nextKey === undefined ? [] : ranges.filter((range) => compareKeys(range.lt, nextKey) > 0)
  }
  await store.update((change) => change.delete(KEYS.changedNames))
}
