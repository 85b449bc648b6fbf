import { median } from '../../../base/median.ts'
import { DAY_MS } from '../../../base/units.ts'
import { MEMBER_REFUELS_MAX } from './members.ts'
import type { Observation } from './observations.ts'

/** Minimum number of a vehicle's refuels at one station for estimating seasonal effects. */
const VISITS_MIN = 4
/**
 * Minimum number of refuels in a month, across the fleet, for correcting that month. A refuel counts only if its
 * vehicle has at least `VISITS_MIN` refuels at that station.
 */
const MONTH_REFUELS_MIN = 30

/** Returns whether a time falls on a Saturday or Sunday. Day 0, 1 January 1970, was a Thursday. */
export const isWeekend = (timeMs: number): boolean => [2, 3].includes(Math.floor(timeMs / DAY_MS) % 7)

/** Returns the month of an observation, as the number of months since January of the year 0. */
export function monthNumberOf({ refuel }: Observation): number {
  const date = new Date(refuel.timeMs)
  return 12 * date.getUTCFullYear() + date.getUTCMonth()
}

function withinMemberLimit(observations: readonly Observation[]): readonly Observation[] {
  if (observations[0]?.refuel.member === undefined) return observations
  return [...Map.groupBy(observations, monthNumberOf).values()].flatMap((ofMonth) =>
    ofMonth.slice(0, MEMBER_REFUELS_MAX),
  )
}

/**
 * Estimates the seasonal effect on consumption. Vehicles use more fuel in some months, so a station that was only used
 * then would appear to under-deliver. Comparing one vehicle's refuels at the same station separates the month's effect
 * from the station's.
 * @param series observations of each vehicle
 * @returns a function that gives the amount to subtract from an observation's value
 */
export function seasonOf(series: readonly (readonly Observation[])[]): (observation: Observation) => number {
  const residuals = new Map<number, number[]>()
  for (const observations of series) {
    for (const visits of Map.groupBy(withinMemberLimit(observations), ({ place }) => place).values()) {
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
