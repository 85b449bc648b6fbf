import { compareDecimals, parseDecimal } from '../../metrology/formats/frozen/decimal.ts'
import type { BareRecord, SignedRecord } from '../../metrology/rules/pki/signed-record.ts'
import { energyValuesOf, exactText } from '../bills/index.ts'
import { isWithin, plausibleTimeOf, type Selection, timeOf } from './archive/archive-store.ts'
import { KEYS, type Key } from './store/keys.ts'
import {
  type Accepted,
  type CounterRange,
  containsCounter,
  type Finding,
  type FindingCode,
  type Seen,
  streamName,
} from './store/rows.ts'
import type { Change } from './store/store.ts'

/**
 * Maximum number of open counter gaps that a gateway tracks per key and stream.
 * @limit gaps. Beyond the limit: The oldest gap stays in the findings even if it is filled. Conflicts at counters up to
 * its end show only in a series.
 */
const GAPS_MAX = 256
/**
 * Maximum number of registers per key and stream whose last value a gateway remembers.
 * @bound registers. Beyond the limit: A decrease in any other register shows only in a series.
 */
const WATCHED_REGISTERS_MAX = 16

const NONE: readonly FindingCode[] = []

/** The parts of a record's content that `FindingTracker` needs. They are passed between threads as JSON. */
export interface TrackedFacts {
  readonly countsTransactions: boolean | undefined
  readonly firstCounter: number | undefined
  readonly isOfTransaction: boolean
  readonly values: readonly (readonly [register: string, kWh: string, isBegin: boolean])[]
}

export const trackedFactsOf = (record: BareRecord, signed: SignedRecord): TrackedFacts => ({
  countsTransactions: signed.countsTransactions,
  firstCounter: signed.firstCounter,
  isOfTransaction: signed.readings.some((it) => it.reason),
  values: energyValuesOf(record, signed)
    .values.filter(({ isFlagged }) => !isFlagged)
    .map(({ register, kWh, marks }) => [register, exactText(kWh), marks === 'begin']),
})

const gapsIn = (ranges: readonly CounterRange[]): readonly CounterRange[] =>
  ranges.slice(1).map(([low], index) => [(ranges[index] as CounterRange)[1] + 1, low - 1])

/** Adds a range to sorted ranges, and merges it with those that it overlaps or touches. */
function withRange(ranges: readonly CounterRange[], [first, last]: CounterRange): readonly CounterRange[] {
  const before = ranges.filter(([, high]) => high < first - 1)
  const after = ranges.filter(([low]) => low > last + 1)
  const touched = ranges.slice(before.length, ranges.length - after.length)
  return [...before, [Math.min(first, touched[0]?.[0] ?? first), Math.max(last, touched.at(-1)?.[1] ?? last)], ...after]
}

/** Removes a finding from the list. @returns whether it was listed */
export function dismiss(change: Change, key: Key<Finding>): boolean {
  const finding = change.get(key)
  if (finding === undefined) return false
  change.delete(key)
  change.counts.findings[finding.code] -= 1
  return true
}

/**
 * Tracks each instrument's counters and registers during one `Change` of the store, and lists counter conflicts,
 * counter gaps and decreasing values as findings.
 */
export class FindingTracker {
  readonly #change: Change
  readonly #read = new Map<string, Record<string, Seen>>()
  readonly #changed = new Set<string>()

  constructor(change: Change) {
    this.#change = change
  }

