import { median } from '../../../base/median.ts'
import type { Place } from '../readers/places.ts'
import type { Refuel } from '../readers/refuel.ts'
import { type Difference, MEMBER_REFUELS_MAX, trimmedByMember } from './members.ts'
import { METHODS } from './methods.ts'
import { FULL_SHARE, isReading, sensorRange } from './observations.ts'
import { type Estimate, huberWeight, NOISE_MIN, sumOf } from './statistics.ts'

/**
 * Measures the fuel that level sensors miss at a station. That fuel is still burnt, so the trips next to the refuel
 * cover more distance per point of level than the vehicle's other trips. A fuller tank lengthens the trip from the
 * station, and a gauge that reads high on its forecourt the trip to it. A short pump does neither, because the bill
 * plays no part.
 */

/** Returns an upper estimate of ln(1 + unmeasured fuel / measured fuel), or `undefined` if there are too few trips. */
export type UnseenFuel = (place: Place, product: Refuel['product']) => Estimate | undefined

/** A vehicle's journey between two consecutive refuels. */
interface Trip {
  readonly from: Refuel
  readonly to: Refuel
  /** ln(distance / drop in level) */
  readonly value: number
}

/** Whether a trip starts at the station, ends there, or both. */
type Kind = 'from' | 'to' | 'round'

/** How one vehicle's trips from or to a station differ from its trips elsewhere. `variance` is in units of one trip's. */
interface Gap extends Difference {
  readonly place: Place
  readonly product: Refuel['product']
  readonly kind: Kind
}

const KINDS: readonly Kind[] = ['from', 'to', 'round']
/** Minimum number of vehicles or members behind the mean of one kind of trip. */
const DRIVERS_MIN = 6
/** The estimate is raised by this many standard errors, because too small a credit accuses an honest station. */
const SAFETY_ERRORS = 0.5
/** Minimum number of a vehicle's trips that avoid the station. */
const OTHER_TRIPS_MIN = 3
/** Minimum share of a vehicle's refuels that fill the tank. */
const FULL_TANKS_SHARE_MIN = 0.75
const ITERATIONS = 10

/** @param histories each vehicle's refuels in the period, in chronological order */
export function unseenFuelOf(histories: readonly (readonly Refuel[])[]): UnseenFuel {
  const series = histories.flatMap((history) =>
    [...Map.groupBy(tripsOf(history), ({ to }) => to.product).values()].map(plausible),
  )
  const tripVariance = typicalVariance(series)
  const byPlace = Map.groupBy(series.flatMap(gapsOf), ({ place }) => place)
  return (place, product) => {
    const own = byPlace.get(place)?.filter((it) => it.product === product) ?? []
    const [from, to, round] = KINDS.map((kind) =>
      meanOf(
        own.filter((it) => it.kind === kind),
        tripVariance,
      ),
    )
    if (from === undefined || to === undefined) return undefined
    const oneWay = { deviation: from.deviation + to.deviation, variance: from.variance + to.variance }
    const { deviation, variance } = round === undefined ? oneWay : combined(oneWay, round)
    return { deviation: Math.max(0, deviation + SAFETY_ERRORS * Math.sqrt(variance)), variance }
  }
}

/**
 * Returns the trips that start with a full tank, because only such refuels get the credit. A vehicle that rarely fills
 * up has none: its full tanks come from the few stations where it does, so they are no standard for each other.
 */
function tripsOf(history: readonly Refuel[]): Trip[] {
  const fullLevel = FULL_SHARE * sensorRange(history).topLevel
  const levels = history.filter(({ level }) => level > 0)
  if (levels.filter(({ level }) => level >= fullLevel).length < FULL_TANKS_SHARE_MIN * levels.length) return []
  return history.flatMap((to, i) => {
    const from = history[i - 1]
    if (from?.product !== to.product || to.followsGap || !isReading(from.odometer) || !isReading(to.odometer)) return []
    const distance = to.odometer - from.odometer
    const drop = from.level - (to.level - to.rise)
    return from.level >= fullLevel && distance > 0 && drop > 0 ? { from, to, value: Math.log(distance / drop) } : []
  })
}

