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
const slackMs = (readings: readonly Reading[]): number => (isLocal(readings) ? HOUR_MS : 0)

const setTimes = (readings: readonly Reading[]): readonly number[] =>
  readings.map((it) => (it.clock === 'unknown' ? undefined : signedMs(it))).filter((it) => it !== undefined)

/** Returns whether time goes backwards within a register, or a transaction ends before it starts. */
export function goesBack(readings: readonly Reading[], lists: Iterable<readonly Reading[]>): boolean {
  const begin = readings.findIndex(isBegin)
  const transaction = begin < 0 ? [] : readings.slice(begin, begin + 1).concat(readings.slice(begin).find(isEnd) ?? [])
  const slack = slackMs(readings)
  return [...lists, transaction]
    .map(setTimes)
    .some((times) => times.some((timeMs, index) => timeMs + slack < (times[index - 1] ?? timeMs)))
}

/**
 * Returns whether a clock was set while it was measuring a duration, which shows as an absolute time after a relative
 * one. The opposite order is normal: a transaction starts with any clock state, and ends with a time relative to that
 * start (OCMF, table 19).
 */
export const isClockSet = (lists: Iterable<readonly Reading[]>): boolean =>
  [...lists].some((list) =>
    list.some((it, i) => !isBegin(it) && it.clock !== 'relative' && list[i - 1]?.clock === 'relative'),
  )

/** Compares a record's latest time with the network's time and with earlier records. */
export function judgeTime(
  record: SignedRecord,
  { recordTimeMs, trustedTimeMs }: KnownTimes,
  latestMs = Number.POSITIVE_INFINITY,
): { readonly isInFuture: boolean; readonly isBeforeLast: boolean; readonly times: KnownTimes } {
  const { readings, clock } = record
  const signed = readings.length === 0 ? [record.timeMs] : readings.map(signedMs)
  const timeMs = Math.max(...signed.filter((it) => it !== undefined))
  const isInFuture = timeMs - (isLocal(readings) ? ZONES.east : 0) > latestMs
  // Do not remember an unreliable time, because later records would be compared with it and flagged.
  if (!Number.isFinite(timeMs) || clock === 'unknown' || isInFuture) {
    return { isInFuture, isBeforeLast: false, times: { recordTimeMs, trustedTimeMs } }
  }
  const isTrusted = clock === 'synchronized'
  const earlier = [trustedTimeMs, isTrusted ? null : recordTimeMs]
  return {
    isInFuture,
    isBeforeLast: earlier.some((it) => it !== null && timeMs + slackMs(readings) < it),
    times: {
      recordTimeMs: timeMs,
      trustedTimeMs: isTrusted ? Math.max(timeMs, trustedTimeMs ?? timeMs) : trustedTimeMs,
    },
  }
}
