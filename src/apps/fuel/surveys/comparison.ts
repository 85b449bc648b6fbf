import { median } from '../../../base/median.ts'
import type { Place } from '../readers/places.ts'
import {
  type Difference,
  MEMBER_NOISE_MIN,
  MEMBER_REFUELS_MAX,
  RESULT_MEMBERS_MIN,
  trimmedByMember,
} from './members.ts'
import type { Observation } from './observations.ts'
import { huberWeight, MAD_SCALE, NOISE_MIN, sumOf } from './statistics.ts'

/**
 * Compares the refuels at each station with the same vehicles' refuels elsewhere, for one product and method. The model
 * is: value = vehicle baseline + station deviation + habit + noise. A "habit" is one vehicle's persistent bias at one
 * station.
 */

/** One vehicle's observations that share a baseline. */
export interface Series {
  readonly vehicle: string
  readonly observations: readonly Observation[]
  /**
   * Extra variance for each station: the uncertainty of correcting for how the vehicle's refuels there differ from its
   * other refuels, for example in size (see adjustment.ts).
   */
  readonly unmatched?: ReadonlyMap<Place, number>
}

export interface Comparison {
  readonly place: Place
  /** ln(delivered / billed), relative to the fleet's other stations. */
  readonly deviation: number
  /** Variance of the deviation due to noise and habits. It excludes the natural spread between honest stations. */
  readonly variance: number
  readonly refuels: number
  readonly vehicles: number
  /** The contribution of each series. */
  readonly sources: readonly (Difference & { readonly series: Series })[]
}

/** The refuels of one vehicle at one station. */
interface Visits {
  readonly vehicle: Vehicle
  readonly station: Station
  readonly values: number[]
  mean: number
  /** 1 / variance of the mean. */
  weight: number
}

interface Vehicle {
  readonly series: Series
  readonly member: string | undefined
  readonly visits: Visits[]
  baseline: number
  weight: number
}

interface Station {
  readonly visits: Visits[]
  deviation: number
}

/** Prior standard deviation of station effects. It prevents overfitting at stations with few refuels. */
const STATION_PRIOR = 0.04
/** Weight of the fleet-wide noise estimate in each vehicle's estimate, in refuels. */
const FLEET_NOISE_REFUELS = 8
const REWEIGHTINGS = 4
const ITERATIONS = 10

export type Valuation = (observation: Observation) => number

/** @param habit standard deviation of one vehicle's persistent bias at one station */
export function compareStations(series: readonly Series[], corrected: Valuation, habit: number): Comparison[] {
  const stations = new Map<Place, Station>()
  const vehicles = series.map((it) => vehicleOf(it, corrected, stations))
  const isPool = vehicles[0]?.member !== undefined
  const fitDeviation = isPool ? fitStationOfPool : fitStation
  for (let round = 0; round < REWEIGHTINGS; round++) {
    reweigh(vehicles, habit)
    for (let i = 0; i < ITERATIONS; i++) {
      for (const station of stations.values()) fitDeviation(station)
      for (const vehicle of vehicles) fitBaseline(vehicle)
    }
  }
  return [...stations].flatMap(([place, station]) => compared(place, station, isPool) ?? [])
}

function vehicleOf(series: Series, corrected: Valuation, stations: Map<Place, Station>): Vehicle {
  const { observations } = series
  const member = observations[0]?.refuel.member
  const baseline = median(observations.map(corrected))
  const vehicle: Vehicle = { series, member, visits: [], baseline, weight: 0 }
  for (const observation of observations) {
    const { place } = observation
    const value = corrected(observation)
    const station = stations.get(place) ?? { visits: [], deviation: 0 }
    stations.set(place, station)
    // Vehicles are added in order, so this vehicle's entry, if any, is the station's last.
    const last = station.visits.at(-1)
    if (last?.vehicle === vehicle) last.values.push(value)
    else {
      const visits: Visits = { vehicle, station, values: [value], mean: 0, weight: 0 }
      station.visits.push(visits)
      vehicle.visits.push(visits)
    }
  }
  return vehicle
}

