import { crc32, deflateRawSync, inflateRawSync } from 'node:zlib'
import type { BareRecord } from '../../../metrology/rules/pki/signed-record.ts'
import {
  type ArchivedRecord,
  dateOf,
  type Erased,
  hasContent,
  hasPlausibleTime,
  type Run,
  type RunSummary,
} from '../archive/archive-store.ts'
import { idPrefix, KEYS, type Key } from './keys.ts'
import { type RunIndex, SUMMARY_CLOSINGS } from './rows.ts'
import type { Change, Rows } from './store.ts'

/** The closed records of an instrument: one compressed row per run, and an index of the runs. */

/**
 * A run whose JSON has fewer characters than this is stored uncompressed, because starting the compressor would cost
 * more than it saves.
 */
const COMPRESSED_LENGTH_MIN = 2_048
const COMPRESSED = 0

type ArchivedRow = readonly [
  timeMs: number,
  key: number,
  stream: string,
  counter: number | null,
  idHash: string,
  source: string,
  receivedMs: number,
  place: ArchivedRecord['place'] | null,
  record: BareRecord,
]
type EntryRow = ArchivedRow | readonly [timeMs: number, leaf: string]

export function rowOf(it: ArchivedRecord | Erased): EntryRow {
  if (!hasContent(it)) return [it.timeMs, it.leaf]
  const { id, timeMs, key, stream, counter, source, receivedMs, place = null, record } = it
  return [timeMs, key, stream, counter, id.slice(id.lastIndexOf('~') + 1), source, receivedMs, place, record]
}

export function entryOf(instrument: string, row: EntryRow): ArchivedRecord | Erased {
  if (row.length === 2) return { timeMs: row[0], leaf: row[1] }
  const [timeMs, key, stream, counter, idHash, source, receivedMs, place, record] = row
  const id = idPrefix(instrument, counter) + idHash
  return { id, instrument, key, stream, counter, timeMs, source, receivedMs, record, place: place ?? undefined }
}

export function decodeRun(instrument: string, bytes: Uint8Array): readonly (ArchivedRecord | Erased)[] {
  const text = (bytes[0] === COMPRESSED ? inflateRawSync(bytes.subarray(1)) : Buffer.from(bytes)).toString()
  return (JSON.parse(text) as readonly EntryRow[]).map((row) => entryOf(instrument, row))
}

/** Caches decoded runs, because a delivery may repeat every record in a run, and each one is looked up separately. */
const decoded = new WeakMap<Uint8Array, Run['entries']>()

export function readRun(
  rows: Rows,
  instrument: string,
  { sequence, part }: Pick<Run, 'sequence' | 'part'>,
): Run | undefined {
  const bytes = rows.get(KEYS.run(sequence, instrument, part))
  if (bytes === undefined) return undefined
  const entries = decoded.get(bytes) ?? decodeRun(instrument, bytes)
  decoded.set(bytes, entries)
  return { instrument, sequence, part, entries }
}

export function encodeRun(entries: Run['entries']): Uint8Array {
  const text = JSON.stringify(entries.map(rowOf))
  if (text.length < COMPRESSED_LENGTH_MIN) return Buffer.from(text)
  return Buffer.concat([Uint8Array.of(COMPRESSED), deflateRawSync(text, { level: 1 })])
}

const isEntryOf = ([sequence, part]: RunIndex[number], run: Pick<Run, 'sequence' | 'part'>): boolean =>
  sequence === run.sequence && part === run.part

export type TimeSpan = Pick<RunSummary, 'firstMs' | 'lastMs'>

/** Returns the span of all times under which a run's records can be looked up. It is empty if all are erased. */
export function spanOf({ entries }: Run): TimeSpan {
  const times = entries
    .filter(hasContent)
    .flatMap((it) => (hasPlausibleTime(it) ? it.timeMs : [dateOf(it) || it.receivedMs, it.receivedMs]))
  return { firstMs: Math.min(...times), lastMs: Math.max(...times) }
}

/**
 * Returns a span that covers both spans. A run keeps its span when entries are erased, because a series for that period
 * must still find and list them.
 */