  #streams(instrument: string): Record<string, Seen> {
    const streams = this.#read.get(instrument) ?? this.#change.get(KEYS.seen(instrument)) ?? {}
    this.#read.set(instrument, streams)
    return streams
  }

  /** Returns whether a record with this counter may have arrived before. */
  hasSeen(accepted: Accepted, counter: number): boolean {
    return containsCounter(this.#streams(accepted.instrument)[streamName(accepted)]?.ranges ?? [], counter)
  }

  /** Tracks a record that is new to the store. @returns the codes of the findings that it reveals */
  note(accepted: Accepted, facts: TrackedFacts): readonly FindingCode[] {
    const { id, instrument, counter } = accepted
    if (counter === null) return NONE
    const streams = this.#streams(instrument)
    const name = streamName(accepted)
    const seen = streams[name] ?? { ranges: [], values: {}, timeMs: 0 }
    const highest = seen.ranges.at(-1)?.[1] ?? -1
    const found: FindingCode[] = []
    let { ranges, exactFrom } = seen
    if (containsCounter(ranges, counter)) {
      // The counter may be known from an earlier arrival of this same record, which the network refused or whose block
      // a recovery discarded. That is not a conflict.
      if (this.#change.get(KEYS.noted(id)) !== undefined) {
        this.#change.delete(KEYS.noted(id))
        return NONE
      }
      if (facts.countsTransactions !== true && counter >= (exactFrom ?? 0)) found.push('counter-conflict')
    } else {
      ranges = withRange(ranges, [Math.min(counter, facts.firstCounter ?? counter), counter])
      if (ranges.length > seen.ranges.length && seen.ranges.length > 0) found.push('counter-gap')
      if (ranges.length > 1 || seen.ranges.length > 1) this.#listGaps(accepted, gapsIn(seen.ranges), gapsIn(ranges))
      const [first, second] = ranges
      if (ranges.length > GAPS_MAX + 1 && first !== undefined && second !== undefined) {
        ranges = [[first[0], second[1]], ...ranges.slice(2)]
        exactFrom = second[0]
      }
    }
    const isNewest = counter >= highest
    const { values, hasDecreased } = isNewest
      ? updatedValues(seen.values, facts)
      : { values: seen.values, hasDecreased: false }
    // A register may reset when a transaction begins. After a counter gap, that reset may be in a missing record, so a
    // lower value proves nothing.
    const isComparable = counter > highest && (found.length === 0 || !facts.isOfTransaction)
    if (hasDecreased && isComparable) found.push('value-decreasing')
    for (const code of found) if (code !== 'counter-gap') this.#list(accepted, code, counter)
    // An erasure uses this time to decide whether the last values belong to its period.
    const timeMs = isNewest ? plausibleTimeOf(accepted) : seen.timeMs
    streams[name] = exactFrom === undefined ? { ranges, values, timeMs } : { ranges, values, timeMs, exactFrom }
    this.#changed.add(instrument)
    return found
  }

  #listGaps(accepted: Accepted, before: readonly CounterRange[], after: readonly CounterRange[]): void {
    const old = new Map(before)
    const current = new Map(after)
    for (const [first, last] of before) {
      if (current.get(first) !== last) dismiss(this.#change, KEYS.finding(accepted, first, 'counter-gap'))
    }
    for (const [first, last] of after) {
      if (old.get(first) !== last) this.#list(accepted, 'counter-gap', first, last - first + 1)
    }
  }

  #list(accepted: Accepted, code: FindingCode, counter: number, count = 1): void {
    const { instrument, key, stream, receivedMs } = accepted
    const row = KEYS.finding(accepted, counter, code)
    if (this.#change.get(row) === undefined) this.#change.counts.findings[code] += 1
    this.#change.put(row, { code, instrument, key, stream, counter, count, timeMs: timeOf(accepted), receivedMs })
  }

  /** Clears an instrument's last register values if they may come from an erased period, and saves the change. */
  forgetValues(selection: Selection): void {
    const streams = this.#streams(selection.instrument)
    for (const [name, seen] of Object.entries(streams)) {
      if (seen.timeMs < selection.fromMs) continue
      // `seen.timeMs` is the time of the newest record. With several registers, some values may come from an older
      // record, and that record may lie in the erased period.
      if (isWithin(selection, seen.timeMs) || Object.keys(seen.values).length > 1) {
        streams[name] = { ...seen, values: {} }
      }
      this.#changed.add(selection.instrument)
    }
    this.save()
  }

  save(): void {
    for (const instrument of this.#changed) this.#change.put(KEYS.seen(instrument), this.#streams(instrument))
  }
}

/** Returns each register's last value after applying a record, and whether any value decreased. */
function updatedValues(
  last: Seen['values'],
  facts: TrackedFacts,
): { readonly values: Seen['values']; readonly hasDecreased: boolean } {
  const values = { ...last }
  let hasDecreased = false
  for (const [register, kWh, isBegin] of facts.values) {
    const before = parseDecimal(values[register] ?? '')
    const now = parseDecimal(kWh)
    if (before === undefined && Object.keys(values).length >= WATCHED_REGISTERS_MAX) continue
    if (before !== undefined && now !== undefined && !isBegin && compareDecimals(now, before) < 0) hasDecreased = true
    values[register] = kWh
  }
  return { values, hasDecreased }
}
