import { HOUR_MS } from '../../../base/units.ts'
import { isLocal, ZONES } from '../../../metrology/rules/pki/findings/times.ts'
import type { BareRecord, SignedRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { byCounter, type Counted } from './counters.ts'
import type { Period } from './findings.ts'
import { energyValuesOf } from './values.ts'

/**
 * Estimates the time of records whose meter signs no time zone, or whose clock was not set. Their energy is still
 * certain.
 */

/** Returns the UTC offset at an instant, in ms. */
export type OffsetAt = (timeMs: TimeMs) => number

/** The earliest plausible signing time. Clocks that were never set count from 1970 or from 2000. */
const PLAUSIBLE_MS_MIN = Date.UTC(2010, 0, 1)

/** Returns whether `timeMs` is a plausible signing time for a record that is known to have existed at `knownMs`. */
export const isPlausible = (timeMs: TimeMs, knownMs: TimeMs): boolean =>
  timeMs >= PLAUSIBLE_MS_MIN && timeMs <= knownMs + HOUR_MS

/**
 * For a record whose clock is marked as not set, returns the time stated for its last value, or `undefined` if it has
 * no energy value or that time is implausible.
 */
export function statedTimeOf(record: BareRecord, signed: SignedRecord, knownMs: TimeMs): TimeMs | undefined {
  const timeMs = energyValuesOf(record, signed).values.at(-1)?.timeMs
  return timeMs !== undefined && isPlausible(timeMs, knownMs) ? timeMs : undefined
}

export const hasUncertainTime = ({ timeMs, signed }: Counted): boolean => timeMs === 0 || isLocal(signed.readings)

/**
 * Returns a copy of a record with its most likely time, and the uncertainty of that time.
 * @param untilMs the end of the period for which the operator disclosed the record
 * @param offsetAt the time zone that the user specified, for a meter that signs none
 */
export function atLikelyTime(it: Counted, untilMs: TimeMs, offsetAt: OffsetAt | undefined): Counted {
  const { record, signed, closedMs } = it
  if (it.timeMs === 0) {
    const statedMs = statedTimeOf(record, signed, closedMs)
    if (statedMs !== undefined) return { ...it, timeMs: statedMs, uncertaintyMs: Number.POSITIVE_INFINITY }
    return { ...it, timeMs: Math.min(closedMs, untilMs - 1), uncertaintyMs: Number.POSITIVE_INFINITY, isUndated: true }
  }
  if (offsetAt === undefined) return { ...it, uncertaintyMs: ZONES.east - ZONES.west }
  const localMs = signed.readings.at(-1)?.localMs ?? it.timeMs
  // The offset depends on the very instant being computed. Estimating it first gives the right offset near a daylight
  // saving change.
  const estimateMs = localMs - offsetAt(localMs)
  const timeMs = localMs - offsetAt(estimateMs)
  const shiftMs = timeMs - it.timeMs
  // The uncertainty covers both the shift, because the operator may bill by the record's unsigned zone, and an extra
  // hour, because a meter may ignore daylight saving time.
  return { ...it, timeMs, shiftMs, uncertaintyMs: Math.abs(shiftMs) + HOUR_MS }
}

/**
 * Moves each undated record back to the time of the next record in its stream, if that is earlier. The undated record
 * must have been signed before any record with a higher counter.
 */
export function beforeSuccessors(counted: readonly Counted[]): readonly Counted[] {
  if (!counted.some(({ isUndated }) => isUndated)) return counted
  const nextMsByStream = new Map<string, TimeMs>()
  const moved = new Map<Counted, Counted>()
  for (const it of counted.toSorted(byCounter).reverse()) {
    const { stream } = it.signed
    const timeMs = it.isUndated ? Math.min(it.timeMs, nextMsByStream.get(stream) ?? it.timeMs) : it.timeMs
    nextMsByStream.set(stream, timeMs)
    moved.set(it, { ...it, timeMs })
  }
  return counted.map((it) => moved.get(it) ?? it)
}

/** Returns whether a record's time is so uncertain that it may really lie on the other side of a period boundary. */
export const mayCrossBoundary = ({ timeMs, uncertaintyMs }: Counted, { fromMs, toMs }: Period): boolean =>
  uncertaintyMs !== undefined && Math.min(Math.abs(timeMs - fromMs), Math.abs(timeMs - toMs)) <= uncertaintyMs
