import { median } from '../../../base/median.ts'
import type { Place } from '../readers/places.ts'
import type { Comparison, Series, Valuation } from './comparison.ts'
import { trimmedByMember } from './members.ts'
import type { Observation } from './observations.ts'
import { type Estimate, sumOf } from './statistics.ts'

/**
 * Allowances for two innocent explanations of an apparent shortage: fuel above the level sensor's range, and vehicles
 * that change over time. Calculations 4 and later apply both allowances, and neither can make
 * a station look worse.
 */

export interface Allowances {
  /** Allowance for fuel above the level sensors' range, as ln(1 + unmeasured fuel / measured fuel). */
  readonly credit: number
  /**
   * If a measurement has cut the credit, a fleet's result is no more precise than that measurement. A club's result has
   * no such floor: the limits on its members already widen it, and a floor would hide half of the short pumps.
   */
  readonly varianceMin: number
  /**
   * The fraction of full tanks that reach the sensor's maximum reading at this station, minus the same fraction at
   * other stations. It is positive if tanks get fuller here.
   */
  readonly fuller: number
  /**
   * The station's deviation if its refuels are compared only with refuels made elsewhere at about the same time.
   * `undefined` unless the vehicles' drift over time is significant and makes the station look worse.
   */
  readonly contemporary: number | undefined
}

/** Fraction of the tank that is assumed to lie above a level sensor's maximum reading (its "stop"). */
const HEADROOM = 0.04
/**
 * Relative uncertainty of `credit`. It is higher at stations where tanks get fuller than elsewhere, because it is
 * unknown how much extra fuel those tanks take.
 */
const CREDIT_ERROR = { base: 0.1, ifFuller: 0.3 } as const
/**
 * A sensor is assumed to saturate if enough of its full-tank readings are within `tolerance` of its highest reading.
 * Their number must be at least `refuels`, and their fraction at least `share`.
 */
const STOP = { refuels: 3, share: 1 / 3, tolerance: 0.002_5 } as const
/**
 * A sensor whose highest reading is in this range (about 100 %) is also assumed to saturate, even if noise keeps it
 * from repeating that reading.
 */
const FULL_PERCENT = { from: 99, to: 104 } as const
/**
 * If the gauges themselves show that tanks get fuller at a station, the measured cap on its credit is relaxed. At this
 * value of `fuller`, it no longer applies.
 */
const FULLER_UNCAPPED = 0.5
/** Number of refuels elsewhere that each refuel is compared with. */
const NEIGHBOURS = 4
/**
 * A drift is corrected only if it exceeds this many standard errors. Correcting for mere noise would reduce
 * sensitivity.
 */
const DRIFT_ERRORS = 2

/** Averages over one vehicle's refuels at one station. `credit` is a median, and the others are based on means. */
interface Means {
  readonly credit: number
  readonly fuller: number
  readonly contemporary: number
  /**
   * The vehicle's overall mean at other stations, minus its mean at other stations around the time of these refuels.
   */
  readonly drift: number
}

/**
 * Returns a function that averages a station's allowances over its vehicles. Each vehicle is weighted by the inverse of
 * its variance in the comparison. The credit is capped at `unseenFuel`, if that was measured (see unseen-fuel.ts).
 */
export function allowancesIn(
  all: readonly Series[],
  corrected: Valuation,
): (comparison: Comparison, unseenFuel?: Estimate) => Allowances {
  const means = new Map(all.map((series) => [series, meansOf(series, corrected)]))
  return ({ place, sources }, unseenFuel) => {
    const average = (name: keyof Means) => {
      const each = sources.map(({ series, member, variance }) => {
        const own = means.get(series)?.get(place) as Means
        return { member, variance, value: own[name] }
      })
      const counted = each[0]?.member === undefined ? each : trimmedByMember(each)
      const weight = sumOf(counted, (it) => 1 / it.variance)
      const mean = sumOf(counted, (it) => it.value / it.variance) / weight
      const squares = sumOf(counted, (it) => ((it.value - mean) / it.variance) ** 2)
      return { mean, error: Math.sqrt((squares * counted.length) / (counted.length - 1)) / weight }
    }
    const drift = average('drift')
    const hasDrifted = drift.mean > DRIFT_ERRORS * drift.error
    const [assumed, fuller] = [average('credit').mean, average('fuller').mean]
    const cut =
      Math.max(0, assumed - (unseenFuel?.deviation ?? assumed)) *
      (1 - Math.min(1, Math.max(0, fuller) / FULLER_UNCAPPED))
    return {
      credit: assumed - cut,
      varianceMin: cut > 0 && sources[0]?.member === undefined ? (unseenFuel?.variance ?? 0) : 0,
      fuller,
      contemporary: hasDrifted ? average('contemporary').mean : undefined,
    }
  }
}

