import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import type { TimeMs } from '../../../protocol/types/index.ts'
import {
  type ArchivedRecord,
  type ArchiveState,
  type ArchiveStore,
  type Bucket,
  type Closing,
  type Erasure,
  hasContent,
  type PendingClosing,
  type Run,
  type RunSummary,
  type Selection,
} from '../archive/archive-store.ts'
import {
  anchorKeys,
  anchorsOf,
  isTrimmedByCounter,
  recordKeys,
  recordsIn,
  trimBatch,
  trimRecord,
  unclosedOf,
} from './anchored.ts'
import { damagedAmong, refuseDamaged } from './damage.ts'
import { erase, eraserOf, finishErasure, purgeErased } from './erase.ts'
import { Inspector } from './inspect.ts'
import { KEYS, type Key, RANGES, runOfKey } from './keys.ts'
import { migrate, reindex } from './migrate.ts'
import { type AnchoredGroup, numbersIn, pagesOf, type Span, streamName } from './rows.ts'
import { decodeRun, encodeRun, isListed, joinSpans, putRun, spanOf, summariesOf, unlistRun } from './runs.ts'
import { Spill } from './spill.ts'
import { type Change, need, type Store } from './store.ts'

/** Number of rows that are read or deleted at once. */
const ROWS_AT_ONCE = 64
const PAGES_AT_ONCE = 4
/** The approximate maximum fraction of time that a gateway spends purging erased records in the background. */
const PURGE_SHARE = 0.1

/** Implements `ArchiveStore` on top of the gateway's store, which also holds the records that are not closed yet. */
export class RowArchive implements ArchiveStore {
  readonly #store: Store
  readonly #spillFolder: string
  /** Monotonic time before which no purge begins. */
  #nextPurgeMs = 0

  /** @param spillFolder folder for the temporary files in which a closing sorts its records */
  constructor(store: Store, spillFolder: string) {
    this.#store = store
    this.#spillFolder = spillFolder
  }

  async state(): Promise<ArchiveState> {
    return this.#store.counts.books
  }

