import { parseTime, timeText } from '../../../base/time-text.ts'
import { HOUR_MS } from '../../../base/units.ts'
import type { ChargeDetail } from '../../../metrology/formats/containers/charge-detail.ts'
import { parseDecimal } from '../../../metrology/formats/frozen/decimal.ts'
import { ZONES } from '../../../metrology/rules/pki/findings/times.ts'
import type { Checked } from '../../records/index.ts'
import type { BillVerdict } from '../series/bill.ts'
import type { SeriesCharge } from '../series/energy.ts'
import { isPlausible } from '../series/uncertain-time.ts'
import { compareHours, type Durations, durationsOf, hoursText, roundingMsAt } from './charge-hours.ts'
import type { PeriodsFinding } from './charge-periods.ts'

/** Compares the times in a charge detail record with the signed ones. */

/** A time from a charge detail record, next to the signed time. Times are in ISO 8601, and durations in hours. */
export interface StatedTime {
  readonly member: 'start_date_time' | 'end_date_time' | 'total_time' | 'ChargingStart' | 'ChargingEnd'
  readonly stated: string
  /** `null` if this time or its zone is not signed, or if the meter's clock was not set. */
  readonly signed: string | null
  readonly verdict: BillVerdict['verdict']
  /**
   * Set if the stated start or end of charging differs from the signed time, but still counts as a match. This happens
   * in OICP if the signed time lies between the stated time and the corresponding boundary of the session.
   */
  readonly withinSession?: true
}

/**
 * Maximum difference between a time in a charge detail record and the signed one.
 *
 * The station and its meter have separate clocks.
 * @limit ms. Beyond the limit: The verdict says that the times differ.
 */
export const CHARGE_TIME_APART_MS_MAX = 300_000

export interface ComparedTimes {
  readonly times: readonly StatedTime[]
  /** Why the record cannot count as a match, even if none of its times differs. */
  readonly doubt?: string | undefined
  /** Present if the hours of charging, parking or reservation do not fit into the session. */
  readonly hours?: PeriodsFinding | undefined
}

const NAMES = ['start', 'end', 'hours'] as const
type Name = (typeof NAMES)[number]
/** NaN stands for a time that is missing or unreadable. */
type Times = Readonly<Record<Name, number>>

const DOUBTS = {
  relative:
    'Its times are not the signed ones. The meter vouches only for durations, so its clock may be off, or this is another charge.',
  otherDay: 'Its times are further from the signed ones than any time zone explains.',
  idle: 'It lasts longer than the signed session and its stated idle time together.',
  reservation: 'It starts before the signed session and charges for a reservation, but does not state its duration.',
  total: 'Its total_time is longer than the time from its start to its end.',
  shorter: 'It states less time than the meter signed, and no session times that explain this.',
  unreadable: 'One of its times cannot be read.',
} as const

