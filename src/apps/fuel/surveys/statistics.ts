import { RESULT_PPM_MAX } from '../../../contracts/fuel/model.ts'

/** Robust statistics of a survey. Values are natural logarithms, so 0.01 is about 1 %. */

export interface Estimate {
  readonly deviation: number
  readonly variance: number
}

/**
 * Converts a value to parts per million, with its magnitude capped at `RESULT_PPM_MAX`. It is rounded to 0.01 %, so
 * that floating-point noise is very unlikely to change a report.
 */
export const toPpm = (value: number): number =>
  Math.max(-RESULT_PPM_MAX, Math.min(RESULT_PPM_MAX, Math.round(value * 1e4) * 100)) + 0

export function sumOf<T>(items: readonly T[], term: (item: T) => number): number {
  let sum = 0
  for (const item of items) sum += term(item)
  return sum
}

/** Standard deviation of a normal distribution whose median absolute value is 1. */
export const MAD_SCALE = 1.4826

/** Noise floor: no dispenser and sensor agree more closely than this. */
export const NOISE_MIN = 0.002

/** A residual's influence is capped at this many standard deviations (Huber 1964). */
const HUBER_LIMIT = 1.5

export const huberWeight = (residual: number, variance: number): number =>
  Math.min(1, (HUBER_LIMIT * Math.sqrt(variance)) / Math.abs(residual))

/**
 * Returns the deviation of the typical station, which is the weighted median. Weights are capped at the third largest,
 * so that the two most used stations cannot dominate. In a tie, the higher deviation is chosen.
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

/**
 * Weight of the prior for the spread between honest stations, as an equivalent number of stations. The prior dominates
 * in statements with few stations.
 */
const USUAL_SCATTER_STATIONS = 2
/** Outliers above the centre, such as the fleet's own depot, are clipped at this many standard deviations. */
const OUTLIER_DEVIATIONS = 3

/**
 * Estimates the spread between honest stations by maximum likelihood, net of sampling noise. It uses only stations
 * above the centre, because fraud does not affect that side.
 * @param estimates centred on 0
 * @param usual the method's typical standard deviation. The result is at least half of it.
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