export const joinSpans = (a: TimeSpan, b: TimeSpan): TimeSpan => ({
  firstMs: Math.min(a.firstMs, b.firstMs),
  lastMs: Math.max(a.lastMs, b.lastMs),
})

/** Stores a run and adds it to the index. Storing the same run again is safe. */
export function putRun(change: Change, run: Run, encoded: Uint8Array): void {
  const { instrument, sequence, part } = run
  const { firstMs, lastMs } = spanOf(run)
  const counters = run.entries.filter(hasContent).flatMap(({ counter }) => counter ?? [])
  const low = counters.length === 0 ? null : Math.min(...counters)
  const high = counters.length === 0 ? null : Math.max(...counters)
  const key = KEYS.runIndex(instrument, sequence)
  const index = change.get(key) ?? []
  if (index.some((it) => isEntryOf(it, run))) widenIndex(change, run, { firstMs, lastMs })
  else change.put(key, [...index, [sequence, part, firstMs, lastMs, low, high, crc32(encoded)]])
  change.put(KEYS.run(sequence, instrument, part), encoded)
}

/** Widens a run's time span in the index to include `span`. Does nothing if the run is not in the index. */
export function widenIndex(change: Change, run: Omit<Run, 'entries'>, span: TimeSpan): void {
  const key = KEYS.runIndex(run.instrument, run.sequence)
  const index = change.get(key) ?? []
  const entry = index.find((it) => isEntryOf(it, run))
  if (entry === undefined) return
  const [sequence, part, listedFirstMs, listedLastMs, low, high, checksum] = entry
  const { firstMs, lastMs } = joinSpans(summaryOf(entry), span)
  if (firstMs === listedFirstMs && lastMs === listedLastMs) return
  change.put(key, index.with(index.indexOf(entry), [sequence, part, firstMs, lastMs, low, high, checksum]))
}

export const indexEntryOf = (rows: Rows, run: Omit<Run, 'entries'>): RunIndex[number] | undefined =>
  rows.get(KEYS.runIndex(run.instrument, run.sequence))?.find((it) => isEntryOf(it, run))

export const isListed = (rows: Rows, run: Omit<Run, 'entries'>): boolean => indexEntryOf(rows, run) !== undefined

/** Takes a run out of the index. */
export function unlistRun(change: Change, instrument: string, sequence: number, part: number): void {
  const key = KEYS.runIndex(instrument, sequence)
  const rest = (change.get(key) ?? []).filter((it) => !isEntryOf(it, { sequence, part }))
  if (rest.length === 0) change.delete(key)
  else change.put(key, rest)
}

/** Yields the index of an instrument, newest run first. */
function* indexOf(rows: Rows, instrument: string): Generator<RunIndex[number]> {
  const { closed, dropped } = rows.counts.books
  for (let page = Math.floor((closed + 1) / SUMMARY_CLOSINGS); page >= Math.floor(dropped / SUMMARY_CLOSINGS); page--) {
    yield* (rows.get(KEYS.runIndex(instrument, page * SUMMARY_CLOSINGS)) ?? []).toReversed()
  }
}

const summaryOf = ([sequence, part, firstMs, lastMs]: RunIndex[number]): RunSummary => ({
  sequence,
  part,
  firstMs,
  lastMs,
})

export const summariesOf = (rows: Rows, instrument: string): readonly RunSummary[] =>
  [...indexOf(rows, instrument)].reverse().map(summaryOf)

/**
 * Yields the keys of an instrument's runs that may have a record with this counter, newest first. If `counter` is
 * `null`, `sequence` selects the closing.
 */
export function* runsWith(
  rows: Rows,
  instrument: string,
  counter: number | null,
  sequence?: number,
): Generator<Key<Uint8Array>> {
  if (counter === null && sequence === undefined) return
  for (const [runSequence, part, , , low, high] of indexOf(rows, instrument)) {
    const mayContain =
      counter === null ? runSequence === sequence : low !== null && high !== null && counter >= low && counter <= high
    if (mayContain) yield KEYS.run(runSequence, instrument, part)
  }
}
