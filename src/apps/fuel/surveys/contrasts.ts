import { median } from '../../../base/median.ts'
import { evidenceOf, lnMilli, monthStartMs, RESULT_VEHICLES_MIN, SURVEY_RULES } from '../../../contracts/fuel/model.ts'
import type { Place } from '../readers/places.ts'
import type { Series } from './comparison.ts'
import { monthOf } from './period.ts'
import { isWeekend, monthNumberOf } from './seasons.ts'
import { type Estimate, huberWeight, MAD_SCALE, NOISE_MIN, sumOf, toPpm } from './statistics.ts'

/**
 * Compares a station with itself at other times, which is called a "contrast". This detects intermittent fraud, and
 * differences between routes mostly cancel out.
 */

export interface Contrast {
  /** When the station under-delivers: at weekends, from the start of `month` onwards, or before that month. */
  readonly when: 'weekends' | 'since' | 'before'
  readonly month: string | null
  /** ln(delivered / billed) at those times, relative to all other times. */
  readonly deviationPpm: number
  readonly uncertaintyPpm: number
  /**
   * The natural logarithm of the odds of a shortage, in thousandths. For `since` and `before`, the odds are divided by
   * the number of tests, which is two per candidate month.
   */
  readonly evidenceMilli: number
}

/** A refuel's residual from its vehicle's baseline. */
interface Point {
  readonly place: Place
  /** What the points of one series share. */
  readonly source: { readonly vehicle: string; readonly variance: number }
  readonly month: number
  readonly isWeekend: boolean
  value: number
}

/** Maximum number of change points tested per station. */
const DATES_MAX = 12
/** Minimum number of refuels needed to estimate a fleet-wide month or weekend effect. */
const CORRECTED_REFUELS_MIN = 30

/**
 * Returns each station's strongest significant contrast, if any.
 * @param series the series of all vehicles for one product and method
 * @param habit standard deviation of one vehicle's persistent bias at one station
 * @param creditOf the part of a shortage that fuller tanks could explain
 */
export function contrastsOf(
  series: readonly Series[],
  habit: number,
  marginPpm: number,
  creditOf: (place: Place) => number,
): Map<Place, Contrast> {
  const found = new Map<Place, Contrast>()
  for (const [place, points] of Map.groupBy(pointsOf(series), (it) => it.place)) {
    const months = [...new Set(points.map(({ month }) => month))].sort((a, b) => a - b).slice(1)
    const dates = months.filter((_, i) => i % Math.ceil(months.length / DATES_MAX) === 0)
    const add = (when: Contrast['when'], month: string | null, [short, other]: Sides, looks: number): void => {
      if (short === undefined || other === undefined) return
      // Skip a contrast that mostly comes from over-delivery at the other times, since that is not a shortage.
      if (short.deviation > (short.deviation - other.deviation) / 3) return
      const deviationPpm = toPpm(short.deviation - other.deviation + creditOf(place))
      const uncertaintyPpm = toPpm(Math.sqrt(short.variance + other.variance + habit ** 2))
      const evidenceMilli = evidenceOf({ deviationPpm, uncertaintyPpm }, marginPpm) - lnMilli(looks)
      if (evidenceMilli < (found.get(place)?.evidenceMilli ?? lnMilli(SURVEY_RULES.odds))) return
      found.set(place, { when, month, deviationPpm, uncertaintyPpm, evidenceMilli })
    }
    const byDay = sidesOf(points, (it) => it.isWeekend, habit)
    add('weekends', null, byDay, 1)
    for (const first of dates) {
      const month = monthOf(monthStartMs(first))
      const [after, before] = sidesOf(points, (it) => it.month >= first, habit)
      add('since', month, [after, before], 2 * dates.length)
      add('before', month, [before, after], 2 * dates.length)
    }
  }
  return found
}

/** Subtracts each vehicle's baseline, and the fleet-wide month and weekend effects. */
function pointsOf(series: readonly Series[]): Point[] {
  const residuals = series.map(({ observations }) => {
    const baseline = median(observations.map(({ value }) => value))
    return observations.map(({ value }) => value - baseline)
  })
  const noiseOf = (values: readonly number[]): number => MAD_SCALE * median(values.map(Math.abs))
  const fleetNoise = Math.max(NOISE_MIN, noiseOf(residuals.flat()))
  const points = series.flatMap(({ vehicle, observations }, i) => {
    const values = residuals[i] ?? []
    const source = { vehicle, variance: Math.max(fleetNoise, noiseOf(values)) ** 2 }
    return observations.map((it, k): Point => {
      const { place, refuel } = it
      return {
        place,
        source,
        month: monthNumberOf(it),
        isWeekend: isWeekend(refuel.timeMs),
        value: values[k] ?? 0,
      }
    })
  })
  for (const field of ['month', 'isWeekend'] as const) {
    for (const group of Map.groupBy(points, (it) => it[field]).values()) {
      const effect = group.length < CORRECTED_REFUELS_MIN ? 0 : median(group.map(({ value }) => value))
      for (const point of group) point.value -= effect
    }
  }
  return points
}

type Sides = readonly [Estimate | undefined, Estimate | undefined]

function sidesOf(points: readonly Point[], isFirst: (point: Point) => boolean, habit: number): Sides {
  const sides = Map.groupBy(points, isFirst)
  return [estimateOf(sides.get(true) ?? [], habit), estimateOf(sides.get(false) ?? [], habit)]
}

/** Averages over the vehicles, and gives outliers less weight. Returns `undefined` if there are too few vehicles. */
function estimateOf(points: readonly Point[], habit: number): Estimate | undefined {
  const means = [...Map.groupBy(points, ({ source }) => source.vehicle).values()].map((own) => ({
    value: sumOf(own, ({ value }) => value) / own.length,
    variance: (own[0]?.source.variance ?? 0) / own.length + habit ** 2,
  }))
  if (means.length < RESULT_VEHICLES_MIN) return undefined
  const middle = median(means.map(({ value }) => value))
  const weightOf = ({ value, variance }: (typeof means)[number]): number =>
    huberWeight(value - middle, variance) / variance
  const weight = sumOf(means, weightOf)
  const deviation = sumOf(means, (it) => it.value * weightOf(it)) / weight
  const chiSquare = sumOf(means, (it) => (it.value - deviation) ** 2 * weightOf(it))
  return { deviation, variance: Math.max(1, chiSquare / (means.length - 1)) / weight }
}
