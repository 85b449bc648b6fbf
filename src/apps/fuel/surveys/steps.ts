import type { Series } from './comparison.ts'
import type { Observation } from './observations.ts'
import { NOISE_MIN, sumOf } from './statistics.ts'

/**
 * Number of standard errors by which a vehicle's ratio of measured to billed fuel must jump to count as a step. It is
 * high because every date is tested.
 */
const STEP_ERRORS = 5
/** Minimum number of refuels on each side of a step. */
const SIDE_REFUELS_MIN = 5

/**
 * Gives a vehicle two baselines if its ratio of measured to billed fuel jumps, as it does after a new tank or sensor.
 * Otherwise the jump would distort the sensor's fitted curve, and count against stations used only afterwards.
 */
export function splitAtStep<S extends Series>(series: S): S[] {
  const { observations } = series
  const [busiest] = [...Map.groupBy(observations, ({ place }) => place)].sort(([, a], [, b]) => b.length - a.length)
  // Exclude the vehicle's most used station, so that fraud starting there is not mistaken for a change in the vehicle.
  const stepMs = findStep(observations.filter(({ place }) => place !== busiest?.[0]))
  if (stepMs === undefined) return [series]
  const sides = [...Map.groupBy(observations, ({ refuel }) => refuel.timeMs < stepMs).values()]
  const isUsable = (side: readonly Observation[]): boolean =>
    side.length >= SIDE_REFUELS_MIN && side.some(({ place }) => place !== side[0]?.place)
  return sides.every(isUsable) ? sides.map((side) => ({ ...series, observations: side })) : [series]
}

/** Returns the time of the least-squares change point, if it is significant. */
function findStep(observations: readonly Observation[]): number | undefined {
  const count = observations.length
  const mean = sumOf(observations, ({ value }) => value) / count
  let best = { explained: 0, timeMs: 0 }
  let cumulative = 0
  for (let before = 1; before <= count - SIDE_REFUELS_MIN; before++) {
    const last = observations[before - 1] as Observation
    const next = observations[before] as Observation
    cumulative += last.value - mean
    const explained = (cumulative ** 2 * count) / (before * (count - before))
    if (before >= SIDE_REFUELS_MIN && explained > best.explained) {
      best = { explained, timeMs: (last.refuel.timeMs + next.refuel.timeMs) / 2 }
    }
  }
  const noise = (sumOf(observations, ({ value }) => (value - mean) ** 2) - best.explained) / (count - 2)
  return best.explained > STEP_ERRORS ** 2 * Math.max(noise, NOISE_MIN ** 2) ? best.timeMs : undefined
}
