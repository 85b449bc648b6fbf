import { DAY_MS } from '../../../base/units.ts'
import { daysOf } from '../../../metrology/formats/frozen/civil-time.ts'

/** A survey period consists of whole months, written as `2026-03`. */

export const MONTH_PATTERN = '^2[0-9]{3}-(?:0[1-9]|1[0-2])$'
/**
 * Shortest report period.
 *
 * A shorter one would reveal when a fleet refuelled.
 * @limit months. Beyond the limit: `fuel/bad-period`
 */
export const PERIOD_MONTHS_MIN = 3
/**
 * Longest report period.
 * @limit months. Beyond the limit: `fuel/bad-period`
 */
export const PERIOD_MONTHS_MAX = 12

/** Returns the number of months since January of the year 0. */
export const monthNumber = (month: string): number => Number(month.slice(0, 4)) * 12 + Number(month.slice(5, 7)) - 1

/** Returns the start of a month in milliseconds since the Unix epoch (UTC), given its `monthNumber`. */
export const monthStartMs = (number: number): number =>
  (daysOf(Math.trunc(number / 12), (number % 12) + 1, 1) ?? 0) * DAY_MS

/** Returns the reason why a period cannot be reported at `timeMs`, or `undefined` if it can. */
export function periodProblem(from: string, to: string, lifeMonths: number, timeMs: number): string | undefined {
  const end = monthNumber(to) + 1
  const months = end - monthNumber(from)
  if (months < PERIOD_MONTHS_MIN || months > PERIOD_MONTHS_MAX) {
    return `the period from ${from} to ${to} does not have ${PERIOD_MONTHS_MIN} to ${PERIOD_MONTHS_MAX} months`
  }
  if (monthStartMs(end) > timeMs) return `the month ${to} has not ended yet`
  if (monthStartMs(end + lifeMonths) <= timeMs) return `the period ended in ${to}, more than ${lifeMonths} months ago`
  return undefined
}
