import { median } from '../../../base/median.ts'
import type { SurveyMethod } from '../../../contracts/fuel/model.ts'
import { RESULT_VEHICLES_MIN, SURVEY_RULES } from '../../../contracts/fuel/model.ts'
import type { Place } from '../readers/places.ts'
import type { Refuel } from '../readers/refuel.ts'
import { adjust, doubtOf, published } from './adjustment.ts'
import { type Allowances, allowancesIn, withAllowances } from './allowances.ts'
import { balanceChecker, type MethodResult } from './balance/check.ts'
import { CALCULATIONS } from './calculations.ts'
import { type Comparison, compareStations, type Series } from './comparison.ts'
import { contrastsOf } from './contrasts.ts'
import { METHODS } from './methods.ts'
import { type LeaveOut, type Observation, observe, sensorRange, trustedRange } from './observations.ts'
import { seasonOf } from './seasons.ts'
import { blindSpotPpm, leastBy, resultOf, type StationResult } from './station-result.ts'
import { centreOf, MAD_SCALE, scatterOf, sumOf, toPpm } from './statistics.ts'
import { splitAtStep } from './steps.ts'
import { type UnseenFuel, unseenFuelOf } from './unseen-fuel.ts'

/** Judges the places where vehicles refuelled. A place is a station, or one of its pumps (see pumps.ts). */

export interface JudgingOptions {
  readonly calculation: number
  readonly withContrasts: boolean
  readonly isInPeriod: (timeMs: number) => boolean
  readonly leaveOut: LeaveOut
}

export interface Judged {
  /** One result per place and product, with the strongest evidence of a shortage first. */
  readonly results: readonly StationResult[]
  /** Number of refuels that were compared. */
  readonly refuels: number
  readonly vehicles: number
  /** How much honest places differ beyond their noise, for each method that was used. */
  readonly scatterPpm: Readonly<Partial<Record<SurveyMethod, number>>>
}

const PLAUSIBLE_DEVIATIONS = 4
/** Minimum number of refuels for a vehicle's baseline. */
const BASELINE_REFUELS_MIN = 3

/** @param byVehicle each vehicle's distinct refuels, in chronological order */
export function judgePlaces(byVehicle: readonly (readonly Refuel[])[], options: JudgingOptions): Judged {
  const { calculation, isInPeriod, leaveOut } = options
  const rangeOf = calculation >= CALCULATIONS.adjusted ? sensorRange : trustedRange
  const series = byVehicle.map((rows) => seriesOf(observe(rows, rangeOf(rows), isInPeriod, leaveOut), leaveOut))
  const histories = byVehicle.map((rows) => rows.filter((it) => isInPeriod(it.timeMs)))
  const unseenFuel = calculation >= CALCULATIONS.measured ? unseenFuelOf(histories) : () => undefined
  const scatterPpm: Partial<Record<SurveyMethod, number>> = {}
  const all: MethodResult[] = []
  for (const [method, ofMethod] of Map.groupBy(series.flat(), (it) => it.method)) {
    const { scatter, results } = compareWith(method, ofMethod, unseenFuel, options)
    scatterPpm[method] = toPpm(scatter)
    for (const result of results) all.push(result)
  }
  const choose =
    calculation >= CALCULATIONS.balanced
      ? balanceChecker(histories, series.flat())
      : (results: readonly StationResult[]) => leastBy(results, blindSpotPpm)
  return {
    results: byStationAndProduct(all).map(choose).sort(byEvidence),
    refuels: sumOf(series, (ofVehicle) => refuelsOf(ofVehicle).size),
    vehicles: series.filter((ofVehicle) => ofVehicle.length > 0).length,
    scatterPpm,
  }
}

type Comparable = Series & Pick<Observation, 'method' | 'product'>

const refuelsOf = (series: readonly Comparable[]): Set<Refuel> =>
  new Set(series.flatMap((it) => it.observations.map(({ refuel }) => refuel)))

/** Groups a vehicle's observations by baseline, and drops those that cannot be compared. */
function seriesOf(all: readonly Observation[], leaveOut: LeaveOut): Comparable[] {
  const series: Comparable[] = []
  const reasons = new Map<Refuel, string>()
  for (const group of Map.groupBy(all, (it) => `${it.method} ${it.product} ${it.isSaturated}`).values()) {
    const { method, product, refuel } = group[0] as Observation
    const isPlausible = plausibility(group, METHODS[method].implausible)
    const observations = group.filter(isPlausible)
    const isUsable =
      observations.length >= BASELINE_REFUELS_MIN && new Set(observations.map(({ place }) => place)).size > 1
    if (isUsable) series.push({ vehicle: refuel.vehicle, method, product, observations })
    for (const it of group) {
      if (!isPlausible(it)) reasons.set(it.refuel, `the ${method} does not fit the volume at all`)
      else if (!isUsable) reasons.set(it.refuel, 'the vehicle has too few refuels at other stations')
    }
  }
  const used = refuelsOf(series)
  for (const [refuel, reason] of reasons) if (!used.has(refuel)) leaveOut(refuel, reason)
  return series
}

