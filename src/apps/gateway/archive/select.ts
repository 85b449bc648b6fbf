import { type Reading, reportsError } from '../../../metrology/formats/frozen/reading.ts'
import { namesUser, sessionOf } from '../../../metrology/formats/user.ts'
import { endsEarlier, isBegin } from '../../../metrology/rules/pki/findings/transaction.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { Period } from '../../bills/index.ts'
import { byCounter, isNextCharge } from '../../bills/index.ts'
import {
  type ArchivedRecord,
  dateOf,
  type Erased,
  hasContent,
  hasPlausibleTime,
  isWithin,
  signedOf,
  timeOf,
} from './archive-store.ts'

/**
 * Chooses the records that a series discloses: all those in the period, and only as many others as a verifier needs.
 */

export interface Selected {
  readonly shown: ReadonlySet<ArchivedRecord>
  /**
   * The time range that the selection depends on. The selection is complete only if the entries passed to `select`
   * include every entry in this range. A bound is infinite if those entries contain no boundary record for that side of
   * the period.
   */
  readonly firstMs: TimeMs
  readonly lastMs: TimeMs
}

type Counted = ArchivedRecord & { readonly counter: number }

export function select(entries: readonly (ArchivedRecord | Erased)[], period: Period): Selected {
  // A record without a signed time is replaced by a copy whose time is its `dateOf`. This map gives the original for
  // each copy.
  const originals = new Map(
    entries.filter(hasContent).map((it) => [it.timeMs > 0 ? it : { ...it, timeMs: dateOf(it) }, it]),
  )
  const erased = entries.filter((it) => !hasContent(it)).map(({ timeMs }) => timeMs)
  const { shown, ...times } = selectByDate([...originals.keys()], erased, period)
  return { shown: new Set([...shown].map((it) => originals.get(it) ?? it)), ...times }
}

/** @param erased the times of the erased entries */
function selectByDate(all: readonly ArchivedRecord[], erased: readonly TimeMs[], period: Period): Selected {
  const { fromMs, toMs } = period
  const shown = new Set(all.filter((it) => isWithin(period, timeOf(it))))
  // A record with an implausible time cannot serve as a boundary, unless the period itself contains such records.
  const isImplausible = (it: ArchivedRecord): boolean => it.timeMs > 0 && !hasPlausibleTime(it)
  const candidates = [...shown].some(isImplausible) ? all : all.filter((it) => !isImplausible(it))
  const names = new Set((shown.size > 0 ? [...shown] : candidates).map(({ stream }) => stream))
  /** For each stream, the time range that the verifier needs. */
  const bounds: (readonly [TimeMs, TimeMs])[] = []
  let shownFromMs = fromMs
  for (const name of names) {
    const isOfStream = (it: ArchivedRecord): it is Counted => it.stream === name && it.timeMs > 0 && it.counter !== null
    const stream = candidates.filter(isOfStream)
    if (stream.length === 0) continue
    // The nearest entry may be an erased one. Stop there: the record beyond it would prove nothing, and may belong to
    // another customer.
    const times = [...stream.map(({ timeMs }) => timeMs), ...erased.filter((timeMs) => timeMs > 0)]
    const beforeMs = times.reduce((best, it) => (it <= fromMs && it > best ? it : best), Number.NEGATIVE_INFINITY)
    const afterMs = times.reduce((best, it) => (it >= toMs && it < best ? it : best), Number.POSITIVE_INFINITY)
    const beginMs = withOtherRegisters(stream, beforeMs, -1)
    const endMs = withOtherRegisters(stream, afterMs, 1)
    stream.sort(byCounter)
    const own = stream.filter(({ timeMs }) => timeMs >= beginMs && timeMs <= endMs)
    const begun = beginOfTransaction(stream, own, period)
    const needed = [...(begun ?? []), ...own]
    shownFromMs = needed.reduce((it, { timeMs }) => Math.min(it, timeMs), shownFromMs)
    bounds.push([begun === undefined ? Number.NEGATIVE_INFINITY : Math.min(beginMs, shownFromMs), endMs])
    for (const it of [...needed, ...secondVersions(all.filter(isOfStream), needed)]) shown.add(it)
  }
  if (bounds.length === 0) return { shown, ...(shown.size > 0 ? { firstMs: fromMs, lastMs: toMs } : NOTHING_FOUND) }
  // Also show the records of all other streams in this range, because the verifier rejects any hidden entry between the
  // records from which the energy is computed.
  const ends = bounds.map(([, endMs]) => endMs)
  const range = { fromMs: shownFromMs, toMs: Math.min(...ends.map((it) => (Number.isFinite(it) ? it : toMs))) + 1 }
  for (const it of candidates) if (isWithin(range, it.timeMs)) shown.add(it)
  return { shown, firstMs: Math.min(...bounds.map(([beginMs]) => beginMs)), lastMs: Math.max(...ends) }
}

const NOTHING_FOUND = { firstMs: Number.NEGATIVE_INFINITY, lastMs: Number.POSITIVE_INFINITY } as const

/** Maximum duration of one readout by a meter that signs each register in a separate record. */
const SAME_MOMENT_MS = 60_000
/** Maximum number of records in one readout by a meter that signs each register in a separate record. */
const SAME_MOMENT_RECORDS_MAX = 16

/**
 * Some meters sign each register in a separate record, in quick succession. This widens a boundary to cover the whole
 * readout, so that every register has a reading, and returns the time of the outermost record.
 */
