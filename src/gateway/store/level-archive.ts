import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { TimeMs } from '../../types/index.js'
import {
  type ArchiveStore,
  type Books,
  type Bucket,
  type Closing,
  type Cut,
  type Erasure,
  isKept,
  type Kept,
  type Run,
  type RunSummary,
  type Selection,
} from '../archive/archive-store.js'
import { anchorsOf, forget, forgetBatch, recordsIn, unclosedOf } from './anchored.js'
import { erase, finishErasure, purgeDeliveries } from './erase.js'
import { migrate } from './migrate.js'
import { KEYS, RANGES, runOfKey } from './rows.js'
import { decodeRun, deleteRun, putRun, readRun, summariesOf } from './runs.js'
import { Spill } from './spill.js'
import { need, type Store } from './store.js'

/** Rows that are deleted in one write. */
const ROWS_AT_ONCE = 64
/** A gateway spends at most about this share of its time on removing the second deliveries of erased records. */
const PURGE_SHARE = 0.1

/** The archive in the data folder of a gateway. It shares its LevelDB with the records that are not closed yet. */
export class LevelArchive implements ArchiveStore {
  readonly #store: Store
  readonly #spillFolder: string
  #purgeMs = 0

  /** @param folder the data folder */
  constructor(store: Store, folder: string) {
    this.#store = store
    this.#spillFolder = join(folder, 'closing')
    rmSync(this.#spillFolder, { recursive: true, force: true })
  }

  async books(): Promise<Books> {
    return this.#store.counts.books
  }

  saveBooks(changed: Partial<Books>): Promise<void> {
    return this.#store.update(({ counts }) => {
      counts.books = { ...counts.books, ...changed }
    })
  }

  async closing(sequence: number): Promise<Closing | undefined> {
    return this.#store.get(KEYS.closing(sequence))
  }

  saveClosing(closing: Closing): Promise<void> {
    return this.#store.update((change) => change.put(KEYS.closing(closing.sequence), closing))
  }

  async openCut(): Promise<Cut | undefined> {
    return this.#store.counts.cut ?? undefined
  }

  async cut(nowMs: TimeMs): Promise<Cut> {
    const store = this.#store
    const { done, closedDone, instruments } = store.counts
    const rows = { first: Math.max(done.first, closedDone), next: done.next }
    let records = 0
    let anchoredMs = 0
    for (let number = rows.first; number < rows.next; number++) {
      const row = need(store, KEYS.done(number))
      records += 'batch' in row ? row.batch.count : row.ids.length
      for (const { timeMs } of anchorsOf(store, row)) anchoredMs = Math.max(anchoredMs, timeMs)
      if (number % ROWS_AT_ONCE === 0) await nextTurn()
    }
    const cut = { records, instruments, anchoredMs: anchoredMs || nowMs, rows }
    await store.update(({ counts }) => {
      counts.cut = cut
      counts.books = { ...counts.books, sinceMs: nowMs }
    })
    return cut
  }

  async *recordsOfCut(prefixBits: number): AsyncGenerator<Iterable<readonly Kept[]>> {
    const store = this.#store
    const { first = 0, next = 0 } = store.counts.cut?.rows ?? {}
    const spill = new Spill(this.#spillFolder, prefixBits)
    try {
      for (let number = first; number < next; number++) {
        for (const records of recordsIn(store, need(store, KEYS.done(number)))) {
          for (const it of records) if (it.isClosed !== true) spill.add(it)
          await nextTurn()
        }
      }
      for (let prefix = 0; prefix < 2 ** prefixBits; prefix++) yield spill.take(prefix)
    } finally {
      spill.remove()
    }
  }

  saveRuns(runs: readonly Run[]): Promise<void> {
    return this.#store.update((change) => {
      for (const run of runs) {
        putRun(change, run)
        // The index of the runs now finds a record by its counter. A single record keeps its row, which has the receipt.
        for (const { id, counter, place } of run.entries.filter(isKept)) {
          if (place === undefined) continue
          if (counter === null) change.put(KEYS.record(id), { sequence: run.sequence })
          else change.delete(KEYS.record(id))
        }
      }
    })
  }

  saveBuckets(sequence: number, part: keyof Bucket, first: number, rows: readonly Uint8Array[]): Promise<void> {
    return this.#store.update((change) => {
      for (const [index, row] of rows.entries()) change.putBytes(KEYS.bucket(sequence, part, first + index), row)
    })
  }

  commit(closing: Closing): Promise<void> {
    return this.#store.update((change) => {
      const { counts } = change
      const { sequence } = closing
      counts.closedDone = counts.cut?.rows.next ?? counts.closedDone
      counts.cut = null
      counts.books = { ...counts.books, closed: sequence }
      change.put(KEYS.closing(sequence), closing)
      change.put(KEYS.closedDone(sequence), counts.closedDone)
    })
  }

  async summaries(instrument: string): Promise<readonly RunSummary[]> {
    return summariesOf(this.#store, instrument)
  }

  async run(instrument: string, summary: RunSummary): Promise<Run | undefined> {
    return readRun(this.#store, instrument, summary)
  }

  unclosed(instrument: string): AsyncIterable<Kept> {
    return unclosedOf(this.#store, instrument)
  }

  async bucket(sequence: number, prefix: number): Promise<Bucket | undefined> {
    const [chains, branch] = (['chains', 'branch'] as const).map((it) =>
      this.#store.bytes(KEYS.bucket(sequence, it, prefix)),
    )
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

  async settle(): Promise<void> {
    const store = this.#store
    await migrate(store)
    await this.#deletePages()
    await finishErasure(store)
    if (!store.counts.isPurgeDue || performance.now() < this.#purgeMs) return
    const startMs = performance.now()
    await purgeDeliveries(store)
    this.#purgeMs = startMs + (performance.now() - startMs) / PURGE_SHARE
  }

  /** Deletes the pages whose records are in runs now. Their leaves stay, for the proofs of batches. */
  async #deletePages(): Promise<void> {
    const store = this.#store
    let lastPage: number | undefined
    while (Math.max(store.counts.pagedDone, store.counts.done.first) < store.counts.closedDone) {
      await store.update((change) => {
        const { counts } = change
        const first = Math.max(counts.pagedDone, counts.done.first)
        counts.pagedDone = Math.min(first + ROWS_AT_ONCE, counts.closedDone)
        for (let number = first; number < counts.pagedDone; number++) {
          const done = need(change, KEYS.done(number))
          if (!('batch' in done)) continue
          lastPage = done.batch.lastPage
          for (let page = done.batch.firstPage; page <= done.batch.lastPage; page++) {
            // A record that was closed before a recovery moved it into a batch has a page of its own, and no other place.
            const isOwn = change.counts.recoveries.length > 0 && change.get(KEYS.page(page))?.some((it) => it?.isClosed)
            if (isOwn !== true) change.delete(KEYS.page(page))
          }
        }
      })
    }
    if (lastPage !== undefined) await store.compact([{ ...RANGES.pages, lt: KEYS.page(lastPage) }, RANGES.records('')])
  }

  async holds(): Promise<readonly Selection[]> {
    return this.#store.get(KEYS.holds) ?? []
  }

  saveHolds(holds: readonly Selection[]): Promise<void> {
    return this.#store.update((change) => change.put(KEYS.holds, holds))
  }

  async expire(sequence: number, held: ReadonlySet<string>): Promise<number> {
    const store = this.#store
    let records = 0
    for await (const keys of store.keys(RANGES.runs(sequence), ROWS_AT_ONCE)) {
      await store.update((change) => {
        for (const key of keys) {
          const { instrument, part } = runOfKey(key)
          if (held.has(instrument)) continue
          const kept = decodeRun(instrument, change.bytes(key) as Uint8Array).filter(isKept)
          for (const it of kept) forget(change, it)
          deleteRun(change, instrument, sequence, part)
          records += kept.length
        }
      })
    }
    if (records > 0) await store.compact([RANGES.runs(sequence)])
    return records
  }

  async drop(sequence: number): Promise<void> {
    const store = this.#store
    for await (const keys of store.keys(RANGES.buckets(sequence - 1), 16 * ROWS_AT_ONCE)) {
      await store.update((change) => {
        for (const key of keys) change.delete(key)
      })
    }
    for (const next = need(store, KEYS.closedDone(sequence)); store.counts.done.first < next; ) {
      await store.update((change) => {
        const { counts } = change
        const key = KEYS.done(counts.done.first++)
        const done = need(change, key)
        for (const { height } of anchorsOf(change, done)) counts.trimmedHeight = Math.max(counts.trimmedHeight, height)
        if ('batch' in done) forgetBatch(change, done.batch)
        else for (const id of done.ids) change.delete(KEYS.record(id))
        change.delete(key)
      })
    }
  }
}
