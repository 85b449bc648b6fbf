import type { TimeMs } from '../../../protocol/types/index.ts'
import { logRatioMilli, scoreOf } from '../analysis/statistics/evidence.ts'
import { divide, expNegativePpm, lnRatioPpm } from '../analysis/statistics/integers.ts'
import type {
  ReportedResult,
  StationEvidence,
  StationFinding,
  StationVerdict,
  SurveyResult,
} from '../stations/records.ts'
import { monthNumber, monthStartMs } from './months.ts'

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
export function lnSumMilli(terms: readonly number[]): number {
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
const EARLIER_URGENCY = 2

const descending = (milli: number): string => String(50_000_000 - milli).padStart(8, '0')

/** Returns a key that sorts findings by urgency, then by combined evidence, then by the strongest single result. */
export function sortKey(urgency: number, { evidenceMilli, strongest }: StationFinding): string {
  return `${urgency}${descending(evidenceMilli)}${descending(strongest.evidenceMilli)}`
}

const findingKey = (finding: StationFinding): string => sortKey(URGENCY[finding.stationVerdict], finding)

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

/** The part of the evidence that a verdict depends on. */
export type Judged = Pick<StationEvidence, 'results' | 'inspection' | 'earlier' | 'rules'>

/** Returns whether a result counts at the given time, or why it does not. */
export function standingOf(
  result: SurveyResult,
  { inspection }: Pick<Judged, 'inspection'>,
  timeMs: TimeMs,
): 'counts' | 'expired' | 'before-inspection' {
  if (result.untilMs <= timeMs) return 'expired'
  const isLater = inspection === null || monthStartMs(monthNumber(result.from)) > inspection.at.timeMs
  return isLater ? 'counts' : 'before-inspection'
}

/**
 * Judges a station by the results that count at a time.
 * @param evidence the value of the state key `fuel/station-evidence/REGION/ID`
 * @returns `null` if no result counts, which leaves the station inconclusive
 * @example
 * const verdict = judgeStation(evidence, timeMs)?.stationVerdict ?? 'inconclusive'
 */
export function judgeStation(evidence: Judged, timeMs: TimeMs): StationFinding | null {
  const counting = evidence.results.filter((result) => standingOf(result, evidence, timeMs) === 'counts')
  return judgeResults(counting, evidence.rules)
}

/**
 * Returns a key that sorts stations by inspection priority, or `null` if there is no evidence to rank the station by.
 */
export function rankAt(evidence: Judged, timeMs: TimeMs, finding = judgeStation(evidence, timeMs)): string | null {
  const earlier = evidence.earlier?.finding
  return firstOf([
    finding === null ? null : findingKey(finding),
    earlier === undefined || earlier.untilMs <= timeMs ? null : sortKey(EARLIER_URGENCY, earlier),
  ])
}

/** The verdict that will apply from `fromMs` on, unless the evidence changes. */
export type Prospect = {
  readonly fromMs: TimeMs
  readonly finding: StationFinding | null
  readonly rank: string | null
}

/** Returns the verdict at `timeMs`, and at each later time at which some of the evidence expires. */
export function outlookFrom(evidence: Judged, timeMs: TimeMs): readonly Prospect[] {
  const ends = [...evidence.results.map(({ untilMs }) => untilMs), evidence.earlier?.finding.untilMs ?? timeMs]
  const times = new Set([timeMs, ...ends.filter((it) => it > timeMs).sort((a, b) => a - b)])
  return [...times].map((fromMs) => {
    const finding = judgeStation(evidence, fromMs)
    return { fromMs, finding, rank: rankAt(evidence, fromMs, finding) }
  })
}

/**
 * Returns the most urgent rank in an outlook. It may be a future one, because a station moves up when a result in its
 * favour expires.
 */
export const bestRank = (outlook: readonly Prospect[]): string | null => firstOf(outlook.map(({ rank }) => rank))

export const firstOf = (ranks: readonly (string | null)[]): string | null =>
  ranks.filter((it) => it !== null).sort()[0] ?? null
