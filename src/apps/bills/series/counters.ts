import { equalBytes } from '../../../base/bytes.ts'
import { isBegin, isEnd, leavesOpen } from '../../../metrology/rules/pki/findings/transaction.ts'
import type { SignedRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { Period, SeriesFinding } from './findings.ts'
import type { Shown } from './proof.ts'

/** Checks that the signed counters of a series run unbroken from one boundary of its period to the other. */

/** A record that an entitled key has signed, with its counter and its time. */
export interface Counted extends Shown {
  readonly counter: number
  readonly signed: SignedRecord
  /** Identifies the record's charging session, for formats that do not sign a session's start and end. */
  readonly session?: string | undefined
  /** How far the true time may be from `timeMs`. Absent if the meter has signed a reliable time. */
  readonly uncertaintyMs?: number
  /** How far the record's times were shifted by applying the time zone that the user specified, in ms. */
  readonly shiftMs?: number
  /** Set if the times in the record are implausible. All its values are then treated as measured at `timeMs`. */
  readonly isUndated?: boolean
}

/** A run of records with the same key and consecutive counters. */
export interface SeriesSegment {
  readonly stream: string
  readonly key: number
  readonly firstCounter: number
  readonly lastCounter: number
  /** Times of its first and last record. */
  readonly firstMs: TimeMs
  readonly lastMs: TimeMs
}

/** The records of one stream (one counter sequence of an instrument), sorted by key and counter, without duplicates. */
export type Stream = readonly Counted[]

export interface Counters {
  /** Sorted by stream name. */
  readonly streams: readonly Stream[]
  readonly segments: readonly SeriesSegment[]
  /**
   * The inclusive time range that all streams cover. Each stream covers the time between its two records that enclose
   * the period. If such a record is missing, the period's boundary is used instead.
   */
  readonly firstMs: TimeMs
  readonly lastMs: TimeMs
  readonly findings: readonly SeriesFinding[]
}

export const byCounter = (a: Pick<Counted, 'key' | 'counter' | 'timeMs'>, b: typeof a): number =>
  a.key - b.key || a.counter - b.counter || a.timeMs - b.timeMs

type Span = Readonly<Record<'beginMs' | 'endMs', TimeMs>>

/**
 * Returns whether `after` holds a complete charge that follows the one in `before`. This orders the records of meters
 * that write the same counter into every record.
 */
export function isNextCharge(before: SignedRecord, after: SignedRecord): boolean {
  const [first, second] = [before, after].map(({ readings }) => ({
    beginMs: readings.find(isBegin)?.timeMs ?? Number.NaN,
    endMs: readings.findLast(isEnd)?.timeMs ?? Number.NaN,
  })) as [Span, Span]
  return first.beginMs < second.beginMs && first.endMs <= second.beginMs && second.beginMs <= second.endMs
}

/** Returns whether no counter is missing between two records. */
export function follows(before: Counted, { key, counter, signed }: Counted): boolean {
  const step = (signed.firstCounter ?? counter) - before.counter
  return step === 1 || (step < 1 && key === before.key && !isNextCharge(before.signed, signed))
}

/** Returns the index just before the first item later than `timeMs`, or the last index if no item is later. */
export function lastUntil(items: readonly { readonly timeMs: TimeMs }[], timeMs: TimeMs): number {
  const later = items.findIndex((item) => item.timeMs > timeMs)
  return (later === -1 ? items.length : later) - 1
}

/**
 * Returns the indexes of the two items that enclose a period. The first index is just before the first item that is
 * later than the period's start. The second is just after the last item that is earlier than the period's end. If one
 * does not exist, its index is just outside the list.
 */
export function enclosing(
  items: readonly { readonly timeMs: TimeMs }[],
  { fromMs, toMs }: Period,
): readonly [number, number] {
  return [lastUntil(items, fromMs), items.findLastIndex(({ timeMs }) => timeMs < toMs) + 1]
}

export function judgeCounters(counted: readonly Counted[], period: Period): Counters {
  const findings: SeriesFinding[] = []
  const names = [...new Set(counted.map(({ signed }) => signed.stream))].sort()
  const streams: Stream[] = []
  for (const name of names) {
    const records = counted.filter(({ signed }) => signed.stream === name)
    streams.push(distinct(records, findings))
  }
  const segments: SeriesSegment[] = []
  const begins: TimeMs[] = []
  const ends: TimeMs[] = []
  // A series without records is judged as one empty stream, so that both boundaries are reported as unproven.
  for (const stream of streams.length === 0 ? [[]] : streams) {
    const [low, high] = enclosing(stream, period)
    if (low < 0) findings.push({ code: 'begin-unproven', timeMs: period.fromMs })
    if (high >= stream.length) findings.push({ code: 'end-unproven', timeMs: period.toMs })
    begins.push(stream[low]?.timeMs ?? period.fromMs)
    ends.push(stream[high]?.timeMs ?? period.toMs)
    addSegments(stream.slice(Math.max(0, low), high + 1), period, segments, findings)
  }
  return { streams, segments, firstMs: Math.max(...begins), lastMs: Math.min(...ends), findings }
}

/**
 * Sorts a stream's records and drops exact duplicates. Reports each duplicate, and each counter that different records
 * share, unless the meter counts transactions or uses a constant counter.
 */
function distinct(records: readonly Counted[], findings: SeriesFinding[]): Stream {
  const stream: Counted[] = []
  const isConstant = records.every(({ counter }) => counter === records[0]?.counter)
  for (const it of records.toSorted(byCounter)) {
    const before = stream.at(-1)
    const { counter, timeMs, signed } = it
    if (before?.key === it.key && before.counter === counter) {
      const seals = before.signed.seals
      if (signed.seals.every(({ bytes }, index) => equalBytes(bytes, seals[index]?.bytes ?? new Uint8Array()))) {
        findings.push({ code: 'record-repeated', timeMs, counter })
        continue
      }
      // Some meters count transactions instead of records, so all records of one transaction have the same counter.
      const isProgress = signed.countsTransactions === true && leavesOpen(before.signed.readings) === true
      const isNext = isConstant && isNextCharge(before.signed, signed)
      if (!isProgress && !isNext) findings.push({ code: 'counter-conflict', timeMs, counter })
    }
    stream.push(it)
  }
  return stream
}

/** Splits records into segments, and reports each break between two of them. */
function addSegments(records: Stream, period: Period, segments: SeriesSegment[], findings: SeriesFinding[]): void {
  for (const [index, it] of records.entries()) {
    const { key, counter, timeMs, signed } = it
    const before = records[index - 1]
    const finding = before && breakBetween(before, it, period)
    if (finding !== undefined) findings.push(finding)
    const current = segments.at(-1)
    if (before !== undefined && finding === undefined && current !== undefined) {
      segments[segments.length - 1] = { ...current, lastCounter: counter, lastMs: timeMs }
    } else {
      const { stream } = signed
      segments.push({ stream, key, firstCounter: counter, lastCounter: counter, firstMs: timeMs, lastMs: timeMs })
    }
  }
}

/**
 * Returns why two consecutive records of a stream belong to different segments, or `undefined` if they belong to the
 * same one.
 */
function breakBetween(before: Counted, after: Counted, { toMs }: Period): SeriesFinding | undefined {
  const { key, counter, timeMs, signed } = after
  // The clock jumped back into the period. Records dated after the period's end may be hidden, so report a break even
  // if the counters look consecutive.
  if (before.timeMs > toMs && timeMs <= toMs) return { code: 'counter-restarted', timeMs, counter }
  if (follows(before, after)) return key === before.key ? undefined : { code: 'key-changed', timeMs, counter }
  const count = (signed.firstCounter ?? counter) - before.counter - 1
  if (count > 0 && timeMs >= before.timeMs) {
    return { code: 'counter-gap', timeMs: before.timeMs, counter: before.counter + 1, count }
  }
  return { code: 'counter-restarted', timeMs, counter }
}
