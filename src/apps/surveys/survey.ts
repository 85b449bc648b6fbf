import { assert } from '../../base/assert.js'
import { groupBy } from '../../base/group-by.js'
import { median } from '../../base/median.js'
import { monthNumber, monthStartMs } from '../../contracts/fuel/v1-1/months.js'
import type { SurveyMethod } from '../../contracts/fuel/v1-1/records.js'
import { RESULT_VEHICLES_MIN } from '../../contracts/fuel/v1-1/report.js'
import { SURVEY_RULES } from '../../contracts/fuel/v1-1/settings.js'
import type { Refuel } from '../readers/fuel/refuel.js'
import { adjust, doubtOf, published } from './adjustment.js'
import { allowancesIn, withAllowances } from './allowances.js'
import { balanceChecker, type MethodResult } from './balance/check.js'
import { compareStations, type Series } from './comparison.js'
import { contrastsOf } from './contrasts.js'
import { METHODS } from './methods.js'
import { distinct, type LeaveOut, type Observation, observe, sensorRange, trustedRange } from './observations.js'
import type { Period } from './period.js'
import { seasonOf } from './seasons.js'
import { blindSpotPpm, leastBy, resultOf, type StationResult } from './station-result.js'
import { centreOf, MAD_SCALE, scatterOf, sumOf, toPpm } from './statistics.js'
import { splitAtStep } from './steps.js'

/** A fleet's survey of the stations in its own statement. */

/**
 * Calculation versions. A report records its version, so any change to the results needs a new one, and old ones must
 * keep working. The rules for reading statements are versioned separately.
 */
export const CALCULATIONS = { fleet: 1, club: 2, adjusted: 3, balanced: 4 } as const
export const CURRENT_CALCULATION = CALCULATIONS.balanced

const isPooled = (refuels: readonly Refuel[]): boolean => refuels[0]?.member !== undefined

/**
 * Returns the calculation versions that are valid for these refuels. A club's pool cannot use calculation 1, which does
 * not limit each member's influence.
 */
export const calculationsFor = (refuels: readonly Refuel[]): readonly number[] => [
  isPooled(refuels) ? CALCULATIONS.club : CALCULATIONS.fleet,
  CALCULATIONS.adjusted,
  CALCULATIONS.balanced,
]

export interface Survey {
  readonly calculation: number
  /** Whether the refuels are those of a club's members. */
  readonly isPool: boolean
  /** Sorted by the evidence of a shortage, strongest first. */
  readonly results: readonly StationResult[]
  /** Number of refuels that were compared. */
  readonly refuels: number
  readonly vehicles: number
  /**
   * The stations without a result: their number, the litres billed there in the period, and those litres as a share of
   * all litres billed.
   */
  readonly unjudged: { readonly stations: number; readonly litres: number; readonly sharePpm: number }
  /** How much honest stations differ beyond their noise, for each method that was used. */
  readonly scatterPpm: Readonly<Partial<Record<SurveyMethod, number>>>
}

const PLAUSIBLE_DEVIATIONS = 4
/** Minimum number of refuels for a vehicle's baseline. */
const BASELINE_REFUELS_MIN = 3

export interface SurveyOptions {
  /** The calculation version. Defaults to the newest. */
  readonly calculation?: number
  /**
   * Whether to also compare each station with itself at other times (see contrasts.ts). It has no effect on a club's
   * pool.
   */
  readonly withContrasts?: boolean
  /** Called for each excluded row. By default, it records the reason in the row's file. */
  readonly leaveOut?: LeaveOut
}

const tellFile: LeaveOut = ({ file, line }, reason) => file.leftOut.add(line, reason)

