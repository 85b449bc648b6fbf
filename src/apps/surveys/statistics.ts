import { RESULT_PPM_MAX } from '../../contracts/fuel/v1-1/report.js'

/** Robust statistics of a survey. Values are natural logarithms, so 0.01 is about 1 %. */

export interface Estimate {
  readonly deviation: number
  readonly variance: number
}

/** Rounds to 0.01 %, so that the last digits of floating point cannot change a report. */
export const toPpm = (value: number): number =>
  Math.max(-RESULT_PPM_MAX, Math.min(RESULT_PPM_MAX, Math.round(value * 1e4) * 100)) + 0

export function sumOf<T>(items: readonly T[], term: (item: T) => number): number {
  let sum = 0
  for (const item of items) sum += term(item)
  return sum
}

/** Standard deviation of a normal distribution whose median absolute value is 1. */
export const MAD_SCALE = 1.4826

/** No dispenser and sensor agree better. */
export const NOISE_MIN = 0.002

/** Beyond this many standard deviations, a residual has no more influence (Huber 1964). */
const HUBER_LIMIT = 1.5

export const huberWeight = (residual: number, variance: number): number =>
  Math.min(1, (HUBER_LIMIT * Math.sqrt(variance)) / Math.abs(residual))

/**
 * Returns the deviation of the typical station: the weighted median. Each weight is capped at the third largest, so that
 * neither of the two most used stations becomes the standard for all. Of two stations, the more generous one is taken.
 */
export function centreOf(estimates: readonly Estimate[], scatter: number): number {
  const variances = estimates.map(({ variance }) => variance).sort((a, b) => a - b)
  const least = variances[Math.min(2, variances.length - 1)] ?? 0
  const weightOf = ({ variance }: Estimate): number => 1 / (Math.max(variance, least) + scatter ** 2)
  let rest = sumOf(estimates, weightOf)
  for (const estimate of estimates.toSorted((a, b) => b.deviation - a.deviation)) {
    rest -= 2 * weightOf(estimate)
    if (rest <= 0) return estimate.deviation
  }
  return 0
}

/** Stations that the usual scatter counts as, so that it prevails in a statement with few stations. */
const USUAL_SCATTER_STATIONS = 2
/** A station further above the centre, such as the fleet's own depot, counts as if it were this far. */
const OUTLIER_DEVIATIONS = 3

/**
 * Estimates by maximum likelihood how much honest stations differ beyond their noise, for example because of their
 * routes. Nobody delivers much too much, so the stations above the centre show this scatter without fraud.
 * @param estimates with the centre at 0
 * @param usual standard deviation to expect of the method. The result is at least half of it.
 */
export function scatterOf(estimates: readonly Estimate[], usual: number): number {
  const prior: Estimate = { deviation: usual * Math.SQRT2, variance: usual ** 2 }
  const above = [
    ...estimates.filter(({ deviation }) => deviation > 0),
    ...Array<Estimate>(USUAL_SCATTER_STATIONS).fill(prior),
  ]
  let scatter2 = (4 * usual) ** 2
  const weightOf = ({ variance }: Estimate): number => 1 / (variance + scatter2) ** 2
  const excessOf = ({ deviation, variance }: Estimate): number =>
    Math.min(deviation ** 2, OUTLIER_DEVIATIONS ** 2 * (variance + scatter2)) - variance
  for (let i = 0; i < 50; i++) {
    scatter2 = Math.max((usual / 2) ** 2, sumOf(above, (it) => weightOf(it) * excessOf(it)) / sumOf(above, weightOf))
  }
  return Math.sqrt(scatter2)
}