/** Estimates the noise of each vehicle from the last fit, and gives outliers less weight. */
function reweigh(vehicles: readonly Vehicle[], habit: number): void {
  const noises = vehicles.map(({ visits, baseline }) => {
    const residuals = visits.flatMap(({ values, station }) =>
      values.map((it) => Math.abs(it - baseline - station.deviation)),
    )
    const count = residuals.length
    return { count, variance: ((MAD_SCALE * median(residuals)) ** 2 * count) / (count - 1) }
  })
  const fleetVariance = Math.max(NOISE_MIN ** 2, median(noises.map(({ variance }) => variance)))
  for (const [i, { member, visits, baseline }] of vehicles.entries()) {
    const { count = 0, variance: own = 0 } = noises[i] ?? {}
    const estimated = (count * own + FLEET_NOISE_REFUELS * fleetVariance) / (count + FLEET_NOISE_REFUELS)
    const variance = member === undefined ? estimated : Math.max(estimated, fleetVariance, MEMBER_NOISE_MIN ** 2)
    for (const it of visits) {
      const weightOf = (value: number): number => huberWeight(value - baseline - it.station.deviation, variance)
      const total = sumOf(it.values, weightOf)
      it.mean = sumOf(it.values, (value) => value * weightOf(value)) / total
      const countedShare = member === undefined ? 1 : Math.min(1, MEMBER_REFUELS_MAX / it.values.length)
      it.weight = 1 / (variance / (total * countedShare) + habit ** 2)
    }
  }
}

function fitStation(station: Station): void {
  const weight = sumOf(station.visits, (it) => it.weight) + 1 / STATION_PRIOR ** 2
  station.deviation = sumOf(station.visits, (it) => it.weight * (it.mean - it.vehicle.baseline)) / weight
}

/**
 * Fits a station's deviation for a club's pool. This fit affects the baseline of every vehicle that uses the station,
 * so each member's influence must be limited here too.
 */
function fitStationOfPool(station: Station): void {
  const counted = trimmedByMember(
    station.visits.map(({ vehicle, mean, weight }) => ({
      member: vehicle.member,
      value: mean - vehicle.baseline,
      variance: 1 / weight,
    })),
  )
  const weight = sumOf(counted, (it) => 1 / it.variance) + 1 / STATION_PRIOR ** 2
  station.deviation = sumOf(counted, (it) => it.value / it.variance) / weight
}

function fitBaseline(vehicle: Vehicle): void {
  vehicle.weight = sumOf(vehicle.visits, (it) => it.weight)
  vehicle.baseline = sumOf(vehicle.visits, (it) => it.weight * (it.mean - it.station.deviation)) / vehicle.weight
}

/**
 * Computes a robust mean, over vehicles, of the difference between their refuels at this station and elsewhere. Returns
 * `undefined` for a club's pool with too few members at the station.
 */
function compared(place: Place, { visits, deviation: fitted }: Station, isPool: boolean): Comparison | undefined {
  const counts = [...Map.groupBy(visits, ({ vehicle }) => vehicle.member ?? vehicle.series.vehicle).values()].map(
    (own) => sumOf(own, ({ values }) => values.length),
  )
  if (isPool && counts.length < RESULT_MEMBERS_MIN) return undefined
  const all = visits.map(({ vehicle, mean, weight }) => {
    const otherWeight = vehicle.weight - weight
    const elsewhere = (vehicle.baseline * vehicle.weight - (mean - fitted) * weight) / otherWeight
    const variance = 1 / weight + 1 / otherWeight + (vehicle.series.unmatched?.get(place) ?? 0)
    return { series: vehicle.series, member: vehicle.member, value: mean - elsewhere, variance }
  })
  const differences: readonly Difference[] = isPool ? trimmedByMember(all) : all
  let deviation = median(differences.map(({ value }) => value))
  const weightOf = ({ value, variance }: Difference): number => huberWeight(value - deviation, variance) / variance
  for (let i = 0; i < ITERATIONS; i++) {
    deviation = sumOf(differences, (it) => it.value * weightOf(it)) / sumOf(differences, weightOf)
  }
  // If the vehicles disagree more than their noise explains, multiply the variance by the reduced chi-square (the
  // square of the Birge ratio).
  const chiSquare = sumOf(differences, (it) => (it.value - deviation) ** 2 * weightOf(it))
  const inflation = Math.max(1, chiSquare / Math.max(1, differences.length - 1))
  return {
    place,
    deviation,
    variance: inflation / sumOf(differences, weightOf),
    refuels: sumOf(counts, (count) => (isPool ? Math.min(count, MEMBER_REFUELS_MAX) : count)),
    vehicles: counts.length,
    sources: all,
  }
}
