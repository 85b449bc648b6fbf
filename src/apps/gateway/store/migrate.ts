import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { chainTimeOf } from '../../bills/index.ts'
import { hasContent, hasPlausibleTime, type Run, signedOf } from '../archive/archive-store.ts'
import { FindingTracker, trackedFactsOf } from '../findings.ts'
import { type Key, RANGES, rangeAfter, runOfKey } from './keys.ts'
import { type Accepted, isSingle } from './rows.ts'
import { decodeRun, spanOf, type TimeSpan, widenIndex } from './runs.ts'
import type { Store } from './store.ts'

/** How many pages, record rows and runs are converted per write. */
const AT_ONCE = { pages: 4, records: 1_024, runs: 64 }

/**
 * Converts an `etalon-gateway-1` store: adds each record's signed time, and tracks its counter as if it had just
 * arrived. Each write also stores the progress, so no work is repeated after a crash.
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

/**
 * Completes the index for runs written by an earlier release. It only widens time spans, so other changes can safely
 * happen between its steps. After a crash, at most one closing is processed again.
 */
export async function reindex(store: Store, signal: AbortSignal): Promise<void> {
  for (;;) {
    const { indexed, books } = await store.currentCounts()
    if (indexed >= books.closed) return
    signal.throwIfAborted()
    const sequence = Math.min(Math.max(indexed, books.dropped) + 1, books.closed)
    for await (const keys of store.keys(RANGES.runs(sequence), AT_ONCE.runs)) {
      const stored = await store.read((rows) => keys.map((key) => [runOfKey(key), rows.get(key)] as const), keys)
      const due: (readonly [Omit<Run, 'entries'>, TimeSpan])[] = []
      for (const [run, bytes] of stored) {
        await yieldToEventLoop()
        signal.throwIfAborted()
        const entries = bytes === undefined ? [] : decodeRun(run.instrument, bytes).filter(hasContent)
        if (!entries.every(hasPlausibleTime)) due.push([run, spanOf({ ...run, entries })])
      }
      if (due.length === 0) continue
      await store.update((change) => {
        for (const [run, span] of due) widenIndex(change, run, span)
      })
    }
    await store.update(({ counts }) => {
      counts.indexed = sequence
    })
  }
}
