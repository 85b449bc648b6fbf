import { parseTime, timeText } from '../../../base/time-text.js'
import { HOUR_MS } from '../../../base/units.js'
import type { BillVerdict } from '../../../client/series/bill.js'
import type { SeriesCharge } from '../../../client/series/energy.js'
import { isPlausible } from '../../../client/series/uncertain-time.js'
import type { ChargeDetail } from '../../../metrology/formats/containers/charge-detail.js'
import { parseDecimal } from '../../../metrology/formats/frozen/decimal.js'
import { ZONES } from '../../../metrology/rules/pki/findings/times.js'
import type { Checked } from '../signatures.js'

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
  const comparison = { detail, signed, longer, isRelative: readings.some(({ clock }) => clock === 'relative') }
  const isLocal = readings.some(({ localMs }) => localMs !== undefined)
  if (isLocal || readings.some(({ clock }) => clock === 'unknown')) {
    return { times: names.map(uncompared), doubt: doubtWithoutClock(names, comparison, isLocal) }
  }
  const times: StatedTime[] = []
  let doubt: string | undefined
  for (const name of names) {
    if (Number.isNaN(signed[name])) times.push(uncompared(name))
    else {
      const { doubt: own, ...judged } = judge(name, comparison)
      const text = name === 'hours' ? `${Number((signed.hours / HOUR_MS).toFixed(4))}` : timeText(signed[name])
      times.push({ ...uncompared(name), signed: text, ...judged })
      doubt ??= own
    }
  }
  return { times, doubt }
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
}

function toleranceMs(name: Name, { hours = '' }: ChargeDetail): number {
  const roundingMs = HOUR_MS / 2 / 10 ** Math.max(1, parseDecimal(hours)?.places ?? 0)
  return CHARGE_TIME_APART_MS_MAX + (name === 'hours' ? roundingMs : 0)
}

/**
 * Checks the times if the meter's clock is not set or has no time zone. Such a clock cannot refute a stated time, but
 * it still measures durations and often shows the right day.
 */
function doubtWithoutClock(
  names: readonly Name[],
  { detail, signed, longer }: Comparison,
  isLocal: boolean,
): string | undefined {
  if (names.some((it) => Number.isNaN(longer[it]) && !Number.isNaN(signed[it]))) return DOUBTS.unreadable
  const idleMs = detail.idleHours * HOUR_MS
  const zonesMs = ZONES.east - ZONES.west
  const isFar = [longer.start, longer.end].some((it) => it < -zonesMs || it > zonesMs + idleMs)
  if (isFar && isPlausible(signed.start, signed.end)) return DOUBTS.otherDay
  // Allow an extra hour for a clock in local time, which is set back when daylight saving time ends.
  const explainedMs = idleMs + (isLocal ? HOUR_MS : 0) + CHARGE_TIME_APART_MS_MAX + toleranceMs('hours', detail)
  return longer.hours > explainedMs || longer.start + longer.end > explainedMs ? DOUBTS.idle : undefined
}

function judge(
  name: Name,
  { detail, signed, longer, isRelative }: Comparison,
): Pick<StatedTime, 'verdict' | 'withinSession'> & Pick<ComparedTimes, 'doubt'> {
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
  // The checks below use the excess duration because, unlike a time of day, a duration does not depend on how the
  // meter's clock is set.
  const excessMs = name === 'hours' ? longer.hours : longer.start + longer.end
  if (isRelative) {
    const isTooLong = isLonger && excessMs > apartMsMax && detail.idleHours <= 0
    return isTooLong ? { verdict: 'differs' } : { verdict: 'undecided', doubt: DOUBTS.relative }
  }
  if (isIdleOicp && Number.isNaN(sessionLongerMs)) return { verdict: 'undecided', doubt: DOUBTS.shorter }
  if (!isLonger || detail.idleHours <= 0) return { verdict: 'differs' }
  // OCPI counts a reservation or parking as part of the session, and a meter need not sign them.
  const isUnexplained = excessMs > detail.idleHours * HOUR_MS + 2 * apartMsMax
  return { verdict: 'undecided', doubt: isUnexplained ? DOUBTS.idle : undefined }
}

/** Parses a time, or returns NaN if it is unreadable. In OCPI, a time without a zone is in UTC. */
function timeIn(text = ''): number {
  const short = text
    .replace(' ', 'T')
    .replace(/\.\d+/, '')
    .replace(/([+-]\d\d)(\d\d)$/, '$1:$2')
  return parseTime(short) ?? parseTime(`${short}Z`) ?? Number.NaN
}
