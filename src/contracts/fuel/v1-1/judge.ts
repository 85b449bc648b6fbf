import type { TimeMs } from '../../../protocol/types/index.js'
import { logRatioMilli, scoreOf } from '../statistics/evidence.js'
import { divide, expNegativePpm, lnRatioPpm } from '../statistics/integers.js'
import { monthNumber, monthStartMs } from './months.js'
import type { ReportedResult, StationEvidence, StationFinding, StationVerdict, SurveyResult } from './records.js'

/**
 * From the results of fleets to the verdict on a station, as in a comparison of laboratories. Evidence is the natural
 * logarithm of odds, in thousandths. The commands, the dashboard and the verifier all judge with these functions.
 */

/** Shortages beyond the margin that the test looks for. */
const SHORTAGES_PPM = [20_000, 40_000, 80_000] as const
/** No result has stronger evidence, so that sums stay short enough to sort as text. */
const EVIDENCE_MILLI_MAX = 99_000
const ONE_PPM = 1_000_000

export const lnMilli = (a: number, b = 1): number => divide(lnRatioPpm(a, b), 1_000)

/** Returns the logarithm of the sum of numbers that are given as logarithms. */
export function lnSumMilli(terms: readonly number[]): number {
  const largest = Math.max(...terms)
  const sharesPpm = terms.map((term) => expNegativePpm((largest - term) * 1_000))
  return largest + lnMilli(sum(sharesPpm), ONE_PPM)
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)

/**
 * Returns the evidence of one result: 0.1 + 0.9 e, where e is the mean likelihood ratio of the shortages against the
 * margin itself. At an honest station its expectation is at most 1. It is never below 0.1, so no organization can clear a
 * station alone.
 */
export function evidenceOf(result: Pick<ReportedResult, 'deviationPpm' | 'uncertaintyPpm'>, marginPpm: number): number {
  const uncertaintyPpm = Math.max(result.uncertaintyPpm, divide(marginPpm, 2))
  const score = scoreOf({ errorPpm: result.deviationPpm, deviationPpm: uncertaintyPpm }, marginPpm)
  const weight = lnMilli(9, 10 * SHORTAGES_PPM.length)
  const terms = SHORTAGES_PPM.map((shortage) => weight + logRatioMilli(score, shortage))
  return Math.min(lnSumMilli([lnMilli(1, 10), ...terms]), EVIDENCE_MILLI_MAX)
}

/** Multiplies the odds of results that are sorted by their evidence, without those of the strongest accusers. */
function combined(sorted: readonly SurveyResult[], leftOut: number): number {
  return sum(sorted.map(({ evidenceMilli }, i) => (i < leftOut ? Math.min(evidenceMilli, 0) : evidenceMilli)))
}

/** Returns the weighted median. No result weighs more than the most precise one that remains after some are left out. */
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

/** Judges the results for one product. There is at least one. */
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

/** Lower numbers are inspected first. The gap is the place of a station that was accused before its inspection. */
export const URGENCY: Readonly<Record<StationVerdict, number>> = { suspect: 0, lead: 1, inconclusive: 3 }
const EARLIER_URGENCY = 2

const descending = (milli: number): string => String(50_000_000 - milli).padStart(8, '0')

/** Returns a text that sorts findings by their verdict, then by the combined evidence, then by the strongest one. */
export function sortKey(urgency: number, { evidenceMilli, strongest }: StationFinding): string {
  return `${urgency}${descending(evidenceMilli)}${descending(strongest.evidenceMilli)}`
}

const findingKey = (finding: StationFinding): string => sortKey(URGENCY[finding.stationVerdict], finding)

/** Returns the finding for the product that needs an inspection most, or `null` without results. */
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

/** Returns whether a result counts at a time, or why it does not. */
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

/** Returns a text that sorts stations in the order in which to inspect them, or `null` if nothing ranks the station. */
export function rankAt(evidence: Judged, timeMs: TimeMs, finding = judgeStation(evidence, timeMs)): string | null {
  const earlier = evidence.earlier?.finding
  return firstOf([
    finding === null ? null : findingKey(finding),
    earlier === undefined || earlier.untilMs <= timeMs ? null : sortKey(EARLIER_URGENCY, earlier),
  ])
}

/** A verdict that holds from a time on, unless the evidence changes. */
export type Prospect = {
  readonly fromMs: TimeMs
  readonly finding: StationFinding | null
  readonly rank: string | null
}

/** Returns the verdict at a time, and at each later one at which a part of the evidence expires. */
export function outlookFrom(evidence: Judged, timeMs: TimeMs): readonly Prospect[] {
  const ends = [...evidence.results.map(({ untilMs }) => untilMs), evidence.earlier?.finding.untilMs ?? timeMs]
  const times = new Set([timeMs, ...ends.filter((it) => it > timeMs).sort((a, b) => a - b)])
  return [...times].map((fromMs) => {
    const finding = judgeStation(evidence, fromMs)
    return { fromMs, finding, rank: rankAt(evidence, fromMs, finding) }
  })
}

/** A station rises when a result that speaks for it expires, so its best rank may be a later one. */
export const bestRank = (outlook: readonly Prospect[]): string | null => firstOf(outlook.map(({ rank }) => rank))

export const firstOf = (ranks: readonly (string | null)[]): string | null =>
  ranks.filter((it) => it !== null).sort()[0] ?? null
