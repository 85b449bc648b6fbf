import { isProblem } from '../../formats/frozen/problem.js'
import { reportsError } from '../../formats/frozen/reading.js'
import {
  isBeginMissing,
  isClockChanged,
  isDecreasing,
  isRegisterChanged,
  isTimeDecreasing,
  NOTHING_BEFORE,
  type SessionBefore,
} from './session-quality.js'
import type { SignedRecord } from './signed-record.js'

/**
 * Concerns about a record whose signature is good. This is the third verdict, next to the cryptographic and the legal
 * one. No finding makes a record invalid, and all of them are reported.
 */

export const QUALITY_FINDINGS = {
  'counter-gap': 'Counters before this record were not anchored.',
  'counter-not-new': 'The counter is not greater than that of the last anchored record.',
  'counter-not-signed': 'The signature does not cover the counter.',
  'time-not-signed': 'The signature does not cover a time.',
  'clock-not-synchronized': 'The clock of the instrument was not synchronized.',
  'time-in-future': 'The time of the record is ahead of the network.',
  'time-backwards':
    'A time is before an earlier one: within the record, or before the latest trusted time of the anchored records.',
  'clock-changed': 'Some times are relative to the start of the clock and others are not, so they cannot be compared.',
  'serial-differs': 'The record contains other serial numbers than that of the instrument.',
  'serial-missing': 'The record contains no serial number, although the instrument has a registered one.',
  'meter-not-good': 'The record reports an error of the meter, or quantities that cannot be billed.',
  'value-decreasing': 'A register that can only increase has decreased, within the record or since the last one.',
  'register-changed': 'A transaction ends with another register or unit than it began with.',
  'begin-missing': 'A transaction ends whose begin is not known.',
  'unit-unknown': 'A value has an unknown unit.',
  'quantity-unreadable':
    'The message contains a value with a unit that is not a valid D-SI quantity, or an invalid OBIS code.',
  'partly-unreadable': 'A part of the record cannot be interpreted. The signature covers it.',
  'version-unknown': 'The record states another major version of its format. Its meaning can be different.',
  'signature-not-der': 'The signature is good, but not in the DER encoding that the format requires.',
  'weak-curve': 'The curve of the key provides less than 112 bits of security.',
} as const

export type QualityFinding = keyof typeof QUALITY_FINDINGS

/** State that is kept from the anchored records with the same counter. */
export interface LastKnown extends SessionBefore {
  readonly counter: number
  /** Time of the last record, if its clock was set. */
  readonly recordTimeMs: number | null
  /** Latest time of a clock that was synchronized or ran since, and that was not in the future. */
  readonly trustedTimeMs: number | null
}

/** Data with which a record is compared. */
export interface QualityContext {
  readonly curve: string
  readonly serial: string | null
  /** Last record of the same counter. */
  readonly last: LastKnown | undefined
  /** Latest time that the network considers possible. `undefined`: unknown. */
  readonly latestMs: number | undefined
}

/** Returns which findings apply to a record by itself. They are the same in all versions of the contract. */
export function ownFindings(record: SignedRecord, { serial, curve }: QualityContext) {
  const { timeMs, clock, readings, serials } = record
  return {
    'counter-not-signed': !record.counterSigned,
    'time-not-signed': timeMs === undefined,
    'clock-not-synchronized': clock === 'unknown' || clock === 'informative',
    'serial-differs': serial !== null && serials !== undefined && serials.length > 0 && !serials.includes(serial),
    'serial-missing': serial !== null && serials?.length === 0,
    'meter-not-good': readings.some((reading) => reportsError(reading) || reading.reason === 'X'),
    'unit-unknown': readings.some(({ value, unit }) => value !== undefined && unit === undefined),
    'quantity-unreadable': record.quantity !== undefined && isProblem(record.quantity),
    'partly-unreadable': record.notes.length > 0,
    'version-unknown': !record.isVersionKnown,
    'signature-not-der': !record.isStrict,
    'weak-curve': curve.startsWith('secp192'),
  } as const
}

/** Returns the findings of pki 2.0.0, in the order of QUALITY_FINDINGS. */
export function findingsOf(record: SignedRecord, context: QualityContext): readonly QualityFinding[] {
  const { last, latestMs } = context
  const { counter, timeMs, readings } = record
  const before = last ?? NOTHING_BEFORE
  const applies: Readonly<Record<QualityFinding, boolean>> = {
    ...ownFindings(record, context),
    'counter-gap': counter !== undefined && last !== undefined && counter > last.counter + 1,
    'counter-not-new': counter !== undefined && last !== undefined && counter <= last.counter,
    'time-in-future': timeMs !== undefined && latestMs !== undefined && timeMs > latestMs,
    'time-backwards': isTimeDecreasing(readings) || isBeforeLast(record, last),
    'clock-changed': isClockChanged(readings),
    'value-decreasing': isDecreasing(readings, before),
    'register-changed': isRegisterChanged(readings),
    'begin-missing': isBeginMissing(readings, before),
  }
  return (Object.keys(QUALITY_FINDINGS) as QualityFinding[]).filter((finding) => applies[finding])
}

/**
 * Compares the time of a record with earlier ones. A time that is not trusted says nothing about a trusted one, so a
 * wrong clock cannot cast doubt on later records.
 */
function isBeforeLast({ timeMs, clock }: SignedRecord, last: LastKnown | undefined): boolean {
  if (timeMs === undefined || clock === 'unknown' || last === undefined) return false
  const { trustedTimeMs, recordTimeMs } = last
  if (trustedTimeMs !== null && timeMs < trustedTimeMs) return true
  return clock === 'informative' && recordTimeMs !== null && timeMs < recordTimeMs
}

/** Returns the times to remember after a record. @param latestMs latest time that the network considers possible */
export function timesAfter(
  { timeMs, clock }: SignedRecord,
  last: LastKnown | undefined,
  latestMs: number,
): Pick<LastKnown, 'recordTimeMs' | 'trustedTimeMs'> {
  const before = last?.trustedTimeMs ?? null
  if (timeMs === undefined || clock === 'unknown' || timeMs > latestMs) {
    return { recordTimeMs: last?.recordTimeMs ?? null, trustedTimeMs: before }
  }
  const isTrusted = clock === 'synchronized' || clock === 'relative'
  return { recordTimeMs: timeMs, trustedTimeMs: isTrusted ? Math.max(timeMs, before ?? timeMs) : before }
}
