import { logRatioMilli, scoreOf } from '../analysis/statistics/evidence.ts'
import { divide, expNegativePpm, lnRatioPpm } from '../analysis/statistics/integers.ts'
import type {
  ReportedResult,
  StationEvidence,
  StationFinding,
  StationVerdict,
  SurveyResult,
} from '../stations/records.ts'

/**
 * Combines the fleets' results into a verdict on a station, as in an interlaboratory comparison. Evidence is measured
 * as the natural logarithm of the odds, in thousandths. The CLI, the dashboard and the verifier all use these
 * functions.
 */

/** The shortages that the test looks for, in ppm beyond the margin for systematic errors. */
const SHORTAGES_PPM = [20_000, 40_000, 80_000] as const
/** Caps a single result's evidence, so that sums fit in the fixed-width sort keys. */
const EVIDENCE_MILLI_MAX = 99_000
const ONE_PPM = 1_000_000

export const lnMilli = (a: number, b = 1): number => divide(lnRatioPpm(a, b), 1_000)

/** Returns the logarithm of a sum whose terms are given as logarithms (log-sum-exp). */
function lnSumMilli(terms: readonly number[]): number {
  const largest = Math.max(...terms)
  const sharesPpm = terms.map((term) => expNegativePpm((largest - term) * 1_000))
  return largest + lnMilli(sum(sharesPpm), ONE_PPM)
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)

/**
 * Returns one result's evidence as the logarithm of the odds 0.1 + 0.9 L, in thousandths. L is the mean likelihood
 * ratio of the tested shortages against a shortage at the margin. At an honest station, the odds have an expectation of
 * at most 1. They are never below 0.1, so one organization's result can lower the combined odds by at most a factor of
 * ten.
 */
export function evidenceOf(result: Pick<ReportedResult, 'deviationPpm' | 'uncertaintyPpm'>, marginPpm: number): number {
  const uncertaintyPpm = Math.max(result.uncertaintyPpm, divide(marginPpm, 2))
  const score = scoreOf({ errorPpm: result.deviationPpm, deviationPpm: uncertaintyPpm }, marginPpm)
  const weight = lnMilli(9, 10 * SHORTAGES_PPM.length)
  const terms = SHORTAGES_PPM.map((shortage) => weight + logRatioMilli(score, shortage))
  return Math.min(lnSumMilli([lnMilli(1, 10), ...terms]), EVIDENCE_MILLI_MAX)
}

/**
 * Returns a result's evidence as log odds, in thousandths. If the result has `recent` figures, the odds are a weighted
 * mean: 3/4 for the whole period and 1/4 for the last months.
 */
export function evidenceWithRecent(result: Omit<ReportedResult, 'station'>, marginPpm: number): number {
  const whole = evidenceOf(result, marginPpm)
  if (result.recent === undefined) return whole
  return lnSumMilli([whole + lnMilli(3, 4), evidenceOf(result.recent, marginPpm) + lnMilli(1, 4)])
}

/**
 * Multiplies the results' odds by adding their logarithms, ignoring the `leftOut` strongest accusers. The results must
 * be sorted by descending evidence.
 */
function combined(sorted: readonly SurveyResult[], leftOut: number): number {
  return sum(sorted.map(({ evidenceMilli }, i) => (i < leftOut ? Math.min(evidenceMilli, 0) : evidenceMilli)))
}

/**
 * Returns the result with the weighted median deviation. The weights of the `leftOut` most precise results are capped
 * at that of the next most precise one.
 */
function medianOf(results: readonly SurveyResult[], leftOut: number): SurveyResult {
  const uncertainties = results.map(({ uncertaintyPpm }) => uncertaintyPpm).sort((a, b) => a - b)
  const leastPpm = uncertainties[Math.min(leftOut, results.length - 1)] ?? 0
  const weightOf = ({ uncertaintyPpm }: SurveyResult): number => {
    const ppm = Math.max(uncertaintyPpm, leastPpm)
    return divide(ONE_PPM * ONE_PPM, ppm * ppm)
  }
  // A tie goes to the smaller shortage.
  const sorted = results.toSorted((a, b) => b.deviationPpm - a.deviationPpm)
  let rest = sum(sorted.map(weightOf))
  for (const result of sorted) {
    rest -= 2 * weightOf(result)
    if (rest <= 0) return result
  }
  throw new RangeError('there is no median of no results')
}

/** Judges the results for one product. `results` must not be empty. */
function judgeProduct(results: readonly SurveyResult[], leftOut: number, oddsMilli: number): StationFinding {
  const sorted = results.toSorted((a, b) => b.evidenceMilli - a.evidenceMilli)
  const strongest = sorted[0] as SurveyResult
  const evidenceMilli = combined(sorted, leftOut)
  const measured = sorted.filter(({ method }) => method !== 'odometer')
  const measuredMilli = combined(measured, leftOut)
  const isSuspect = measuredMilli >= oddsMilli
  const isJointLead = evidenceMilli >= oddsMilli
  const accusers = sorted.filter((it) => it.evidenceMilli >= oddsMilli).length
  const isLead = isJointLead || accusers > 0
  const { deviationPpm, uncertaintyPpm } = medianOf(results, leftOut)
  return {
    stationVerdict: isSuspect ? 'suspect' : isLead ? 'lead' : 'inconclusive',
    product: strongest.product,
    deviationPpm,
    uncertaintyPpm,
    evidenceMilli,
    measuredMilli,
    strongest: {
      organization: strongest.organization,
      deviationPpm: strongest.deviationPpm,
      evidenceMilli: strongest.evidenceMilli,
    },
    loneAccuser: accusers === 1 && !isSuspect && !isJointLead ? strongest.organization : null,
    organizations: results.length,
    vehicles: sum(results.map(({ vehicles }) => vehicles)),
    refuels: sum(results.map(({ refuels }) => refuels)),
    untilMs: Math.min(...results.map(({ untilMs }) => untilMs)),
  }
}

/**
 * The inspection priority of each verdict, where lower numbers come first. The value 2 is reserved for stations that
 * were accused before their last inspection.
 */
export const URGENCY: Readonly<Record<StationVerdict, number>> = { suspect: 0, lead: 1, inconclusive: 3 }

const descending = (milli: number): string => String(50_000_000 - milli).padStart(8, '0')

/** Returns a key that sorts findings by urgency, then by combined evidence, then by the strongest single result. */
export function sortKey(urgency: number, { evidenceMilli, strongest }: StationFinding): string {
  return `${urgency}${descending(evidenceMilli)}${descending(strongest.evidenceMilli)}`
}

export const findingKey = (finding: StationFinding): string => sortKey(URGENCY[finding.stationVerdict], finding)

/** Returns the finding for the product that most urgently needs an inspection, or `null` if there are no results. */
export function judgeResults(results: readonly SurveyResult[], rules: StationEvidence['rules']): StationFinding | null {
  const oddsMilli = lnMilli(rules.odds)
  let worst: StationFinding | null = null
  for (const product of new Set(results.map((it) => it.product))) {
    const ofProduct = results.filter((it) => it.product === product)
    const finding = judgeProduct(ofProduct, rules.leftOut, oddsMilli)
    if (worst === null || findingKey(finding) < findingKey(worst)) worst = finding
  }
  return worst
}

export const firstOf = (ranks: readonly (string | null)[]): string | null =>
  ranks.filter((it) => it !== null).sort()[0] ?? null
