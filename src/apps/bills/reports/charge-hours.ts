import { HOUR_MS } from '../../../base/units.ts'
import type { ChargeDetail } from '../../../metrology/formats/containers/charge-detail.ts'
import { parseDecimal } from '../../../metrology/formats/frozen/decimal.ts'
import type { PeriodsFinding } from './charge-periods.ts'

/**
 * Reads the hours of charging, parking and reservation that an OCPI record states. Nobody signed them, so each explains
 * only its own amount, and the price is computed from them, so they must fit into the session.
 */

interface Duration {
  /** The total of the positive values. A negative one may have another tariff, so it offsets nothing on the bill. */
  readonly billedMs: number
  /** The total of all values, but at least zero. */
  readonly netMs: number
  /** The most that rounding can have added. */
  readonly roundingMs: number
}

export interface Durations {
  readonly charging: Duration
  /** Time without charging, which may lie before or after the signed session. */
  readonly parking: Duration
  /** Time before the session. */
  readonly reservation: Duration
  /** False if a value is not a number. It then counts as zero. */
  readonly isReadable: boolean
}

/** Returns how far hours that are rounded to so many decimal places can be off. JSON drops the zero of `1.0`. */
export const roundingMsAt = (places: number): number => HOUR_MS / 2 / 10 ** Math.max(1, places)

/**
 * Maximum rounding error allowed for the total of one kind of time in a record's charging periods. Without it, many
 * short periods could add any amount.
 */
const ROUNDING_MS_MAX = 600_000

export function durationsOf({ statedHours, credits }: ChargeDetail): Durations {
  let isReadable = true
  const durationOf = (texts: readonly string[]): Duration => {
    const numbers = texts.filter((it) => parseDecimal(it) !== undefined && Number.isFinite(Number(it)))
    if (numbers.length < texts.length) isReadable = false
    // A credit record may negate its volumes.
    const valuesMs = numbers.map((it) => (credits === undefined ? Number(it) : Math.abs(Number(it))) * HOUR_MS)
    const billed = valuesMs.filter((it) => it > 0)
    const places = numbers.reduce((finest, it) => Math.max(finest, parseDecimal(it)?.places ?? 0), 0)
    const roundingMs = Math.min(billed.length * roundingMsAt(places), ROUNDING_MS_MAX)
    return { billedMs: sum(billed), netMs: Math.max(0, sum(valuesMs)), roundingMs }
  }
  const [ofPeriods, total] = [durationOf(statedHours.parking), durationOf(statedHours.totalParking)]
  // The periods may list only the parking that has a price.
  const parking = {
    billedMs: Math.max(ofPeriods.billedMs, total.billedMs),
    netMs: Math.max(ofPeriods.netMs, total.netMs),
    roundingMs: Math.max(ofPeriods.roundingMs, total.roundingMs),
  }
  const [charging, reservation] = [durationOf(statedHours.charging), durationOf(statedHours.reservation)]
  return { charging, parking, reservation, isReadable }
}

const sum = (values: readonly number[]): number => values.reduce((total, it) => total + it, 0)

export const hoursText = (ms: number): string => `${Number((ms / HOUR_MS).toFixed(4))}`

/** What the stated hours must fit into, in ms. NaN stands for a duration that is not known. */
interface Room {
  readonly signedMs: number
  /** Whether the meter's clock can refute a duration. */
  readonly isReliable: boolean
  /** The session's duration according to the record. */
  readonly statedMs: number
  /** How much of the stated duration lies before the signed session, and so can have been a reservation. */
  readonly reservableMs: number
  readonly toleranceMs: number
}

/** Checks that the stated hours fit into the session. Returns `undefined` if there is nothing to report. */
export function compareHours(
  { charging, parking, reservation, isReadable }: Durations,
  { signedMs, isReliable, statedMs, reservableMs, toleranceMs }: Room,
): PeriodsFinding | undefined {
  const undecided = (problem: string): PeriodsFinding => ({ verdict: 'undecided', problem })
  const chargingMsMax = signedMs + toleranceMs + charging.roundingMs
  if (charging.billedMs > chargingMsMax) {
    const problem = `Its charging periods state ${hoursText(charging.billedMs)} h of charging, but the signed session lasted ${hoursText(signedMs)} h.`
    return isReliable && charging.netMs > chargingMsMax ? { verdict: 'differs', problem } : undecided(problem)
  }
  if (!isReadable) return undecided('One of its charging, parking or reservation times is not a number.')
  // OCPI 2.2.1 starts a record with its reservation, but 2.2 may leave the reservation out.
  const roomMs = statedMs - Math.min(reservation.netMs, reservableMs)
  const billedMs = charging.billedMs + parking.billedMs
  if (billedMs > roomMs + toleranceMs + sum([charging, parking, reservation].map((it) => it.roundingMs)))
    return undecided(
      `Its charging and parking add up to ${hoursText(billedMs)} h, but its session lasts ${hoursText(roomMs)} h.`,
    )
  return undefined
}
