import type { TimeMs } from '../../../protocol/types/index.ts'
import { figuresOf, judged, periodOf, rankOf, urgencyOf, withUncredited } from '../stations/judge.ts'
import type { JudgedPump, JudgedStation, PumpResult, StationEvidence, StationFinding } from '../stations/records.ts'
import { firstOf, judgeResults, lnMilli, sortKey } from '../surveys/odds.ts'

/** Judges single pumps by the rules for stations, at odds that pay for the additional tests. */

type Rules = StationEvidence['rules']
/** The part of a station's evidence that the verdicts on its pumps depend on. */
export type PumpEvidence = Pick<StationEvidence, 'rules' | 'inspection' | 'pumpResults' | 'pumpInspections'>

/**
 * Returns the number of pumps by which the odds are multiplied. It is the largest number that the organizations have
 * judged, ignoring up to `leftOut` of them as long as enough remain for a suspicion. So those organizations can neither
 * raise it by inventing pumps, nor lower it by reporting only one.
 */
function testsOf(results: readonly PumpResult[], leftOut: number): number {
  const counts = results.map(({ among }) => among).sort((a, b) => b - a)
  return counts[Math.max(0, Math.min(leftOut, counts.length - leftOut - 1))] as number
}

/** Keeps one of each set of results with identical figures. */
const withoutCopies = (results: readonly PumpResult[]): readonly PumpResult[] =>
  [...Map.groupBy(results, figuresOf).values()].map((same) => same[0] as PumpResult)

/** Returns whether a result is a lead by itself. Only the number of pumps in its own report matters for that. */
export const isAccusing = ({ evidenceMilli, among }: Pick<PumpResult, 'evidenceMilli' | 'among'>, odds: number) =>
  evidenceMilli >= lnMilli(odds * among)

/** Judges one or more results for one pump and product, sorted by descending evidence. */
function judgeProduct(results: readonly PumpResult[], rules: Rules): StationFinding {
  const odds = rules.odds * testsOf(results, rules.leftOut)
  const originals = withoutCopies(results).map((it) => ({ ...it, survey: '' }))
  const joint = { ...(judgeResults(originals, { ...rules, odds }) as StationFinding), ...periodOf(originals) }
  const isJoint = joint.stationVerdict === 'suspect' || joint.evidenceMilli >= lnMilli(odds)
  return withUncredited(isJoint ? joint : byAccusers(joint, results, rules), originals, rules)
}

/** Decides between `lead` and `inconclusive` if the combined odds are too low. */
function byAccusers(joint: StationFinding, results: readonly PumpResult[], rules: Rules): StationFinding {
  const [accuser, another] = withoutCopies(results.filter((it) => isAccusing(it, rules.odds)))
  if (accuser === undefined) return { ...joint, stationVerdict: 'inconclusive', loneAccuser: null }
  const { organization, deviationPpm, evidenceMilli } = accuser
  const strongest = { organization, deviationPpm, evidenceMilli }
  return { ...joint, stationVerdict: 'lead', strongest, loneAccuser: another === undefined ? organization : null }
}

const keyOf = (finding: StationFinding): string => sortKey(urgencyOf(finding), finding)

/** Judges results for one pump. Returns the finding for its worst product, or `null` if there are no results. */
export function findingOf(results: readonly PumpResult[], rules: Rules): StationFinding | null {
  const sorted = results.toSorted((a, b) => b.evidenceMilli - a.evidenceMilli)
  let worst: StationFinding | null = null
  for (const ofProduct of Map.groupBy(sorted, ({ product }) => product).values()) {
    const finding = judgeProduct(ofProduct, rules)
    if (worst === null || keyOf(finding) < keyOf(worst)) worst = finding
  }
  return worst
}

/** @param results the evidence's results for this pump */
export function judgePump(
  pump: string,
  results: readonly PumpResult[],
  { rules, pumpInspections }: PumpEvidence,
  timeMs: TimeMs,
): JudgedPump {
  const findingIn = (past: PumpResult['past']): StationFinding | null =>
    findingOf(
      results.filter((it) => it.past === past && it.untilMs > timeMs),
      rules,
    )
  const accusation = (it: StationFinding | null) => (it?.stationVerdict === 'inconclusive' ? null : it)
  const finding = findingIn(undefined)
  const inspection = pumpInspections?.find((it) => it.pump === pump) ?? null
  return {
    pump,
    verdict: finding?.stationVerdict ?? 'inconclusive',
    finding,
    inspection,
    failedInspection: inspection?.passed === false,
    earlier: accusation(findingIn('earlier')),
    former: accusation(findingIn('former')),
  }
}

/** Returns the results for each pump that has results or an inspection. */
export function resultsByPump({ pumpResults = [], pumpInspections = [] }: PumpEvidence) {
  const inspected = pumpInspections.map(({ pump }): [string, readonly PumpResult[]] => [pump, []])
  return new Map([...inspected, ...Map.groupBy(pumpResults, ({ pump }) => pump)])
}

/** Returns a pump's sort key, which compares with those of stations, or `null` if there is nothing to rank it by. */
export function pumpRankOf(pump: JudgedPump, ofStation: Pick<PumpEvidence, 'inspection'>, timeMs: TimeMs) {
  const { finding, earlier, former } = pump
  const inspection = pump.inspection ?? ofStation.inspection
  return rankOf({ finding, inspection, earlier: earlier && { finding: earlier }, former: { finding: former } }, timeMs)
}

/** Returns whether there is a reason to look at a pump: an accusation, now or in the past, or a failed inspection. */
export const isFlagged = ({ verdict, earlier, former, failedInspection }: JudgedPump): boolean =>
  verdict !== 'inconclusive' || earlier !== null || former !== null || failedInspection

/**
 * Judges a station's pumps at a given time.
 * @param evidence the value of the state key `fuel/station-evidence/REGION/ID`
 * @returns the pumps with a result that counts, a past accusation or an inspection of their own. Flagged pumps come
 * first, by inspection priority, and the others follow by number
 * @example
 * const suspects = judgePumps(evidence, timeMs).filter(({ verdict }) => verdict === 'suspect')
 */
export function judgePumps(evidence: PumpEvidence, timeMs: TimeMs): readonly JudgedPump[] {
  return [...resultsByPump(evidence)]
    .map(([pump, results]) => judgePump(pump, results, evidence, timeMs))
    .filter((it) => it.finding !== null || it.inspection !== null || isFlagged(it))
    .map((it) => ({ it, key: `${(isFlagged(it) && pumpRankOf(it, evidence, timeMs)) || '9'}/${it.pump.padStart(3)}` }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ it }) => it)
}

/** Judges a station and its pumps. The pumps never change the station's own verdict. */
export const judgedWithPumps = (evidence: StationEvidence, timeMs: TimeMs): JudgedStation => ({
  ...judged(evidence, timeMs),
  pumps: judgePumps(evidence, timeMs),
})

/** Returns a station's sort key: its own, or that of a flagged pump if that is more urgent. */
export function rankWithPumps(station: JudgedStation, timeMs: TimeMs): string | null {
  const pumps = (station.pumps ?? []).filter(isFlagged).map((it) => pumpRankOf(it, station, timeMs))
  return firstOf([rankOf(station, timeMs), ...pumps])
}
