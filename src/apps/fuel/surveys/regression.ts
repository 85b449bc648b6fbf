import { median } from '../../../base/median.ts'
import { addTo, diagonal, dot, inverse, type Matrix, times, type Vector, zeros } from './matrix.ts'
import { MEMBER_NOISE_MIN } from './members.ts'
import { huberWeight, MAD_SCALE, NOISE_MIN, sumOf } from './statistics.ts'

/** A robust regression with random slopes: each vehicle has its own coefficients, which scatter around the fleet's. */

export interface Sample {
  readonly member: string | undefined
  /** The features and value of each refuel. They are centred, so the model has no intercept. */
  readonly rows: readonly { readonly features: Vector; readonly value: number }[]
  /** Degrees of freedom left after centring. */
  readonly freedom: number
}

export interface Fit {
  readonly coefficients: Vector
  readonly covariance: Matrix
}

/** One vehicle's fit. Its covariance is conditional on the fleet's coefficients. */
export interface VehicleFit extends Fit {
  /** Variance of the noise in one refuel's value. */
  readonly noise: number
  /** Effective number of parameters determined by the vehicle's own refuels. */
  readonly decided: number
}

/** Prior variance of the fleet's coefficients. It sets the uncertainty where the data are uninformative. */
const FLEET_VARIANCE = 2.5 ** 2
/** Minimum variance of a coefficient between vehicles. */
const SPREAD_MIN = 0.2 ** 2
/** Maximum variance of a coefficient between vehicles. */
const SPREAD_MAX = 2 ** 2
/** A vehicle's influence is capped once its coefficients are this many standard deviations from the fleet's. */
const VEHICLE_DEVIATIONS_MAX = 2
/** A member's leverage is capped at `max` or at `ofMedian` times the median leverage, whichever is larger. */
const MEMBER_LEVERAGE = { max: 0.1, ofMedian: 3 } as const
const ROUNDS = 4

/** @returns the fleet's fit, each vehicle's fit, and `spread`, the variance of a coefficient between vehicles */
export function regress(samples: readonly Sample[], width: number) {
  let fleet: Fit = { coefficients: zeros(width), covariance: diagonal(width, FLEET_VARIANCE) }
  let vehicles: readonly VehicleFit[] = samples.map(() => ({ ...fleet, noise: 0, decided: 0 }))
  let spread = 1
  for (let round = 0; round < ROUNDS; round++) {
    if (round > 0) spread = spreadOf(vehicles, fleet, spread)
    const noises = noisesOf(samples, vehicles)
    const own = samples.map((sample, i) => {
      const last = vehicles[i] as VehicleFit
      const trust = Math.min(1, Math.sqrt(distanceMax(last, spread) / distanceOf(last, fleet)) || 1)
      return { ...fitAlone(sample, last, noises[i] as number, spread), member: sample.member, trust }
    })
    fleet = fitFleet(own, width, spread)
    const common = fleet.coefficients
    vehicles = own.map((it) => {
      const coefficients = [...it.coefficients]
      addTo(coefficients, times(it.covariance, common), 1 / spread)
      return { ...it, coefficients }
    })
  }
  return { fleet, vehicles, spread }
}

const distanceOf = (vehicle: Fit, fleet: Fit): number =>
  vehicle.coefficients.reduce((sum, it, i) => sum + (it - (fleet.coefficients[i] as number)) ** 2, 0)

const distanceMax = ({ decided }: VehicleFit, spread: number): number => VEHICLE_DEVIATIONS_MAX ** 2 * spread * decided

/** Performs one iteration of the maximum-likelihood estimate of the spread (MacKay 1992). */
function spreadOf(vehicles: readonly VehicleFit[], fleet: Fit, last: number): number {
  const distances = sumOf(vehicles, (it) => Math.min(distanceOf(it, fleet), distanceMax(it, last)))
  // The previous estimate acts as one pseudo-observation, so the spread stays the same if the data are uninformative.
  const spread = (distances + last) / (sumOf(vehicles, ({ decided }) => decided) + 1)
  return Math.max(SPREAD_MIN, Math.min(SPREAD_MAX, spread))
}

/** Estimates each vehicle's noise, using the median over all vehicles as a lower bound. */
function noisesOf(samples: readonly Sample[], vehicles: readonly VehicleFit[]): number[] {
  const own = samples.map(({ rows, freedom }, i) => {
    const { coefficients, decided } = vehicles[i] as VehicleFit
    const residuals = rows.map(({ features, value }) => Math.abs(value - dot(features, coefficients)))
    return ((MAD_SCALE * median(residuals)) ** 2 * rows.length) / Math.max(1, freedom - decided)
  })
  const least = samples[0]?.member === undefined ? NOISE_MIN : MEMBER_NOISE_MIN
  const usual = median(own.filter((it) => it > 0))
  return own.map((it) => Math.max(it, usual, least ** 2))
}

/** Fits a vehicle as if the fleet's coefficients were 0. Outliers of the last fit get less weight. */
function fitAlone({ rows }: Sample, last: Fit, noise: number, spread: number): VehicleFit {
  const width = last.coefficients.length
  const [precision, score] = [diagonal(width, 1 / spread), zeros(width)]
  for (const { features, value } of rows) {
    const weight = huberWeight(value - dot(features, last.coefficients), noise) / noise
    addTo(score, features, weight * value)
    for (let i = 0; i < width; i++) addTo(precision[i] as number[], features, weight * (features[i] as number))
  }
  const covariance = inverse(precision)
  const decided = covariance.reduce((rest, row, i) => rest - (row[i] as number) / spread, width)
  return { coefficients: times(covariance, score), covariance, noise, decided: Math.max(0, decided) }
}

type Contribution = Fit & Pick<Sample, 'member'> & { readonly trust: number }

/** Combines the vehicles' fits. In a pool, it iteratively downweights members with too much leverage. */
function fitFleet(vehicles: readonly Contribution[], width: number, spread: number): Fit {
  const informed = vehicles.map((vehicle) => {
    const information = diagonal(width, 1 / spread)
    for (const [i, row] of information.entries()) addTo(row, vehicle.covariance[i] as Vector, -1 / spread ** 2)
    return { ...vehicle, information }
  })
  const members = [...Map.groupBy(informed, ({ member }) => member).values()]
  const fitWith = (shares: readonly number[]): Fit => {
    const [precision, score] = [diagonal(width, 1 / FLEET_VARIANCE), zeros(width)]
    for (const [m, own] of members.entries()) {
      for (const { coefficients, information, trust } of own) {
        const weight = trust * (shares[m] ?? 1)
        addTo(score, coefficients, weight / spread)
        for (const [i, row] of precision.entries()) addTo(row, information[i] as Vector, weight)
      }
    }
    const covariance = inverse(precision)
    return { coefficients: times(covariance, score), covariance }
  }
  let fit = fitWith([])
  if (vehicles[0]?.member === undefined) return fit
  for (let round = 0; round < ROUNDS; round++) {
    const { covariance } = fit
    const leverageOf = (information: Matrix): number =>
      information.reduce((sum, row, i) => sum + dot(row, covariance[i] as Vector), 0)
    const leverages = members.map((own) => sumOf(own, ({ information }) => leverageOf(information)))
    const limit = Math.max(MEMBER_LEVERAGE.max, MEMBER_LEVERAGE.ofMedian * median(leverages))
    fit = fitWith(leverages.map((it) => limit / Math.max(limit, it)))
  }
  return fit
}
