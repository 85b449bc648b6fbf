import type { SurveyMethod } from '../../../contracts/fuel/model.ts'
import type { Place } from '../readers/places.ts'
import type { Series } from './comparison.ts'
import { featuresOf } from './features.ts'
import { addTo, dot, times, type Vector, zeros } from './matrix.ts'
import { MEMBER_REFUELS_MAX } from './members.ts'
import type { Observation } from './observations.ts'
import { regress, type Sample, type VehicleFit } from './regression.ts'
import { type Estimate, sumOf } from './statistics.ts'

/**
 * Corrects for the effects of a refuel's size, starting level and date. These effects are fitted only from differences
 * between refuels of the same vehicle at the same station, so a constant shortage cannot be mistaken for sensor error.
 */

export interface Correction extends Estimate {
  /**
   * Ratio of the observed shortage to the true one. It is not exactly 1, because an inflated bill also inflates the
   * refuel size on which the correction is based.
   */
  readonly response: number
  /**
   * The bias that a typical sensor dead zone at the top of the tank would cause at this station. It is computed from
   * the refuels' features alone, without the fitted coefficients.
   */
  readonly exposure: number
}

/** Step in ln(billed volume) for estimating `response` by finite differences. */
const PROBE = 0.1
/** Lower bound on `response`. Deviations are divided by `response`, so a poor fit could otherwise magnify them. */
const RESPONSE_MIN = 0.8

export interface Adjusted {
  readonly series: readonly Series[]
  /** The correction applied to each station, with the variance of the error that all its vehicles have in common. */
  readonly corrections: ReadonlyMap<Place, Correction>
}

/** The refuels of one vehicle at one station. */
interface Visits {
  readonly place: Place
  readonly count: number
  /** The mean features of these refuels, minus the mean features of the vehicle's other refuels. */
  readonly gap: Vector
  /** Derivative of these refuels' mean features with respect to ln(billed volume). */
  readonly slope: Vector
}

/** @param all the series of all vehicles for one product and method */
export function adjust(all: readonly Series[]): Adjusted {
  const adjusted: Series[] = []
  const sums = new Map<
    Place,
    { weight: number; deviation: number; variance: number; slope: number; exposure: number }
  >()
  for (const alike of Map.groupBy(all, ({ observations }) => observations[0]?.isSaturated).values()) {
    // The other parts of a sample take far more memory, so they are computed again for one vehicle at a time.
    const samples = alike.values().map(sampleOf).map(forRegression).toArray()
    const width = featuresOf(alike[0]?.observations ?? [])[0]?.length ?? 0
    const { fleet, vehicles, spread } = regress(samples, width)
    const byMember = Map.groupBy(samples, ({ member }) => member)
    // Sensitivity of each station's correction to the fleet-wide coefficients.
    const gradients = new Map<Place, number[]>()
    for (const [i, series] of alike.entries()) {
      const { vehicle, observations, features, visits, member } = sampleOf(series)
      const { coefficients, covariance, noise } = vehicles[i] as VehicleFit
      const cars = member === undefined ? 1 : (byMember.get(member)?.length ?? 1)
      const unmatched = new Map<Place, number>()
      for (const { place, count, gap, slope } of visits) {
        const open = times(covariance, gap)
        const variance = dot(gap, open)
        unmatched.set(place, variance)
        const counted = member === undefined ? count : Math.min(count, MEMBER_REFUELS_MAX)
        const weight = 1 / (noise / counted + noise / (observations.length - count) + variance) / cars
        const sum = sums.get(place) ?? { weight: 0, deviation: 0, variance: 0, slope: 0, exposure: 0 }
        sums.set(place, sum)
        sum.weight += weight
        sum.deviation += weight * dot(gap, fleet.coefficients)
        sum.slope += weight * dot(slope, fleet.coefficients)
        if (observations[0]?.isSaturated) sum.exposure += weight * (gap[0] as number)
        const gradient = gradients.get(place) ?? zeros(width)
        gradients.set(place, gradient)
        addTo(gradient, open, weight / spread)
      }
      const explained = features.map((it) => dot(it, coefficients))
      const corrected = observations.map((it, k) => ({ ...it, value: it.value - (explained[k] as number) }))
      adjusted.push({ vehicle, observations: corrected, unmatched })
    }
    for (const [place, sum] of sums) {
      const gradient = gradients.get(place)
      if (gradient !== undefined) sum.variance += dot(gradient, times(fleet.covariance, gradient))
    }
  }
  const totals = [...sums.values()]
  const meanSquare = sumOf(totals, (it) => it.deviation ** 2 / it.weight) / sumOf(totals, (it) => it.weight)
  const unseen = all[0]?.observations[0]?.method === 'level' ? unseenOf(meanSquare) : 0
  const corrections = new Map<Place, Correction>()
  for (const [place, { weight, deviation, variance, slope, exposure }] of sums) {
    const response = Math.max(RESPONSE_MIN, 1 + slope / weight)
    const estimate = { deviation: deviation / weight, variance: variance / weight ** 2 + unseen }
    corrections.set(place, { ...estimate, response, exposure: exposure / weight })
  }
  return { series: adjusted, corrections }
}