export function compareTimes(
  detail: ChargeDetail,
  checked: readonly Checked[],
  charges: readonly SeriesCharge[],
): ComparedTimes {
  const readings = checked.flatMap(({ verdict }) => verdict.readings)
  const [start, end] = [charges[0]?.beginMs ?? Number.NaN, charges.at(-1)?.endMs ?? Number.NaN]
  const signed: Times = { start, end, hours: end - start }
  const hours = parseDecimal(detail.hours ?? '') === undefined ? Number.NaN : Number(detail.hours)
  const longer: Times = {
    start: start - timeIn(detail.start),
    end: timeIn(detail.end) - end,
    hours: hours * HOUR_MS - signed.hours,
  }
  const names = NAMES.filter((name) => detail[name] !== undefined)
  const uncompared = (name: Name): StatedTime => ({
    member: detail.names[name],
    stated: detail[name] ?? '',
    signed: null,
    verdict: 'undecided',
  })
  const isRelative = readings.some(({ clock }) => clock === 'relative')
  const comparison = { detail, signed, longer, isRelative, durations: durationsOf(detail) }
  const isLocal = readings.some(({ localMs }) => localMs !== undefined)
  const hasClock = !isLocal && !readings.some(({ clock }) => clock === 'unknown')
  const ofHours = hoursFinding(comparison, hasClock, isLocal)
  const spanMs = timeIn(detail.end) - timeIn(detail.start)
  const exceedsSpan = hours * HOUR_MS > spanMs + CHARGE_TIME_APART_MS_MAX + toleranceMs('hours', detail)
  const ofTotal = exceedsSpan ? DOUBTS.total : undefined
  if (!hasClock) {
    const doubt = doubtWithoutClock(names, comparison, isLocal) ?? ofTotal
    return { times: names.map(uncompared), doubt, hours: ofHours }
  }
  const times: StatedTime[] = []
  let doubt: string | undefined
  for (const name of names) {
    if (Number.isNaN(signed[name])) times.push(uncompared(name))
    else {
      const { doubt: own, ...judged } = judge(name, comparison)
      const text = name === 'hours' ? hoursText(signed.hours) : timeText(signed[name])
      times.push({ ...uncompared(name), signed: text, ...judged })
      doubt ??= own
    }
  }
  return { times, doubt: doubt ?? ofTotal, hours: ofHours }
}

function hoursFinding(comparison: Comparison, hasClock: boolean, isLocal: boolean): PeriodsFinding | undefined {
  const { detail, signed, longer, isRelative, durations } = comparison
  const spanMs = timeIn(detail.end) - timeIn(detail.start)
  // A clock in local time is set back by an hour when daylight saving time ends.
  const signedMs = signed.hours + (isLocal ? HOUR_MS : 0)
  const excessMs = [longer.start + longer.end, longer.hours].find((it) => !Number.isNaN(it)) ?? 0
  const statedMs = Number.isNaN(spanMs) ? signed.hours + excessMs : spanMs
  const isStartKnown = hasClock && !isRelative && !Number.isNaN(longer.start)
  const reservableMs = isStartKnown ? Math.max(0, longer.start) : Math.max(0, excessMs)
  const room = { signedMs, isReliable: hasClock, statedMs, reservableMs, toleranceMs: CHARGE_TIME_APART_MS_MAX }
  return compareHours(durations, room)
}

interface Comparison {
  readonly detail: ChargeDetail
  readonly signed: Times
  /**
   * For each stated time, how much longer the session is according to that time than according to the signed one, in
   * ms. It is negative if the session is shorter.
   */
  readonly longer: Times
  /**
   * Whether the meter's clock has the OCMF status `R` (relative): its durations are reliable, but its time of day is
   * only informative.
   */
  readonly isRelative: boolean
  readonly durations: Durations
}

function toleranceMs(name: Name, { hours = '' }: ChargeDetail): number {
  return CHARGE_TIME_APART_MS_MAX + (name === 'hours' ? roundingMsAt(parseDecimal(hours)?.places ?? 0) : 0)
}

/**
 * Checks the times if the meter's clock is not set or has no time zone. Such a clock cannot refute a stated time, but
 * it still measures durations and often shows the right day.
 */
function doubtWithoutClock(
  names: readonly Name[],
  { detail, signed, longer, durations }: Comparison,
  isLocal: boolean,
): string | undefined {
  if (names.some((it) => Number.isNaN(longer[it]) && !Number.isNaN(signed[it]))) return DOUBTS.unreadable
  const parkingMs = durations.parking.netMs
  const idleMs = parkingMs + durations.reservation.netMs
  const zonesMs = ZONES.east - ZONES.west
  const isFar =
    [longer.start, longer.end].some((it) => it < -zonesMs) ||
    longer.start > zonesMs + idleMs ||
    longer.end > zonesMs + parkingMs
  if (isFar && isPlausible(signed.start, signed.end)) return DOUBTS.otherDay
  // Allow an extra hour for a clock in local time, which is set back when daylight saving time ends.
  const explainedMs = idleMs + (isLocal ? HOUR_MS : 0) + CHARGE_TIME_APART_MS_MAX + toleranceMs('hours', detail)
  return longer.hours > explainedMs || longer.start + longer.end > explainedMs ? DOUBTS.idle : undefined
}

