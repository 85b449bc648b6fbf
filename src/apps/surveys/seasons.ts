import { groupBy } from '../../base/group-by.js'
import { median } from '../../base/median.js'
import { DAY_MS } from '../../base/units.js'
import { MEMBER_REFUELS_MAX } from './members.js'
import type { Observation } from './observations.js'

/** Minimum number of a vehicle's refuels at one station for estimating seasonal effects. */
const VISITS_MIN = 4
/** Minimum number of such refuels, across the fleet, for correcting a month. */
const MONTH_REFUELS_MIN = 30

/** 1 January 1970 was a Thursday. */
export const isWeekend = (timeMs: number): boolean => [2, 3].includes(Math.floor(timeMs / DAY_MS) % 7)

/** Counts the months since January of the year 0. */
export function monthNumberOf({ refuel }: Observation): number {
  const date = new Date(refuel.timeMs)
  return 12 * date.getUTCFullYear() + date.getUTCMonth()
}

function withinMemberLimit(observations: readonly Observation[]): readonly Observation[] {
  if (observations[0]?.refuel.member === undefined) return observations
  return [...groupBy(observations, monthNumberOf).values()].flatMap((ofMonth) => ofMonth.slice(0, MEMBER_REFUELS_MAX))
}

/**
 * Vehicles use more fuel in some months, so by odometer a station would look short if it was used only then. Refuels of
 * one vehicle at one station show the months' effect without that of the station.
 * @param series observations of each vehicle
 * @returns what to subtract from the value of an observation
 */
export function seasonOf(series: readonly (readonly Observation[])[]): (observation: Observation) => number {
  const residuals = new Map<number, number[]>()
  for (const observations of series) {
    for (const visits of groupBy(withinMemberLimit(observations), ({ place }) => place).values()) {
      if (visits.length < VISITS_MIN) continue
      const middle = median(visits.map(({ value }) => value))
      for (const visit of visits) {
        const ofMonth = residuals.get(monthNumberOf(visit)) ?? []
        residuals.set(monthNumberOf(visit), ofMonth)
        ofMonth.push(visit.value - middle)
      }
    }
  }
  const known = [...residuals].filter(([, values]) => values.length >= MONTH_REFUELS_MIN)
  const effects = new Map(known.map(([month, values]) => [month, median(values)]))
  return (observation) => effects.get(monthNumberOf(observation)) ?? 0
}
