import { assert } from '../../base/assert.js'
import { groupBy } from '../../base/group-by.js'
import { median } from '../../base/median.js'
import { evidenceOf, lnMilli } from '../../contracts/fuel/v1-1/judge.js'
import { monthNumber, monthStartMs } from '../../contracts/fuel/v1-1/months.js'
import type { FuelProduct, SurveyMethod } from '../../contracts/fuel/v1-1/records.js'
import { RESULT_PPM_MAX, RESULT_VEHICLES_MIN } from '../../contracts/fuel/v1-1/report.js'
import { SURVEY_RULES } from '../../contracts/fuel/v1-1/settings.js'
import { blindPpm } from '../../contracts/fuel/v1-2/standing.js'
import type { Place } from '../readers/fuel/places.js'
import type { Refuel } from '../readers/fuel/refuel.js'
import { adjust, doubtOf, published } from './adjustment.js'
import { type Comparison, compareStations, type Series } from './comparison.js'
import { type Contrast, contrastsOf } from './contrasts.js'
import { distinct, type LeaveOut, type Observation, observe, sensorRange, trustedRange } from './observations.js'
import type { Period } from './period.js'
import { seasonOf } from './seasons.js'
import { centreOf, MAD_SCALE, scatterOf, sumOf, toPpm } from './statistics.js'

/** A fleet's survey of the stations in its own statement. */

/**
 * Versions of the calculation from refuels to results, which a report names. A change of any result needs a new one, and
 * the old one must stay. The report's file also says how its statement is read.
 */
export const CALCULATIONS = { fleet: 1, club: 2, adjusted: 3 } as const

const isPooled = (refuels: readonly Refuel[]): boolean => refuels[0]?.member !== undefined

/** Returns the calculations that can survey these refuels. A pool must never escape the limits on its members. */
export const calculationsFor = (refuels: readonly Refuel[]): readonly number[] => [
  isPooled(refuels) ? CALCULATIONS.club : CALCULATIONS.fleet,
  CALCULATIONS.adjusted,
]

export interface StationResult {
  readonly place: Place
  readonly product: FuelProduct
  readonly method: SurveyMethod
  readonly deviationPpm: number
  readonly uncertaintyPpm: number
  readonly refuels: number
  readonly vehicles: number
  readonly evidenceMilli: number
  readonly verdict: 'lead' | 'inconclusive'
  /** Share of the billed volume whose lack would make a lead four times in five, or `null` if not even half of it would. */
  readonly detectablePpm: number | null
  /** Set if the station is short against itself at some times, which makes a lead too. */
  readonly contrast?: Contrast
}

export interface Survey {
  readonly calculation: number
  /** Whether the refuels are those of a club's members. */
  readonly isPool: boolean
  /** The strongest sign of a shortage comes first. */
  readonly results: readonly StationResult[]
  /** Refuels that were compared. */
  readonly refuels: number
  readonly vehicles: number
  /** Stations without a result, with the litres that they billed in the period and their share of all. */
  readonly unjudged: { readonly stations: number; readonly litres: number; readonly sharePpm: number }
  /** How much honest stations differ beyond their noise, for each method that was used. */
  readonly scatterPpm: Readonly<Partial<Record<SurveyMethod, number>>>
}

/**
 * `scatter` is the usual standard deviation of honest stations, and of a vehicle's habits at one. A refuel that differs
 * from the vehicle's median by more than the factor `implausible` has a typing error, or follows one that the files lack.
 */
const METHODS: Readonly<Record<SurveyMethod, { readonly scatter: number; readonly implausible: number }>> = {
  level: { scatter: 0.005, implausible: 3 },
  counter: { scatter: 0.01, implausible: 1.75 },
  odometer: { scatter: 0.025, implausible: 1.75 },
}
const PLAUSIBLE_DEVIATIONS = 4
/** Fewest refuels from which a vehicle gets a baseline. */
const BASELINE_REFUELS_MIN = 3

export interface SurveyOptions {
  /** By default, the newest. */
  readonly calculation?: number
  /** Also compares each station with itself. */
  readonly withContrasts?: boolean
  /** By default, the file of the row learns the reason. */
  readonly leaveOut?: LeaveOut
}

const tellFile: LeaveOut = ({ file, line }, reason) => file.leftOut.add(line, reason)