const totalOf = (trips: readonly Trip[]): number => sumOf(trips, ({ value }) => value)

/** Drops the trips that a typing error or an unlisted refuel explains better. */
function plausible(trips: readonly Trip[]): Trip[] {
  const usual = median(trips.map(({ value }) => value))
  return trips.filter(({ value }) => Math.abs(value - usual) <= Math.log(METHODS.odometer.implausible))
}

/** Compares one vehicle's trips from and to each station with those that avoid it. */
function gapsOf(trips: readonly Trip[]): Gap[] {
  const total = totalOf(trips)
  const visits = trips.flatMap((trip) =>
    [...new Set([trip.from.place, trip.to.place])].flatMap((place) => (place === undefined ? [] : { place, trip })),
  )
  return [...Map.groupBy(visits, ({ place }) => place)].flatMap(([place, visited]) => {
    const adjoining = visited.map(({ trip }) => trip)
    const others = trips.length - adjoining.length
    if (others < OTHER_TRIPS_MIN) return []
    const elsewhere = (total - totalOf(adjoining)) / others
    const { member, product } = (adjoining[0] as Trip).to
    return [...Map.groupBy(adjoining, (it) => kindOf(it, place))].map(([kind, own]) => {
      const counted = member === undefined ? own.length : Math.min(own.length, MEMBER_REFUELS_MAX)
      const value = totalOf(own) / own.length - elsewhere
      return { place, product, kind, member, value, variance: 1 / counted + 1 / others }
    })
  })
}

/** Returns the variance of one trip for the median driver. */
function typicalVariance(series: readonly (readonly Trip[])[]): number {
  const usable = series.filter((trips) => trips.length > OTHER_TRIPS_MIN)
  const byDriver = Map.groupBy(usable, ([trip]) => trip?.to.member ?? trip?.to.vehicle)
  const varianceOf = (trips: readonly Trip[]): number => {
    const mean = totalOf(trips) / trips.length
    return sumOf(trips, ({ value }) => (value - mean) ** 2) / (trips.length - 1)
  }
  return Math.max(NOISE_MIN ** 2, median([...byDriver.values()].map((own) => median(own.map(varianceOf)))))
}

/**
 * Returns a robust mean. Its variance grows if the drivers disagree, but does not shrink if a few agree by chance
 * or by collusion.
 */
function meanOf(gaps: readonly Gap[], tripVariance: number): Estimate | undefined {
  const isPool = gaps[0]?.member !== undefined
  const drivers = isPool ? new Set(gaps.map(({ member }) => member)).size : gaps.length
  if (drivers < DRIVERS_MIN) return undefined
  const counted: readonly Difference[] = isPool ? trimmedByMember(gaps) : gaps
  let deviation = median(counted.map(({ value }) => value))
  const weightOf = ({ value, variance }: Difference): number =>
    huberWeight(value - deviation, tripVariance * variance) / variance
  for (let i = 0; i < ITERATIONS; i++) {
    deviation = sumOf(counted, (it) => it.value * weightOf(it)) / sumOf(counted, weightOf)
  }
  const weight = sumOf(counted, weightOf)
  const squares = sumOf(counted, (it) => ((it.value - deviation) * weightOf(it)) ** 2)
  const observed = (squares * counted.length) / (counted.length - 1) / weight ** 2
  return { deviation, variance: Math.max(observed, tripVariance / weight) }
}

function kindOf({ from, to }: Trip, place: Place): Kind {
  if (from.place !== place) return 'to'
  return to.place === place ? 'round' : 'from'
}

/** Returns the inverse-variance weighted mean of two estimates. */
function combined(a: Estimate, b: Estimate): Estimate {
  const share = b.variance / (a.variance + b.variance)
  return { deviation: share * a.deviation + (1 - share) * b.deviation, variance: share * a.variance }
}