export function withAllowances({ deviation, variance }: Estimate, allowances: Allowances): Estimate {
  const { credit, varianceMin, fuller, contemporary = deviation } = allowances
  const creditError = credit * (CREDIT_ERROR.base + CREDIT_ERROR.ifFuller * Math.max(0, fuller))
  return {
    deviation: deviation >= 0 ? deviation : Math.min(0, Math.max(deviation, contemporary) + credit),
    variance: Math.max(varianceMin, variance + creditError ** 2),
  }
}

function meansOf({ observations }: Series, corrected: Valuation): Map<Place, Means> {
  const values = observations.map(corrected)
  const total = sumOf(values, (it) => it)
  const allAtTop = observations.filter(isAtTop).length
  const headroom = endsAtStop(observations) ? HEADROOM : 0
  const points = neighboursOf(observations).map((neighbours, i) => {
    const observation = observations[i] as Observation
    const { place, topLevel, refuel } = observation
    const nearby = neighbours.map((k) => values[k] as number)
    const credit = headroom === 0 ? 0 : Math.log1p((headroom * topLevel) / refuel.rise)
    return { place, credit, isAtTop: isAtTop(observation), value: values[i] as number, nearby }
  })
  const means = new Map<Place, Means>()
  for (const [place, own] of Map.groupBy(points, (it) => it.place)) {
    const others = points.length - own.length
    const elsewhere = (total - sumOf(own, (it) => it.value)) / others
    const atTop = own.filter((it) => it.isAtTop).length
    means.set(place, {
      credit: median(own.map((it) => it.credit)),
      fuller: atTop / own.length - (allAtTop - atTop) / others,
      contemporary: sumOf(own, (it) => it.value - median(it.nearby)) / own.length,
      drift: elsewhere - sumOf(own, ({ nearby }) => sumOf(nearby, (it) => it) / nearby.length) / own.length,
    })
  }
  return means
}

const isAtTop = ({ refuel, topLevel }: Observation): boolean => refuel.level >= (1 - STOP.tolerance) * topLevel

function endsAtStop(observations: readonly Observation[]): boolean {
  const { isSaturated, topLevel } = observations[0] as Observation
  if (!isSaturated) return false
  if (topLevel >= FULL_PERCENT.from && topLevel <= FULL_PERCENT.to) return true
  const atTop = observations.filter(isAtTop).length
  return atTop >= Math.max(STOP.refuels, STOP.share * observations.length)
}

/** For each observation, returns the indices of the nearest ones in time at other stations. */
function neighboursOf(observations: readonly Observation[]): number[][] {
  const timeAt = (i: number): number => (observations[i] as Observation).refuel.timeMs
  let candidates: number[] = []
  return observations.map(({ place, refuel }, i) => {
    const scan = (step: number): number[] => {
      const found: number[] = []
      for (let k = i; k >= 0 && k < observations.length && found.length < NEIGHBOURS; k += step) {
        if (observations[k]?.place !== place) found.push(k)
      }
      return found
    }
    // Consecutive refuels at one station share their candidates, which keeps the search linear.
    if (observations[i - 1]?.place !== place) candidates = [...scan(-1), ...scan(1)]
    const distanceOf = (k: number): number => Math.abs(timeAt(k) - refuel.timeMs)
    return candidates.toSorted((a, b) => distanceOf(a) - distanceOf(b)).slice(0, NEIGHBOURS)
  })
}
