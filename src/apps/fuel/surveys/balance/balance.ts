import { RESULT_VEHICLES_MIN } from '../../../../contracts/fuel/model.ts'
import { MEMBER_REFUELS_MAX, RESULT_MEMBERS_MIN } from '../members.ts'
import { type ConsumptionMethod, METHODS } from '../methods.ts'
import { type Estimate, sumOf } from '../statistics.ts'
import type { Loop } from './loops.ts'

/**
 * Uses a fuel balance to estimate a station's error: a vehicle burns exactly the fuel that it receives. A loop runs
 * from one refuel at the station to the vehicle's next refuel there (see loops.ts). Over a loop,
 *
 * `burnt = vehicle's gain × (all litres billed + error × litres billed at the station)`
 *
 * so a shortage stands out in short loops, and is diluted in long ones. The station's litres also depend on how full
 * the tank got, which would bias least squares. The fit therefore uses 1 / (refuels in the loop) as an instrumental
 * variable. The gain is the increase in the vehicle's fuel counter or odometer per litre.
 */

export interface Balance extends Estimate {
  readonly method: ConsumptionMethod
  /** The part of the variance that shrinks with more data. */
  readonly samplingVariance: number
  readonly refuels: number
  readonly vehicles: number
}

/**
 * A loop as a data point for the fit, centred on the mean of its vehicle's loops. Volumes are in units of the vehicle's
 * mean refuel.
 */
interface Point {
  readonly loop: Loop
  readonly volume: number
  readonly instrument: number
  /** Fuel burnt minus fuel billed. */
  readonly surplus: number
  /** The expected surplus per unit of the station's error. */
  readonly exposure: number
}

/** The loops of one vehicle, or of one member in a pool. Their errors may be correlated. */
interface Cluster {
  readonly points: readonly Point[]
  readonly vehicles: number
  readonly weight: number
}

/** Minimum degrees of freedom for a usable error estimate. */
const FREEDOM_MIN = 4
/** Lower bound on delivered / billed, which keeps the logarithm of a noisy estimate finite. */
const RATIO_MIN = 0.25

/**
 * Returns the balance of one station and product. Returns `undefined` if too few vehicles have loops of different
 * lengths, or if their loops are too few or too uninformative for a fit.
 * @param loops in chronological order for each vehicle
 */
export function balanceOf(loops: readonly Loop[], method: ConsumptionMethod): Balance | undefined {
  const isPool = loops[0]?.end.member !== undefined
  const all = [...Map.groupBy(loops, ({ end }) => end.member ?? end.vehicle).values()].flatMap(clusterOf)
  if (all.length < (isPool ? RESULT_MEMBERS_MIN : RESULT_VEHICLES_MIN)) return undefined
  const clusters = isPool ? limitMembers(all) : all
  const points = clusters.flatMap((it) => it.points)
  const freedom = points.length - sumOf(clusters, (it) => it.vehicles) - 1
  const information = sumOf(clusters, informationOf)
  if (freedom < FREEDOM_MIN || !(information > 0)) return undefined

  const error = errorOf(clusters)
  // Dividing by `freedom - 2` instead of `freedom` gives the variance of Student's t distribution.
  const noise = sumOf(points, (it) => residualOf(it, error) ** 2 / it.volume) / (freedom - 2)
  const ordinary = noise * sumOf(clusters, (it) => it.weight ** 2 * spreadOf(it))
  const clustered = (sumOf(clusters, (it) => scoreOf(it, error) ** 2) * clusters.length) / (clusters.length - 1)
  const ratio = Math.max(RATIO_MIN, 1 + error)
  const samplingVariance = Math.max(ordinary, clustered) / (information * Math.min(1, ratio)) ** 2
  return {
    method,
    deviation: Math.log(ratio),
    variance: samplingVariance + (METHODS[method].scatter / 2) ** 2 + fillVariance(points, error),
    samplingVariance,
    refuels: sumOf(all, (it) => (isPool ? Math.min(it.points.length, MEMBER_REFUELS_MAX) : it.points.length)),
    vehicles: all.length,
  }
}

function clusterOf(loops: readonly Loop[]): Cluster[] {
  const byVehicle = [...Map.groupBy(loops, ({ end }) => end.vehicle).values()]
  const varied = byVehicle.filter((own) => own.some(({ refuels }) => refuels !== own[0]?.refuels))
  return varied.length === 0 ? [] : [{ points: varied.flatMap(pointsOf), vehicles: varied.length, weight: 1 }]
}

function pointsOf(loops: readonly Loop[]): Point[] {
  const litres = sumOf(loops, (it) => it.litres)
  const meanRefuel = litres / sumOf(loops, (it) => it.refuels)
  const gain = sumOf(loops, (it) => it.burnt) / litres
  const stationShare = sumOf(loops, (it) => it.end.litres) / litres
  const meanInstrument = sumOf(loops, (it) => it.litres / it.refuels) / litres
  return loops.map((loop) => ({
    loop,
    volume: loop.litres / meanRefuel,
    instrument: 1 / loop.refuels - meanInstrument,
    surplus: (loop.burnt / gain - loop.litres) / meanRefuel,
    exposure: (loop.end.litres - (stationShare * loop.burnt) / gain) / meanRefuel,
  }))
}

const residualOf = ({ surplus, exposure }: Point, error: number): number => surplus - error * exposure

const scoreOf = ({ points, weight }: Cluster, error: number): number =>
  weight * sumOf(points, (it) => it.instrument * residualOf(it, error))

/** Returns how informative a cluster is, roughly as an equivalent number of directly measured refuels. */
const informationOf = ({ points, weight }: Cluster): number =>
  weight * sumOf(points, (it) => it.instrument * it.exposure)

const spreadOf = ({ points }: Cluster): number => sumOf(points, (it) => it.volume * it.instrument ** 2)

const errorOf = (clusters: readonly Cluster[]): number =>
  sumOf(clusters, (it) => scoreOf(it, 0)) / sumOf(clusters, informationOf)

/** Caps each club member's weight, and drops the most influential member in each direction. */
function limitMembers(members: readonly Cluster[]): Cluster[] {
  const capped = members.map((it) => ({ ...it, weight: Math.min(1, MEMBER_REFUELS_MAX / Math.abs(informationOf(it))) }))
  const error = errorOf(capped)
  return capped.sort((a, b) => scoreOf(a, error) - scoreOf(b, error)).slice(1, -1)
}

/**
 * Estimates the variance of the fill level at the station itself. If a tank is not filled completely, litres shift from
 * one loop to the next, so adjacent loops have a negative covariance. The effect may depend on a loop's length, so it
 * does not average out.
 */
function fillVariance(points: readonly Point[], error: number): number {
  const pairs = points.flatMap((point, i) => {
    const next = points[i + 1]
    if (next?.loop.start !== point.loop.end) return []
    const weight = 1 / (point.loop.refuels * next.loop.refuels)
    return { weight, product: residualOf(point, error) * residualOf(next, error) }
  })
  if (pairs.length === 0) return 0
  const weight = sumOf(pairs, (it) => it.weight)
  const covariance = sumOf(pairs, (it) => it.weight * it.product) / weight
  const standardError = Math.sqrt(sumOf(pairs, (it) => (it.weight * (it.product - covariance)) ** 2)) / weight
  return Math.max(0, -covariance - standardError)
}