const forRegression = ({ rows, freedom, member }: Sample): Sample => ({ rows, freedom, member })

function meanOf(vectors: readonly Vector[]): Vector {
  const mean = zeros(vectors[0]?.length ?? 0)
  for (const vector of vectors) addTo(mean, vector, 1 / vectors.length)
  return mean
}

const minus = (a: Vector, b: Vector): Vector => a.map((it, i) => it - (b[i] as number))

/**
 * Builds one vehicle's regression sample, by subtracting from each refuel the vehicle's mean at that station. The
 * vehicle must use at least two stations.
 */
function sampleOf({ vehicle, observations }: Series) {
  const features = featuresOf(observations)
  const padded = featuresOf(observations, Math.exp(PROBE))
  const overall = meanOf(features)
  const points = features.map((it, i) => {
    const { place, value } = observations[i] as Observation
    return { place, value, features: it, padded: padded[i] as Vector }
  })
  const rows: Sample['rows'][number][] = []
  const visits: Visits[] = []
  for (const [place, own] of Map.groupBy(points, (it) => it.place)) {
    const mean = meanOf(own.map((it) => it.features))
    const toOthers = points.length / (points.length - own.length)
    const gap = minus(mean, overall).map((it) => it * toOthers)
    const slope = minus(meanOf(own.map((it) => it.padded)), mean).map((it) => it / PROBE)
    visits.push({ place, count: own.length, gap, slope })
    if (own.length === 1) continue
    const value = sumOf(own, (it) => it.value) / own.length
    for (const it of own) rows.push({ features: minus(it.features, mean), value: it.value - value })
  }
  const member = observations[0]?.refuel.member
  return { vehicle, observations, member, features, visits, rows, freedom: points.length - visits.length }
}

/** Relative error of a correction. More refuels do not reduce it, because the model only approximates a real sensor. */
const MODEL_ERROR = 0.3

/** Typical size of the correction that a station gets from noise alone. */
const CORRECTION_NOISE = 0.015
/** Cap on the standard deviation that is added for unmodelled errors. */
const UNSEEN_MAX = 0.01

/**
 * Returns the variance to add to every station for unmodelled errors. Large corrections overall suggest that sensors
 * are nonlinear and that stations serve different kinds of customers. Even a station with a small correction may then
 * have errors that affect all fleets alike.
 */
const unseenOf = (meanSquare: number): number =>
  Math.min(UNSEEN_MAX ** 2, MODEL_ERROR ** 2 * Math.max(0, meanSquare - CORRECTION_NOISE ** 2))

/**
 * Parameters for the uncertainty caused by the sensor's dead zone, since the fuel that goes into it cannot be observed.
 * A station's `exposure` is ignored up to the threshold `chance`. The excess, multiplied by `share`, is treated as
 * uncertainty.
 */
const EXPOSURE = { chance: 0.01, share: 0.7 } as const

/** Returns the variance that a correction adds to a station's estimate. It does not shrink with more vehicles. */
export function doubtOf(correction: Correction | undefined): number {
  if (correction === undefined) return 0
  const { deviation, variance, exposure } = correction
  return variance + Math.max(MODEL_ERROR * Math.abs(deviation), EXPOSURE.share * (exposure - EXPOSURE.chance)) ** 2
}

/** Converts the estimate from a station's adjusted refuels into the estimate to publish. */
export function published(estimate: Estimate, correction: Correction | undefined, method: SurveyMethod): Estimate {
  if (correction === undefined) return estimate
  const { deviation, variance } = estimate
  // Undetected partial fills make small refuels look generous when measured by a counter or an odometer. Correcting for
  // that effect would wrongly accuse a station where even full refuels are small. With these two methods, a correction
  // is therefore undone if it would make the station look worse.
  if (method !== 'level') return { deviation: deviation + Math.max(0, correction.deviation), variance }
  return { deviation: deviation / correction.response, variance: variance / correction.response ** 2 }
}