/** Surveys the stations at which at least three vehicles can be compared, or at least six members in a club's pool. */
export function surveyRefuels(refuels: readonly Refuel[], period: Period, options: SurveyOptions = {}): Survey {
  const { leaveOut = tellFile, calculation = CURRENT_CALCULATION } = options
  assert(calculationsFor(refuels).includes(calculation), 'the calculation must suit the refuels')
  const isAdjusted = calculation >= CALCULATIONS.adjusted
  const isPool = isPooled(refuels)
  // Skip contrasts for a pool. A contrast can be based on as few as three vehicles, so a single member could fake one.
  const withContrasts = options.withContrasts === true && !isPool
  const fromMs = monthStartMs(monthNumber(period.from))
  const untilMs = monthStartMs(monthNumber(period.to) + 1)
  const isInPeriod = (timeMs: number): boolean => timeMs >= fromMs && timeMs < untilMs
  const byVehicle = [
    ...groupBy(refuels, ({ member, vehicle }) => (member === undefined ? vehicle : `${member}|${vehicle}`)),
  ]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, rows]) => distinct(rows, leaveOut))
  const rangeOf = isAdjusted ? sensorRange : trustedRange
  const series = byVehicle.map((rows) => seriesOf(observe(rows, rangeOf(rows), isInPeriod, leaveOut), leaveOut))
  const scatterPpm: Partial<Record<SurveyMethod, number>> = {}
  const all: MethodResult[] = []
  for (const [method, ofMethod] of groupBy(series.flat(), (it) => it.method)) {
    const { scatter, results } = compareWith(method, ofMethod, calculation, withContrasts)
    scatterPpm[method] = toPpm(scatter)
    for (const result of results) all.push(result)
  }
  const histories = byVehicle.map((rows) => rows.filter((it) => isInPeriod(it.timeMs)))
  const choose =
    calculation >= CALCULATIONS.balanced
      ? balanceChecker(histories, series.flat())
      : (results: readonly StationResult[]) => leastBy(results, blindSpotPpm)
  const results = byStationAndProduct(all).map(choose).sort(byEvidence)
  const billed = histories.flat().filter((it) => it.product !== 'gas')
  return {
    calculation,
    isPool,
    results,
    refuels: sumOf(series, (ofVehicle) => refuelsOf(ofVehicle).size),
    vehicles: series.filter((ofVehicle) => ofVehicle.length > 0).length,
    unjudged: unjudgedOf(billed, results),
    scatterPpm,
  }
}

function unjudgedOf(refuels: readonly Refuel[], results: readonly StationResult[]): Survey['unjudged'] {
  const judged = new Set(results.map(({ place }) => place))
  const others = refuels.filter(({ place }) => place !== undefined && !judged.has(place))
  const [litres = 0, all = 0] = [others, refuels].map((some) => sumOf(some, (it) => it.litres || 0))
  const stations = new Set(others.map(({ place }) => place)).size
  return { stations, litres: Math.round(litres), sharePpm: Math.round((1e6 * litres) / all) || 0 }
}

type Comparable = Series & Pick<Observation, 'method' | 'product'>

const refuelsOf = (series: readonly Comparable[]): Set<Refuel> =>
  new Set(series.flatMap((it) => it.observations.map(({ refuel }) => refuel)))

/** Groups a vehicle's observations by baseline, and drops those that cannot be compared. */
function seriesOf(all: readonly Observation[], leaveOut: LeaveOut): Comparable[] {
  const series: Comparable[] = []
  const reasons = new Map<Refuel, string>()
  for (const group of groupBy(all, (it) => `${it.method} ${it.product} ${it.isSaturated}`).values()) {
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
function compareWith(method: SurveyMethod, series: readonly Comparable[], calculation: number, withContrasts: boolean) {
  const isAdjusted = calculation >= CALCULATIONS.adjusted
  const usual = METHODS[method].scatter
  const isBalanced = calculation >= CALCULATIONS.balanced
  const baselines = isBalanced ? series.flatMap(splitAtStep) : series
  const products = [...groupBy(baselines, ({ product }) => product)].map(([product, ofProduct]) => {
    const adjusted = isAdjusted ? adjust(ofProduct) : undefined
    const used = adjusted?.series ?? ofProduct
    const season = method === 'odometer' ? seasonOf(used.map((it) => it.observations)) : () => 0
    const corrected = (it: Observation): number => it.value - season(it)
    const known = compareStations(used, corrected, usual)
      .filter(({ vehicles }) => vehicles >= RESULT_VEHICLES_MIN)
      .map((it) => ({ ...it, variance: it.variance + doubtOf(adjusted?.corrections.get(it.place)) }))
    const centre = centreOf(known, usual)
    const allowancesOf = isBalanced ? allowancesIn(used, corrected) : undefined
    const allowances = new Map(known.map((it) => [it.place, allowancesOf?.(it)]))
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
        return {
          ...resultOf({ ...it, ...allowed }, method, toPpm(credit)),
          ...(contrast && { verdict: 'lead', contrast }),
        }
      }
      return allowances?.credit ? { ...resultWith(allowances.credit), uncredited: resultWith(0) } : resultWith(0)
    })
  })
  return { scatter, results }
}

const byStationAndProduct = (results: readonly MethodResult[]): MethodResult[][] =>
  [...groupBy(results, ({ place }) => place).values()].flatMap((ofPlace) => [
    ...groupBy(ofPlace, ({ product }) => product).values(),
  ])

const strongestOf = ({ evidenceMilli, contrast }: StationResult): number =>
  Math.max(evidenceMilli, contrast?.evidenceMilli ?? evidenceMilli)

const byEvidence = (a: StationResult, b: StationResult): number =>
  strongestOf(b) - strongestOf(a) || a.deviationPpm - b.deviationPpm
