import { HOUR_MS } from '../../../../base/units.ts'
import type { Reading } from '../../../formats/frozen/reading.ts'
import type { LastKnown } from '../record-quality.ts'
import type { SignedRecord } from '../signed-record.ts'
import { isBegin, isEnd, signedMs } from './transaction.ts'

/** Checks a record's times. Only signed times are used, so altering an unsigned time zone cannot cause a finding. */

/** UTC offsets of the westernmost and easternmost time zones, in milliseconds. */
export const ZONES = { west: -12 * HOUR_MS, east: 14 * HOUR_MS } as const

export type KnownTimes = Pick<LastKnown, 'recordTimeMs' | 'trustedTimeMs'>

/** Returns whether the signature covers local times without their zone. */
export const isLocal = (readings: readonly Reading[]): boolean => readings.some(({ localMs }) => localMs !== undefined)

/** Returns the tolerance for times that go backwards. Local time goes back an hour when daylight saving time ends. */
const slackMs = (isLocalTime: boolean): number => (isLocalTime ? HOUR_MS : 0)

const setTimes = (readings: readonly Reading[]): readonly number[] =>
  readings.map((it) => (it.clock === 'unknown' ? undefined : signedMs(it))).filter((it) => it !== undefined)

/** Returns whether time goes backwards within a register, or a transaction ends before it starts. */
export function goesBack(readings: readonly Reading[], lists: readonly (readonly Reading[])[]): boolean {
  const begin = readings.findIndex(isBegin)
  const transaction = begin < 0 ? [] : readings.slice(begin, begin + 1).concat(readings.slice(begin).find(isEnd) ?? [])
  const slack = slackMs(isLocal(readings))
  return [...lists, transaction]
    .map(setTimes)
    .some((times) => times.some((timeMs, index) => timeMs + slack < (times[index - 1] ?? timeMs)))
}

/**
 * Returns whether a clock was set while it was measuring a duration, which shows as an absolute time after a relative
 * one. The opposite order is normal: a transaction starts with any clock state, and ends with a time relative to that
 * start (OCMF, table 19).
 */
export const isClockSet = (lists: readonly (readonly Reading[])[]): boolean =>
  lists.some((list) =>
    list.some((it, i) => !isBegin(it) && it.clock !== 'relative' && list[i - 1]?.clock === 'relative'),
  )

/** The latest time that a record signs. */
export interface RecordTime extends Pick<SignedRecord, 'clock'> {
  readonly timeMs: number
  /** Set if the signature does not cover the time zone. */
  readonly isLocal: true | undefined
}

/** Returns a record's latest time, or `undefined` if it has none. */
export function timeOf(record: SignedRecord): RecordTime | undefined {
  const { readings, clock } = record
  const signed = readings.length === 0 ? [record.timeMs] : readings.map(signedMs)
  const timeMs = Math.max(...signed.filter((it) => it !== undefined))
  return Number.isFinite(timeMs) ? { timeMs, clock, isLocal: isLocal(readings) || undefined } : undefined
}

/** Compares a record's latest time with the network's time and with earlier records. */
export function judgeTime(
  time: RecordTime | undefined,
  { recordTimeMs, trustedTimeMs }: KnownTimes,
  latestMs = Number.POSITIVE_INFINITY,
): { readonly isInFuture: boolean; readonly isBeforeLast: boolean; readonly times: KnownTimes } {
  const isInFuture = time !== undefined && time.timeMs - (time.isLocal ? ZONES.east : 0) > latestMs
  // Do not remember an unreliable time, because later records would be compared with it and flagged.
  if (time === undefined || time.clock === 'unknown' || isInFuture) {
    return { isInFuture, isBeforeLast: false, times: { recordTimeMs, trustedTimeMs } }
  }
  const { timeMs } = time
  const isTrusted = time.clock === 'synchronized'
  const isBefore = (earlier: number | null): boolean =>
    earlier !== null && timeMs + slackMs(time.isLocal === true) < earlier
  return {
    isInFuture,
    isBeforeLast: isBefore(trustedTimeMs) || (!isTrusted && isBefore(recordTimeMs)),
    times: {
      recordTimeMs: timeMs,
      trustedTimeMs: isTrusted ? Math.max(timeMs, trustedTimeMs ?? timeMs) : trustedTimeMs,
    },
  }
}
