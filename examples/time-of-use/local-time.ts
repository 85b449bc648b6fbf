import { object, type Static, Time, Type } from 'etalon/contracts'

/** A time zone as data: the periods between its clock changes, each with its offset from UTC. */
export const Zone = object({
  name: Type.String({ maxLength: 64 }),
  periods: Type.Array(
    object({ fromMs: Time, untilMs: Time, offsetMinutes: Type.Integer({ minimum: -720, maximum: 840 }) }),
    { minItems: 1, maxItems: 100 },
  ),
})
export type Zone = Static<typeof Zone>

const periodAt = ({ periods }: Zone, timeMs: number): Zone['periods'][number] | undefined =>
  periods.find(({ fromMs, untilMs }) => fromMs <= timeMs && timeMs < untilMs)

export const covers = (zone: Zone, timeMs: number): boolean => periodAt(zone, timeMs) !== undefined

/**
 * Returns a date whose UTC fields show the local time. Read it only with `getUTCHours`, `getUTCDay` and the like.
 * @throws RangeError if the zone does not cover the time, because its rules may have changed by then
 */
export function wallClock(zone: Zone, timeMs: number): Date {
  const period = periodAt(zone, timeMs)
  if (period === undefined) throw new RangeError(`the periods of ${zone.name} do not cover the time ${timeMs}`)
  return new Date(timeMs + period.offsetMinutes * 60_000)
}