function judge(
  name: Name,
  comparison: Comparison,
): Pick<StatedTime, 'verdict' | 'withinSession'> & Pick<ComparedTimes, 'doubt'> {
  const { detail, signed, longer, isRelative, durations } = comparison
  if (Number.isNaN(longer[name])) return { verdict: 'undecided', doubt: DOUBTS.unreadable }
  const apartMsMax = toleranceMs(name, detail)
  if (Math.abs(longer[name]) <= apartMsMax) return { verdict: 'matches' }
  const isLonger = longer[name] > 0
  // In OICP, charging may start late and stop at a full battery, while the meter signs the whole session.
  const isInside = !isLonger && -longer[name] <= signed.hours + apartMsMax
  const isIdleOicp = isInside && name !== 'hours' && detail.names.start === 'ChargingStart'
  const sessionLongerMs =
    name === 'start' ? signed.start - timeIn(detail.sessionStart) : timeIn(detail.sessionEnd) - signed.end
  if (isIdleOicp && sessionLongerMs >= -apartMsMax) return { verdict: 'matches', withinSession: true }
  if (isRelative) {
    // Unlike a time of day, the excess duration does not depend on how the meter's clock is set.
    const excessMs = name === 'hours' ? longer.hours : longer.start + longer.end
    const idleMs = durations.parking.netMs + durations.reservation.netMs
    const isTooLong = isLonger && exceeds(excessMs, idleMs, apartMsMax) && !hasOpenReservation(comparison)
    return isTooLong ? { verdict: 'differs' } : { verdict: 'undecided', doubt: DOUBTS.relative }
  }
  if (isIdleOicp && Number.isNaN(sessionLongerMs)) return { verdict: 'undecided', doubt: DOUBTS.shorter }
  if (!isLonger) return { verdict: 'differs' }
  // OCPI counts a reservation or parking as part of the session, and a meter need not sign them.
  if (!exceeds(longer[name], idleMsFor(name, comparison), apartMsMax)) return { verdict: 'undecided' }
  const mayBeReserved = name === 'start' || (name === 'hours' && longer.start > CHARGE_TIME_APART_MS_MAX)
  return mayBeReserved && hasOpenReservation(comparison)
    ? { verdict: 'undecided', doubt: DOUBTS.reservation }
    : { verdict: 'differs' }
}

/** Returns whether an excess is more than the stated idle time explains. That time has a tolerance of its own. */
const exceeds = (excessMs: number, idleMs: number, apartMsMax: number): boolean =>
  excessMs > idleMs + apartMsMax + Math.min(idleMs, CHARGE_TIME_APART_MS_MAX)

const hasOpenReservation = ({ detail }: Comparison): boolean =>
  detail.hasReservationCost && detail.statedHours.reservation.length === 0

/**
 * Returns how much idle time can explain a time's excess. A reservation precedes the session, so it explains only an
 * early start. Parking explains either end, but each hour of it only once.
 */
function idleMsFor(name: Name, { longer, durations: { parking, reservation } }: Comparison): number {
  if (name === 'end') return parking.netMs
  if (name === 'start') return reservation.netMs + Math.max(0, parking.netMs - Math.max(0, longer.end || 0))
  const reservedMs = Number.isNaN(longer.start) ? reservation.netMs : Math.min(reservation.netMs, longer.start)
  return parking.netMs + Math.max(0, reservedMs)
}

/** Parses a time, or returns NaN if it is unreadable. In OCPI, a time without a zone is in UTC. */
function timeIn(text = ''): number {
  const short = text
    .replace(' ', 'T')
    .replace(/\.\d+/, '')
    .replace(/([+-]\d\d)(\d\d)$/, '$1:$2')
  return parseTime(short) ?? parseTime(`${short}Z`) ?? Number.NaN
}
