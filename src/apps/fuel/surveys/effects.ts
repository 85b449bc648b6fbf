import type { CoreClient } from '../../../client/index.ts'
import type { SurveyRules } from '../../../contracts/fuel/model.ts'
import {
  evidenceOf,
  evidenceWithRecent,
  figuresOf,
  isAccusing,
  lnMilli,
  type ReportedResult,
  type StationEvidence,
  standingBeside,
  stationEvidence,
} from '../../../contracts/fuel/model.ts'
import type { ReportFile } from './report-file.ts'

/** Tells a fleet what its report will do to the evidence on the ledger, before anything is sent. */

/** Reads the evidence of a whole region, so that no request shows which stations the fleet uses. */
export async function readEvidence(
  client: CoreClient,
  region: string,
  wanted: ReadonlySet<string>,
): Promise<Map<string, StationEvidence>> {
  const found = new Map<string, StationEvidence>()
  const prefix = `fuel/${stationEvidence.key(`${region}/`)}`
  let page = await client.entries(prefix)
  while (page.length > 0) {
    for (const evidence of page.map(({ value }) => value as StationEvidence)) {
      if (wanted.has(evidence.listing.station)) found.set(evidence.listing.station, evidence)
    }
    page = await client.entries(prefix, page.at(-1)?.key)
  }
  return found
}

const WARNINGS = {
  older: 'does not replace your newer result',
  thinner: 'rests on less data than your result with the same end month, which is kept unless you add --replace',
  erases: 'replaces one of yours that is newer or rests on more refuels',
  clears: 'without a shortage replaces one of yours that shows a shortage',
  'clears-pump': 'replaces one of yours that shows a shortage at a pump, and does not show it any more',
  copy: "has the same figures as another organization's, so it is not a second opinion",
  'before-inspection': 'began before the last inspection, and counts only as an earlier finding',
  'before-sale': 'began before the owner changed, and does not count for the new one',
} as const

/** Maximum number of stations named in one warning. */
const NAMED_MAX = 8

/** Returns whether a result that counts would end one of the organization's accusations against a pump. */
function clearsPump(
  organization: string,
  { product, pumps = [] }: ReportedResult,
  stored: StationEvidence,
  { odds, marginsPpm }: SurveyRules,
): boolean {
  const accused = pumps
    .filter((it) => isAccusing({ evidenceMilli: evidenceOf(it, marginsPpm[it.method]), among: pumps.length }, odds))
    .map(({ pump }) => pump)
  return (stored.pumpResults ?? [])
    .filter((it) => it.organization === organization && it.product === product)
    .filter(({ past, untilMs }) => past === undefined && untilMs > Date.now())
    .some((it) => isAccusing(it, odds) && !accused.includes(it.pump))
}

export function warningsOf(
  report: ReportFile,
  results: readonly ReportedResult[],
  evidence: ReadonlyMap<string, StationEvidence>,
  rules: SurveyRules,
  replace: boolean,
): string[] {
  const effectOf = (reported: ReportedResult): keyof typeof WARNINGS | undefined => {
    const stored = evidence.get(reported.station)
    if (stored === undefined) return undefined
    const result = { from: report.from, to: report.to, ...reported }
    const kept = stored.results.filter((it) => it.untilMs > Date.now() && it.product === result.product)
    const current = kept.find(({ organization }) => organization === report.organization)
    const standing = standingBeside(result, current, stored, rules, replace)
    // A report without `since` is for version 1.1.0 of the fuel contract, which always replaces the previous result.
    if (report.since === undefined && (standing === 'older' || standing === 'thinner')) return 'erases'
    if (standing !== 'counts') return standing as keyof typeof WARNINGS
    if (kept.some((it) => it !== current && figuresOf(it) === figuresOf(result))) return 'copy'
    const [oddsMilli, ownMilli] = [lnMilli(rules.odds), evidenceWithRecent(result, rules.marginsPpm[result.method])]
    const counts = current !== undefined && standingBeside(current, undefined, stored, rules, false) === 'counts'
    if (counts && current.evidenceMilli >= oddsMilli && ownMilli < oddsMilli) return 'clears'
    return clearsPump(report.organization, reported, stored, rules) ? 'clears-pump' : undefined
  }
  return [...Map.groupBy(results, effectOf)].flatMap(([effect, some]) => {
    const stations = [...new Set(some.map(({ station }) => station))]
    const more = stations.length > NAMED_MAX ? ` and ${stations.length - NAMED_MAX} more` : ''
    return effect === undefined
      ? []
      : `at ${stations.slice(0, NAMED_MAX).join(', ')}${more}, a result ${WARNINGS[effect]}`
  })
}