/** Surveys the stations at which at least three vehicles can be compared. */
export function surveyRefuels(refuels: readonly Refuel[], period: Period, options: SurveyOptions = {}): Survey {
  const { leaveOut = tellFile, calculation = CALCULATIONS.adjusted } = options
  assert(calculationsFor(refuels).includes(calculation), 'the calculation must suit the refuels')
  const isAdjusted = calculation === CALCULATIONS.adjusted
  const isPool = isPooled(refuels)
  // A contrast rests on as few as three vehicles, so a single member could fake one.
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
  const all: StationResult[] = []
  for (const [method, ofMethod] of groupBy(series.flat(), (it) => it.method)) {
    const { scatter, comparisons } = compareWith(method, ofMethod, isAdjusted, withContrasts)
    scatterPpm[method] = toPpm(scatter)
    for (const { contrast, ...it } of comparisons) {
      all.push({ ...resultOf(it, method), ...(contrast && { verdict: 'lead', contrast }) })
    }
  }
  const results = mostSensitive(all).sort(byEvidence)
  const billed = byVehicle.flatMap((rows) => rows.filter((it) => isInPeriod(it.timeMs) && it.product !== 'gas'))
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

/** Divides the observations of a vehicle into those that share a baseline, and keeps what can be compared. */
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

/** The limit grows with the noise. Otherwise it would cut off ordinary refuels, and with them a part of any shortage. */
function plausibility(group: readonly Observation[], factor: number): (observation: Observation) => boolean {
  const middle = median(group.map(({ value }) => value))
  const noise = MAD_SCALE * median(group.map(({ value }) => Math.abs(value - middle)))
  const limit = Math.max(Math.log(factor), PLAUSIBLE_DEVIATIONS * noise)
  return ({ value }) => Math.abs(value - middle) <= limit
}

type OfProduct = Comparison & { readonly product: FuelProduct }

/** Compares each product by itself, and estimates one scatter from all. The variances include the scatter. */
function compareWith(method: SurveyMethod, series: readonly Comparable[], isAdjusted: boolean, withContrasts: boolean) {
  const usual = METHODS[method].scatter
  const products = [...groupBy(series, ({ product }) => product)].map(([product, ofProduct]) => {
    const adjusted = isAdjusted ? adjust(ofProduct) : undefined
    const used = adjusted?.series ?? ofProduct
    const season = method === 'odometer' ? seasonOf(used.map((it) => it.observations)) : () => 0
    const known = compareStations(used, (it) => it.value - season(it), usual)
      .filter(({ vehicles }) => vehicles >= RESULT_VEHICLES_MIN)
      .map((it) => ({ ...it, variance: it.variance + doubtOf(adjusted?.corrections.get(it.place)) }))
    const centre = centreOf(known, usual)
    const contrastsIn = (some: readonly Series[]) =>
      contrastsOf(withContrasts ? some : [], usual, SURVEY_RULES.marginsPpm[method])
    const contrasts = contrastsIn(used)
    // The adjustment may explain a contrast away, but never make one.
    const unadjusted = isAdjusted && contrasts.size > 0 ? contrastsIn(ofProduct) : contrasts
    return known.map((it) => ({
      ...it,
      product,
      deviation: it.deviation - centre,
      contrast: unadjusted.has(it.place) ? contrasts.get(it.place) : undefined,
      correction: adjusted?.corrections.get(it.place),
    }))
  })
  const scatter = scatterOf(products.flat(), usual)
  const comparisons = products.flatMap((known) => {
    // The variance of a median is pi / 2 times that of a mean.
    const ofCentre = Math.PI / 2 / sumOf(known, ({ variance }) => 1 / (variance + scatter ** 2))
    return known.map(({ correction, ...it }) => ({
      ...it,
      ...published({ deviation: it.deviation, variance: it.variance + scatter ** 2 + ofCentre }, correction, method),
    }))
  })
  return { scatter, comparisons }
}

const ODDS_MILLI = lnMilli(SURVEY_RULES.odds)

function resultOf({ deviation, variance, ...counts }: OfProduct, method: SurveyMethod): StationResult {
  const estimate = { deviationPpm: toPpm(deviation), uncertaintyPpm: toPpm(Math.sqrt(variance)) }
  const marginPpm = SURVEY_RULES.marginsPpm[method]
  const evidenceMilli = evidenceOf(estimate, marginPpm)
  const verdict = evidenceMilli >= ODDS_MILLI ? 'lead' : 'inconclusive'
  return {
    ...counts,
    ...estimate,
    method,
    evidenceMilli,
    verdict,
    detectablePpm: detectable(estimate.uncertaintyPpm, marginPpm),
  }
}

/**
 * Standard deviations by which a shortage must pass the threshold to be found four times in five. The normal distribution
 * would need 0.84, but a shortage also lowers the centre of a small statement.
 */
const FOUR_OF_FIVE = 1.3

function detectable(uncertaintyPpm: number, marginPpm: number): number | null {
  let [low, high] = [0, RESULT_PPM_MAX]
  while (high - low > 500) {
    const middle = Math.round((low + high) / 2)
    if (evidenceOf({ deviationPpm: -middle, uncertaintyPpm }, marginPpm) >= ODDS_MILLI) high = middle
    else low = middle
  }
  const share = 1 - Math.exp(-(high + FOUR_OF_FIVE * uncertaintyPpm) / 1e6)
  return share > 0.5 ? null : Math.round(share * 1_000) * 1_000
}

/** Keeps one method for each station and product. The choice must not depend on the deviation that it found. */
function mostSensitive(results: readonly StationResult[]): StationResult[] {
  const blind = (it: StationResult): number => blindPpm(it, SURVEY_RULES.marginsPpm)
  const groups = [...groupBy(results, ({ place }) => place).values()].flatMap((ofPlace) => [
    ...groupBy(ofPlace, ({ product }) => product).values(),
  ])
  return groups.map((group) => group.reduce((best, it) => (blind(it) < blind(best) ? it : best)))
}

const strongestOf = ({ evidenceMilli, contrast }: StationResult): number =>
  Math.max(evidenceMilli, contrast?.evidenceMilli ?? evidenceMilli)

const byEvidence = (a: StationResult, b: StationResult): number =>
  strongestOf(b) - strongestOf(a) || a.deviationPpm - b.deviationPpm
