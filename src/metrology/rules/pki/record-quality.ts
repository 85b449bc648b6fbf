import { isProblem } from '../../formats/frozen/problem.ts'
import { reportsError } from '../../formats/frozen/reading.ts'
import {
  isBeginMissing,
  isClockChanged,
  isDecreasing,
  isRegisterChanged,
  isTimeDecreasing,
  NOTHING_BEFORE,
  type SessionBefore,
} from './session-quality.ts'
import type { SignedRecord } from './signed-record.ts'

/**
 * Concerns about a record that has a valid signature. They form the third verdict, alongside the cryptographic and
 * legal ones. Findings never make a record invalid, and all that apply are reported.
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

/** The state kept from the anchored records in one counter stream. */
export interface LastKnown extends SessionBefore {
  readonly counter: number
  /** Time of the last record whose clock was set and whose time was not in the future, or `null` if there is none. */
  readonly recordTimeMs: number | null
  /**
   * The latest time from a synchronized clock, excluding times that were in the future. pki 2.0.0 also counts times
   * from a relative clock.
   */
  readonly trustedTimeMs: number | null
}

/** The curve of the key that signed a record, and the instrument's registered serial number. */
export interface InstrumentFacts {
  readonly curve: string
  readonly serial: string | null
}

/** The context that a record is checked against. */
export interface QualityContext extends InstrumentFacts {
  /** The last record in the same counter stream. */
  readonly last: LastKnown | undefined
  /** The latest time that the network considers possible, or `undefined` if it is unknown. */
  readonly latestMs: number | undefined
}

/** Returns whether a curve earns the finding `weak-curve`. Released contracts store it, so this must not change. */
export const isWeakCurve = (curve: string): boolean => curve.startsWith('secp192')

/** Returns the findings whose rules are the same in all contract versions. None depends on earlier records. */
export function ownFindings(record: SignedRecord, { serial, curve }: InstrumentFacts) {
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
    'weak-curve': isWeakCurve(curve),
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
 * Returns whether a record's time is earlier than that of previous records. A trusted time is never compared with a
 * previous record's untrusted time, so an untrusted clock cannot cast doubt on later records from a trusted one.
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