  saveState(changed: Partial<ArchiveState>): Promise<void> {
    return this.#store.update(({ counts }) => {
      counts.books = { ...counts.books, ...changed }
    })
  }

  closing(sequence: number): Promise<Closing | undefined> {
    return this.#store.get(KEYS.closing(sequence))
  }

  saveClosing(closing: Closing): Promise<void> {
    return this.#store.update((change) => change.put(KEYS.closing(closing.sequence), closing))
  }

  async pendingClosing(): Promise<PendingClosing | undefined> {
    return this.#store.counts.cut ?? undefined
  }

  async beginClosing(nowMs: TimeMs): Promise<PendingClosing> {
    const store = this.#store
    const { done, closedDone, instruments } = store.counts
    const rows = { first: Math.max(done.first, closedDone), next: done.next }
    let records = 0
    let anchoredMs = 0
    for await (const row of this.#groupsIn(rows)) {
      records += 'batch' in row ? row.batch.count : row.ids.length
      const anchors = await store.read((it) => anchorsOf(it, row), anchorKeys(row))
      for (const { timeMs } of anchors) anchoredMs = Math.max(anchoredMs, timeMs)
    }
    const pending = { records, instruments, anchoredMs: anchoredMs || nowMs, rows }
    await store.update(({ counts }) => {
      counts.cut = pending
      counts.books = { ...counts.books, sinceMs: nowMs }
    })
    return pending
  }

  async *#groupsIn({ first, next }: Readonly<Span>): AsyncGenerator<AnchoredGroup> {
    for (let at = first; at < next; at += ROWS_AT_ONCE) {
      yield* await this.#store.needAll(numbersIn({ first: at, next: Math.min(at + ROWS_AT_ONCE, next) }).map(KEYS.done))
      await yieldToEventLoop()
    }
  }

  async *pendingRecords(prefixBits: number): AsyncGenerator<Iterable<readonly ArchivedRecord[]>> {
    const store = this.#store
    const { first = 0, next = 0 } = store.counts.cut?.rows ?? {}
    const spill = new Spill(this.#spillFolder, prefixBits)
    try {
      for await (const done of this.#groupsIn({ first, next })) {
        await this.#demandIntact(recordKeys(done))
        for await (const records of recordsIn(store, done)) {
          for (const it of records) if (it.isClosed !== true) spill.add(it)
          await yieldToEventLoop()
        }
      }
      for (let prefix = 0; prefix < 2 ** prefixBits; prefix++) yield spill.take(prefix)
    } finally {
      spill.remove()
    }
  }

  /** Refuses to close over damaged records, and withdraws the pending closing so that it blocks no erasure. */
  async #demandIntact(keys: readonly string[]): Promise<void> {
    const store = this.#store
    const damaged: string[] = []
    const step = keys[0]?.startsWith(RANGES.pages.gt) ? PAGES_AT_ONCE : ROWS_AT_ONCE
    for (let at = 0; at < keys.length; at += step) {
      damaged.push(...(await damagedAmong(store, keys.slice(at, at + step))))
      await yieldToEventLoop()
    }
    if (damaged.length === 0) return
    // An attempt that has written runs must be completed with the same records.
    const written = await store.keys(RANGES.runs(store.counts.books.closed + 1), 1).next()
    if (written.done === true) {
      await store.update(({ counts }) => {
        counts.cut = null
        // The closing stays due.
        counts.books = { ...counts.books, sinceMs: 0 }
      })
    }
    await refuseDamaged(store, damaged)
  }

  saveRuns(runs: readonly Run[]): Promise<void> {
    const encoded = runs.map((run) => [run, encodeRun(run.entries)] as const)
    const indexes = runs.map(({ instrument, sequence }) => KEYS.runIndex(instrument, sequence))
    return this.#store.update((change) => {
      for (const [run, bytes] of encoded) {
        putRun(change, run, bytes)
        // Delete a batched record's row, because the run index now finds the record by its counter. If it has no
        // counter, point the row at the closing instead. An individually anchored record has no `place`, and keeps its
        // row, which holds the receipt.
        for (const { id, counter, place } of run.entries.filter(hasContent)) {
          if (place === undefined) continue
          if (counter === null) change.put(KEYS.record(id), { sequence: run.sequence })
          else change.delete(KEYS.record(id))
        }
      }
    }, indexes)
  }

  saveBuckets(sequence: number, part: keyof Bucket, first: number, rows: readonly Uint8Array[]): Promise<void> {
    return this.#store.update((change) => {
      for (const [index, row] of rows.entries()) change.put(KEYS.bucket(sequence, part, first + index), row)
    })
  }

  commit(closing: Closing): Promise<void> {
    return this.#store.update((change) => {
      const { counts } = change
      const { sequence } = closing
      counts.closedDone = counts.cut?.rows.next ?? counts.closedDone
      counts.cut = null
      if (counts.indexed === sequence - 1) counts.indexed = sequence
      counts.books = { ...counts.books, closed: sequence }
      change.put(KEYS.closing(sequence), closing)
      change.put(KEYS.closedDone(sequence), counts.closedDone)
    })
  }

  async summaries(instrument: string): Promise<readonly RunSummary[]> {
    const { listed, indexed } = await this.#store.read((rows) => ({
      listed: summariesOf(rows, instrument),
      indexed: rows.counts.indexed,
    }))
    const summaries: RunSummary[] = []
    for (const summary of listed) {
      // Series and holds must be correct even before `reindex` has reached a run, so compute its span from its records.
      const run = summary.sequence > indexed ? await this.run(instrument, summary) : undefined
      summaries.push(run === undefined ? summary : { ...summary, ...joinSpans(summary, spanOf(run)) })
    }
    return summaries
  }

  async run(instrument: string, { sequence, part }: RunSummary): Promise<Run | undefined> {
    const key = KEYS.run(sequence, instrument, part)
    const { run, isDamaged } = await this.#store.read(
      (rows) => {
        const { run, altered } = new Inspector(rows).run(key)
        return { run, isDamaged: run === undefined ? rows.stored(key) !== undefined : altered.length > 0 }
      },
      [key, KEYS.runIndex(instrument, sequence)],
    )
    return isDamaged ? await refuseDamaged(this.#store, [key]) : run
  }

  unclosed(instrument: string): AsyncIterable<ArchivedRecord> {
    return unclosedOf(this.#store, instrument, 'refuse')
  }

  async bucket(sequence: number, prefix: number): Promise<Bucket | undefined> {
    const keys = (['chains', 'branch'] as const).map((it) => KEYS.bucket(sequence, it, prefix))
    const [chains, branch] = await this.#store.read((rows) => keys.map((key) => rows.get(key)), keys)
    return chains && branch && { chains, branch }
  }

  erase(selection: Selection): Promise<Erasure> {
    return erase(this.#store, selection)
  }

  async erasures(afterInstrument: string, instruments: number): Promise<readonly Selection[]> {
    const rows = await this.#store.list({ ...RANGES.erasures, gt: KEYS.erasures(afterInstrument) }, instruments)
    return rows.flatMap(([key, periods]) =>
      periods.map((it) => ({ instrument: key.slice(KEYS.erasures('').length), ...it })),
    )
  }

  async finishInterrupted(): Promise<void> {
    const store = this.#store
    await migrate(store)
    await this.#deletePages()
    await finishErasure(store)
  }

  reindex(signal: AbortSignal): Promise<void> {
    return reindex(this.#store, signal)
  }

  async purge(): Promise<void> {
    const startMs = performance.now()
    if (!this.#store.counts.isPurgeDue || startMs < this.#nextPurgeMs) return
    try {
      await purgeErased(this.#store)
    } finally {
      this.#nextPurgeMs = startMs + (performance.now() - startMs) / PURGE_SHARE
    }
  }

  /** Deletes the pages whose records have been moved into runs. Their leaves are kept for batch proofs. */
  async #deletePages(): Promise<void> {
    const store = this.#store
    let lastPage: number | undefined
    const { pagedDone, done: span, closedDone } = store.counts
    let number = Math.max(pagedDone, span.first)
    for await (const done of this.#groupsIn({ first: number, next: closedDone })) {
      number += 1
      const pages = 'batch' in done ? pagesOf(done.batch) : []
      lastPage = pages.at(-1) ?? lastPage
      if (pages.length === 0 && number < closedDone) continue
      await store.update((change) => {
        change.counts.pagedDone = number
        for (const key of pages.map(KEYS.page)) {
          // After a recovery, a record that an earlier closing covers may be anchored again in a batch. This closing's
          // runs do not include such a record, so keep its page.
          const mustStay = change.counts.recoveries.length > 0 && change.get(key)?.some((it) => it?.isClosed)
          if (mustStay !== true) change.delete(key)
        }
      })
    }
    if (lastPage === undefined) return
    await store.engine.compact([{ ...RANGES.pages, lt: KEYS.page(lastPage) }, RANGES.records('')])
  }

  async holds(): Promise<readonly Selection[]> {
    return (await this.#store.get(KEYS.holds)) ?? []
  }

  saveHolds(holds: readonly Selection[]): Promise<void> {
    return this.#store.update((change) => change.put(KEYS.holds, holds))
  }

  async trimmedUntil(): Promise<TimeMs | undefined> {
    const { trimmedUntilMs, books } = await this.#store.currentCounts()
    return trimmedUntilMs ?? (await this.closing(books.expired))?.anchoredMs
  }

  async expire(sequence: number, held: ReadonlySet<string>, chained: ReadonlySet<string> = new Set()): Promise<number> {
    const store = this.#store
    let records = 0
    const kept = new Set<string>()
    for await (const keys of store.keys(RANGES.runs(sequence), ROWS_AT_ONCE)) {
      // Keep a run that is under a hold only if it is still in the index. An interrupted `expire` may already have
      // removed it from the index, and a hold that was placed afterwards does not bring it back.
      const isOfHold = ({ instrument }: Pick<Run, 'instrument'>): boolean =>
        held.has(instrument) || chained.has(instrument)
      const ofHolds = keys.filter((key) => isOfHold(runOfKey(key)))
      const listed =
        ofHolds.length === 0 ? [] : await store.read((rows) => ofHolds.filter((key) => isListed(rows, runOfKey(key))))
      for (const key of listed) {
        kept.add(key)
        if (!held.has(runOfKey(key).instrument)) records += await this.#keepHashes(key)
      }
      const due = keys.filter((key) => !kept.has(key))
      const runs = (await store.needAll(due)).map((bytes, index) => {
        const { instrument, part } = runOfKey(due[index] as string)
        const entries = decodeRun(instrument, bytes).filter(hasContent)
        return { instrument, part, count: entries.length, entries: recordsToRemember(entries) }
      })
      for (const { count } of runs) records += count
      await store.update((change) => {
        for (const { instrument, part, entries } of runs) {
          for (const it of entries) trimRecord(change, it)
          unlistRun(change, instrument, sequence, part)
        }
      })
    }
    await store.engine.clear(RANGES.runs(sequence), kept)
    return records
  }

  /**
   * Replaces the records in a run with their hashes.
   * @returns the number of records replaced
   */
  async #keepHashes(key: Key<Uint8Array>): Promise<number> {
    const [bytes] = await this.#store.needAll([key])
    const entries = decodeRun(runOfKey(key).instrument, bytes as Uint8Array)
    const records = entries.filter(hasContent)
    if (records.length === 0) return 0
    await this.#store.update((change) => {
      const hashes = entries.map(eraserOf(change, key))
      for (const it of recordsToRemember(records)) trimRecord(change, it)
      change.put(key, encodeRun(hashes))
    })
    return records.length
  }

  async drop(sequence: number): Promise<void> {
    const store = this.#store
    await store.engine.clear(RANGES.buckets(sequence - 1), new Set())
    const [next = 0] = await store.needAll([KEYS.closedDone(sequence)])
    while (store.counts.done.first < next) {
      await store.update((change) => {
        const { counts } = change
        const key = KEYS.done(counts.done.first)
        counts.done.first += 1
        const done = need(change, key)
        for (const { height } of anchorsOf(change, done)) counts.trimmedHeight = Math.max(counts.trimmedHeight, height)
        if ('batch' in done) trimBatch(change, done.batch)
        else deleteSingles(change, done.ids)
        change.delete(key)
      })
    }
  }
}

/** Deletes the rows of individually anchored records, but keeps the markers that `trimRecord` left to detect repeats. */
function deleteSingles(change: Change, ids: readonly string[]): void {
  for (const id of ids) if (change.get(KEYS.record(id)) !== 'trimmed') change.delete(KEYS.record(id))
}

/**
 * Returns the records in a run that must be passed to `trimRecord`, so that a repeat of any of the run's records can be
 * recognized later. They are: all records that are remembered by id or have their own row, the record with the highest
 * counter for each key and stream, and the newest record that has a counter and a plausible time.
 */
function recordsToRemember(entries: readonly ArchivedRecord[]): readonly ArchivedRecord[] {
  const ascending = entries.toSorted((a, b) => (a.counter ?? 0) - (b.counter ?? 0))
  const groupOf = (it: ArchivedRecord): string =>
    it.place !== undefined && isTrimmedByCounter(it) ? streamName(it) : it.id
  const highestByGroup = new Map(ascending.map((it) => [groupOf(it), it]))
  const newestFirst = entries.filter(isTrimmedByCounter).sort((a, b) => b.timeMs - a.timeMs)
  return [...highestByGroup.values(), ...newestFirst.slice(0, 1)]
}
