import { DAY_MS } from '../../../base/units.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { firstOf, judgeResults, sortKey, URGENCY } from '../surveys/odds.ts'
import { standingOf } from '../surveys/standing.ts'
import type { Judged, JudgedStation, ReportedResult, StationEvidence, StationFinding, SurveyResult } from './records.ts'

/** Judges and ranks a station by its own results. Its pumps are judged separately. */

type Rules = StationEvidence['rules']

export const figuresOf = (it: Omit<ReportedResult, 'station'>): string =>
  [it.product, it.method, it.from, it.to, it.deviationPpm, it.uncertaintyPpm, it.refuels, it.vehicles].join()

export const unmarked = ({ copyMilli, ...result }: SurveyResult): SurveyResult => ({
  ...result,
  evidenceMilli: copyMilli ?? result.evidenceMilli,
})

/**
 * Marks results with identical figures as copies, so that only one of them counts. The copies are kept, so that another
 * can count if the counting result is withdrawn.
 */
export function markCopies(marked: readonly SurveyResult[]): readonly SurveyResult[] {
  const results = marked.map(unmarked)
  const originals = new Map<string, SurveyResult>()
  for (const result of results) {
    const known = originals.get(figuresOf(result))
    if (known === undefined || result.evidenceMilli > known.evidenceMilli) originals.set(figuresOf(result), result)
  }
  return results.map((it) =>
    originals.get(figuresOf(it)) === it ? it : { ...it, evidenceMilli: 0, copyMilli: it.evidenceMilli },
  )
}

/** Returns the first and the last month of one or more results. */
export function periodOf(results: readonly SurveyResult[]): Pick<SurveyResult, 'from' | 'to'> {
  const months = results.flatMap(({ from, to }) => [from, to]).sort()
  return { from: months[0] as string, to: months.at(-1) as string }
}

/** Adds `uncreditedPpm` to an accusation, if any of the results behind it has one. */
export function withUncredited(finding: StationFinding, used: readonly SurveyResult[], rules: Rules): StationFinding {
  if (finding.stationVerdict === 'inconclusive' || used.every((it) => it.uncreditedPpm === undefined)) return finding
  const uncredited = used.map((it) => ({ ...it, deviationPpm: it.uncreditedPpm ?? it.deviationPpm }))
  return { ...finding, uncreditedPpm: (judgeResults(uncredited, rules) as StationFinding).deviationPpm }
}

function findingOf(results: readonly SurveyResult[], rules: Rules): StationFinding | null {
  const originals = results.filter(({ copyMilli }) => copyMilli === undefined)
  const finding = judgeResults(originals, rules)
  if (finding === null) return null
  const used = originals.filter(({ product }) => product === finding.product)
  const recents = used.flatMap((it) => (it.recent === undefined ? [] : { ...it, ...it.recent }))
  const recent = judgeResults(recents, rules)
  const dated = { ...finding, ...periodOf(used), ...(recent !== null && { recentPpm: recent.deviationPpm }) }
  return withUncredited(dated, used, rules)
}

/**
 * Determines a station's verdict from the results that count at a given time.
 * @param evidence the value of the state key `fuel/station-evidence/REGION/ID`
 * @returns `null` if no result counts, which leaves the station inconclusive
 * @example
 * const verdict = judgeStation(evidence, timeMs)?.stationVerdict ?? 'inconclusive'
 */
export function judgeStation(evidence: Judged, timeMs: TimeMs): StationFinding | null {
  const counting = evidence.results.filter((result) => standingOf(result, evidence, timeMs) === 'counts')
  return findingOf(counting, evidence.rules)
}

export const urgencyOf = (finding: StationFinding | null): number => URGENCY[finding?.stationVerdict ?? 'inconclusive']

export const endsOf = (results: readonly Pick<SurveyResult, 'untilMs'>[]): readonly TimeMs[] =>
  [...new Set(results.map(({ untilMs }) => untilMs))].sort((a, b) => a - b)

/**
 * Returns the accusation supported by results that no longer count, or `null` if there is none. It lasts until enough
 * of those results have expired to weaken the verdict.
 */
export function accusationIn(past: readonly SurveyResult[], rules: Rules): StationFinding | null {
  const results = markCopies(past)
  const finding = findingOf(results, rules)
  if (finding === null || finding.stationVerdict === 'inconclusive') return null
  const isWeakerAt = (timeMs: TimeMs): boolean =>
    urgencyOf(judgeStation({ results, rules, inspection: null, earlier: null }, timeMs)) > urgencyOf(finding)
  return { ...finding, untilMs: endsOf(results).find(isWeakerAt) as TimeMs }
}

export const unexpired = (finding: StationFinding | null | undefined, timeMs: TimeMs): StationFinding | null =>
  finding && finding.untilMs > timeMs ? finding : null

export function judged(evidence: StationEvidence, timeMs: TimeMs): JudgedStation {
  const { listing, inspection, earlier, former } = evidence
  const finding = judgeStation(evidence, timeMs)
  return {
    ...listing,
    stationVerdict: finding?.stationVerdict ?? 'inconclusive',
    finding,
    inspection,
    earlier: unexpired(earlier?.finding, timeMs) && earlier,
    failedInspection: inspection?.passed === false,
    ...(former && { former: { ...former, finding: unexpired(former.finding, timeMs) } }),
  }
}

/** What the rank of a station or pump depends on. */
type Ranked = Pick<JudgedStation, 'finding' | 'inspection'> & {
  readonly earlier: { readonly finding: StationFinding } | null
  readonly former?: { readonly finding: StationFinding | null }
}

/** Urgency of past accusations. They rank between leads and inconclusive stations. */
const PAST_URGENCY = 2
/** The rank of a station that failed its inspection without being accused: first among those with `PAST_URGENCY`. */
const FAILED_RANK = `${PAST_URGENCY}`.padEnd(17, '0')

/**
 * How long a failed inspection keeps a station in the ranking: five years. Without a limit, a station that is never
 * inspected again, perhaps because it has closed, would stay forever.
 */
const FAILED_RANK_MS = 1_826 * DAY_MS

export const failedUntilMs = ({ inspection }: Pick<Judged, 'inspection'>): TimeMs | undefined =>
  inspection?.passed === false ? inspection.at.timeMs + FAILED_RANK_MS : undefined

/**
 * Returns a key that sorts stations by inspection priority. A station that failed its inspection stays in the ranking
 * until it passes one, or until `FAILED_RANK_MS` has elapsed. During that time, an accusation from before the
 * inspection keeps its full urgency until it expires.
 */
export function rankOf(station: Ranked, timeMs: TimeMs): string | null {
  const { finding, earlier, former } = station
  const hasFailed = timeMs < (failedUntilMs(station) ?? 0)
  return firstOf([
    finding && sortKey(urgencyOf(finding), finding),
    earlier && sortKey(hasFailed ? urgencyOf(earlier.finding) : PAST_URGENCY, earlier.finding),
    former?.finding ? sortKey(PAST_URGENCY, former.finding) : null,
    hasFailed ? FAILED_RANK : null,
  ])
}