/**
 * Returns an outlier filter. Its threshold grows with the noise, because a fixed threshold would drop ordinary refuels
 * and understate a shortage.
 */
function plausibility(group: readonly Observation[], factor: number): (observation: Observation) => boolean {
  const middle = median(group.map(({ value }) => value))
  const noise = MAD_SCALE * median(group.map(({ value }) => Math.abs(value - middle)))
  const limit = Math.max(Math.log(factor), PLAUSIBLE_DEVIATIONS * noise)
  return ({ value }) => Math.abs(value - middle) <= limit
}

/**
 * Compares the stations separately for each product, and estimates the spread between honest stations (`scatter`) once,
 * from all products. The returned variances include that spread.
 */
function compareWith(
  method: SurveyMethod,
  series: readonly Comparable[],
  unseenFuel: UnseenFuel,
  options: JudgingOptions,
) {
  const { calculation, withContrasts } = options
  const isAdjusted = calculation >= CALCULATIONS.adjusted
  const usual = METHODS[method].scatter
  const isBalanced = calculation >= CALCULATIONS.balanced
  const baselines = isBalanced ? series.flatMap(splitAtStep) : series
  const products = [...Map.groupBy(baselines, ({ product }) => product)].map(([product, ofProduct]) => {
    const adjusted = isAdjusted ? adjust(ofProduct) : undefined
    const used = adjusted?.series ?? ofProduct
    const season = method === 'odometer' ? seasonOf(used.map((it) => it.observations)) : () => 0
    const corrected = (it: Observation): number => it.value - season(it)
    const known = compareStations(used, corrected, usual)
      .filter(({ vehicles }) => vehicles >= RESULT_VEHICLES_MIN)
      .map((it) => ({ ...it, variance: it.variance + doubtOf(adjusted?.corrections.get(it.place)) }))
    const centre = centreOf(known, usual)
    const allowances = isBalanced
      ? allowancesAt(known, allowancesIn(used, corrected), (place) => unseenFuel(place, product))
      : new Map<Place, Allowances>()
    const contrastsIn = (some: readonly Series[]) =>
      contrastsOf(
        withContrasts ? some : [],
        usual,
        SURVEY_RULES.marginsPpm[method],
        (place) => allowances.get(place)?.credit ?? 0,
      )
    const contrasts = contrastsIn(used)
    // Keep a contrast only if the unadjusted data show it too, so that the adjustment cannot create one.
    const unadjusted = isAdjusted && contrasts.size > 0 ? contrastsIn(ofProduct) : contrasts
    return known.map((it) => ({
      ...it,
      product,
      deviation: it.deviation - centre,
      contrast: unadjusted.has(it.place) ? contrasts.get(it.place) : undefined,
      allowances: allowances.get(it.place),
      correction: adjusted?.corrections.get(it.place),
    }))
  })
  const scatter = scatterOf(products.flat(), usual)
  const results = products.flatMap((known) => {
    // The variance of a median is pi / 2 times that of a mean.
    const ofCentre = Math.PI / 2 / sumOf(known, ({ variance }) => 1 / (variance + scatter ** 2))
    return known.map(({ correction, contrast, allowances, ...it }): MethodResult => {
      const estimate = published(
        { deviation: it.deviation, variance: it.variance + scatter ** 2 + ofCentre },
        correction,
        method,
      )
      const resultWith = (credit: number): StationResult => {
        const allowed = allowances ? withAllowances(estimate, { ...allowances, credit }) : estimate
        const showsUncredited = credit > 0 && calculation >= CALCULATIONS.measured
        return {
          ...resultOf({ ...it, ...allowed }, method, toPpm(credit)),
          ...(showsUncredited && { uncreditedPpm: resultWith(0).deviationPpm }),
          ...(contrast && { verdict: 'lead', contrast }),
        }
      }
      return allowances?.credit ? { ...resultWith(allowances.credit), uncredited: resultWith(0) } : resultWith(0)
    })
  })
  return { scatter, results }
}

/** `allowancesOf` holds much memory, which is freed when this returns. */
const allowancesAt = (
  stations: readonly Comparison[],
  allowancesOf: ReturnType<typeof allowancesIn>,
  unseenFuel: (place: Place) => ReturnType<UnseenFuel>,
): Map<Place, Allowances> => new Map(stations.map((it) => [it.place, allowancesOf(it, unseenFuel(it.place))]))

const byStationAndProduct = (results: readonly MethodResult[]): MethodResult[][] =>
  [...Map.groupBy(results, ({ place }) => place).values()].flatMap((ofPlace) => [
    ...Map.groupBy(ofPlace, ({ product }) => product).values(),
  ])

const strongestOf = ({ evidenceMilli, contrast }: StationResult): number =>
  Math.max(evidenceMilli, contrast?.evidenceMilli ?? evidenceMilli)

const byEvidence = (a: StationResult, b: StationResult): number =>
  strongestOf(b) - strongestOf(a) || a.deviationPpm - b.deviationPpm