function withOtherRegisters(stream: readonly Counted[], nearestMs: TimeMs, direction: 1 | -1): TimeMs {
  const distanceOf = ({ timeMs }: Counted): number => direction * (timeMs - nearestMs)
  const near = stream.filter((it) => distanceOf(it) >= 0 && distanceOf(it) <= SAME_MOMENT_MS)
  if (near.length < 2) return nearestMs
  const seen = new Set<string | undefined>()
  let outermostMs = nearestMs
  for (const it of near.sort((a, b) => distanceOf(a) - distanceOf(b)).slice(0, SAME_MOMENT_RECORDS_MAX)) {
    const readings = readingsOf(it)
    if (readings.length === 0 || readings.some(({ obis, reason }) => seen.has(obis) || reason !== undefined)) break
    for (const { obis } of readings) seen.add(obis)
    outermostMs = it.timeMs
  }
  return outermostMs
}

/**
 * Returns the records that conflict with a needed record by reusing its counter, regardless of their time. A record is
 * left out if its counter is consecutive with that of a neighbour in time, other than a needed record. In that case the
 * counter has wrapped around, and the record may belong to another customer.
 */
function secondVersions(stream: readonly Counted[], needed: readonly Counted[]): readonly Counted[] {
  const counters = new Set(needed.map(({ key, counter }) => `${key} ${counter}`))
  const own = new Set(needed)
  const byTime = stream.toSorted((a, b) => a.timeMs - b.timeMs)
  const continues = (before: Counted | undefined, after: Counted | undefined): boolean =>
    before !== undefined && after?.key === before.key && after.counter === before.counter + 1
  const unlessNeeded = (it: Counted | undefined): Counted | undefined => (it && own.has(it) ? undefined : it)
  return byTime.filter((it, i) => {
    if (own.has(it) || !counters.has(`${it.key} ${it.counter}`)) return false
    const before = unlessNeeded(byTime[i - 1])
    const after = unlessNeeded(byTime[i + 1])
    return !continues(before, it) && !continues(it, after) && contradicts(it, needed)
  })
}

/**
 * Returns whether a record conflicts with one of `others` by having the same counter. If a meter's counter never
 * changes, an equal counter alone is not a conflict.
 */
function contradicts(record: ArchivedRecord, others: readonly ArchivedRecord[]): boolean {
  const ofStream = others.filter(({ stream, key }) => stream === record.stream && key === record.key)
  const rivals = ofStream.filter(({ counter }) => counter !== null && counter === record.counter)
  if (rivals.length < ofStream.length || rivals.length === 0) return rivals.length > 0
  // The meter's counter never changes, so check instead that the charging sessions follow one another. Only the
  // sessions just before and after this record can overlap it.
  const own = signedOf(record)
  const before = rivals.filter(({ timeMs }) => timeMs <= record.timeMs).at(-1)
  const after = rivals.find(({ timeMs }) => timeMs > record.timeMs)
  const [earlier, later] = [before, after].map((it) => it && signedOf(it))
  if (own === undefined) return true
  return (earlier !== undefined && !isNextCharge(earlier, own)) || (later !== undefined && !isNextCharge(own, later))
}

/**
 * Returns the records that match a filter, plus those that cast doubt on them: conflicting records with the same
 * counter, and meter errors that name no user.
 */
export function filtered(
  shown: ReadonlySet<ArchivedRecord>,
  only: (it: ArchivedRecord) => boolean,
): ReadonlySet<ArchivedRecord> {
  const byTime = [...shown].sort((a, b) => a.timeMs - b.timeMs)
  const selected = byTime.filter(only)
  const counters = new Set(selected.map(({ counter }) => counter))
  const isNeeded = (it: ArchivedRecord): boolean =>
    only(it) ||
    (counters.has(it.counter) && contradicts(it, selected)) ||
    (readingsOf(it).some(reportsError) && !namesUser(it.record))
  return new Set(byTime.filter(isNeeded))
}

const readingsOf = (archived: ArchivedRecord): readonly Reading[] => signedOf(archived)?.readings ?? []

function sessionIn(archived: ArchivedRecord | undefined): string | undefined {
  const signed = archived && signedOf(archived)
  return signed && sessionOf(archived.record.format, signed)
}

/**
 * Returns the earlier records of a charging transaction that is open at the start of the period and ends within it. In
 * formats with sessions, it need not end within the period. The result is empty if there is no such transaction, and
 * `undefined` if its start is not in `stream`.
 */
function beginOfTransaction(
  stream: readonly Counted[],
  own: readonly Counted[],
  period: Period,
): readonly Counted[] | undefined {
  const [first] = own
  // Skip the stream `ocmf-F`, which has no transactions. Parsing a month of its records would cost more than the rest
  // of the selection.
  if (first === undefined || first.stream === 'ocmf-F') return []
  const before = stream.slice(0, stream.indexOf(first))
  const session = sessionIn(first)
  if (session !== undefined && session === sessionIn(own[1])) {
    // In formats with sessions, no signed field marks a session's first record. Include the last record of the previous
    // session, which proves where this one starts.
    const other = before.findLastIndex((earlier) => sessionIn(earlier) !== session)
    return other === -1 ? undefined : before.slice(other)
  }
  for (const it of own) {
    const readings = readingsOf(it)
    if (endsEarlier(readings) && isWithin(period, it.timeMs)) {
      const begin = before.findLastIndex((earlier) => readingsOf(earlier).some(isBegin))
      return begin === -1 ? undefined : before.slice(begin)
    }
    if (readings.some(isBegin) || readings.every(({ reason }) => reason === undefined)) break
  }
  return []
}
