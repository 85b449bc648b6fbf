import type { JudgedStation } from '../../../contracts/fuel/v1-1/queries.js'
import type {
  EarlierFinding,
  FormerOwner,
  StationFinding,
  StationInspection,
  StationListing,
  SurveyResult,
} from '../../../contracts/fuel/v1-1/records.js'
import type { StationWithResults } from './evidence.js'
import { asOf, deviationOf, holdsUntilMs, statusOf, worseLately } from './figures.js'
import { counted, dayText, type FuelReport, oddsText, type Row } from './report.js'

/** Puts the verdict on a listed station into words. */

const percent = (ratio: number): string => `${(100 * ratio).toFixed(1)} %`

/** @example deviationText({ deviationPpm: -105_361, uncertaintyPpm: 10_000 }) // '-10.0 % +/- 1.0 %' */
export const deviationText = (it: Pick<SurveyResult, 'deviationPpm' | 'uncertaintyPpm'>): string =>
  `${percent(deviationOf(it.deviationPpm))} +/- ${percent(it.uncertaintyPpm / 1e6)}`

export const coverageText = ({ organizations, vehicles, refuels }: StationFinding): string =>
  `${counted(organizations, 'organization')}, ${vehicles} vehicles, ${refuels} refuels`

export function listingText({ name, address, city, area, closed }: StationListing): string {
  const parts = [name, address, city, area].filter((it) => it !== '')
  return `${parts.join(', ')}${closed ? ' (closed)' : ''}`
}

export const accuserText = ({ strongest: { organization, deviationPpm, evidenceMilli } }: StationFinding): string =>
  `only ${organization} accuses it, with ${percent(deviationOf(deviationPpm))} and odds of ${oddsText(evidenceMilli)}`

const inspectionText = ({ passed, at, inspector, organization }: StationInspection): string =>
  `${passed ? 'passed' : 'failed'} on ${dayText(at.timeMs)}, inspected by ${inspector} of ${organization}`

/** Formats a finding's period, or returns `-` for a ranking from fuel 1.1.0, which has no periods. */
export const periodText = ({ from, to }: StationFinding): string => (from === undefined ? '-' : `${from} to ${to}`)

function pastText(finding: StationFinding): string {
  const period = finding.from === undefined ? '' : `, ${periodText(finding)}`
  const accuser = finding.loneAccuser === null ? '' : `, only by ${finding.loneAccuser}`
  return `${finding.stationVerdict} (${finding.product}, ${deviationText(finding)}${period}${accuser})`
}

export const earlierText = ({ finding, inspection }: EarlierFinding): string =>
  `${pastText(finding)} before it ${inspectionText(inspection)}`

export function formerText({ name, taxId, untilMs, finding }: FormerOwner): string {
  const owner = `${name}${taxId === '' ? '' : ` (${taxId})`}, listed until ${dayText(untilMs)}`
  return finding === null ? owner : `${owner}, was ${pastText(finding)}`
}

export function failedText({ former }: JudgedStation, { at }: StationInspection): string {
  const owner =
    former && at.timeMs > former.fromMs && at.timeMs <= former.untilMs ? `, when it was listed as ${former.name}` : ''
  return `FAILED its last inspection on ${dayText(at.timeMs)}${owner}`
}

/**
 * Returns one phrase if the station is a lead or suspect, and its shortage is clearly worse in the last three months.
 * Otherwise returns an empty array.
 */
export function latelyText(finding: StationFinding): string[] {
  const recentPpm = worseLately(finding)
  return recentPpm === undefined ? [] : [`${percent(deviationOf(recentPpm))} in the last three months`]
}

function findingText(finding: StationFinding | null): string {
  if (finding === null) return 'is inconclusive: no result of a fleet counts.'
  const period = finding.from === undefined ? '' : ` in ${periodText(finding)}`
  if (finding.stationVerdict === 'inconclusive') return `is inconclusive: the results do not show a shortage${period}.`
  const lately = latelyText(finding)
    .map((it) => ` The shortage is worse lately: ${it}.`)
    .join('')
  if (finding.stationVerdict === 'suspect') {
    const shortage = percent(-deviationOf(finding.deviationPpm))
    return `is SUSPECT: fleets report about ${shortage} less ${finding.product} than it billed${period}.${lately}`
  }
  const basis = finding.loneAccuser === null ? 'too weak for a suspicion' : `from ${finding.loneAccuser} alone`
  return `is a LEAD: there is evidence that it delivered too little ${finding.product}${period}, but it is ${basis}.${lately}`
}

function sentenceOf(judged: JudgedStation): string {
  const { station, name, finding, inspection, earlier, former } = judged
  const failure = inspection?.passed === false ? ` ${failedText(judged, inspection)}. Since then it` : ''
  const isOpen = judged.stationVerdict === 'inconclusive'
  const before =
    isOpen && earlier !== null ? ` Its verdict before an inspection was ${earlier.finding.stationVerdict}.` : ''
  const owner =
    isOpen && former?.finding ? ` Its former owner, ${former.name}, was ${former.finding.stationVerdict}.` : ''
  return `The station ${station} (${name})${failure} ${findingText(finding)}${before}${owner}`
}

function findingRows(finding: StationFinding): readonly Row[] {
  const odds = `odds of ${oddsText(finding.evidenceMilli)} for a shortage, without the strongest accusation`
  const isMeasured = finding.measuredMilli === finding.evidenceMilli
  return [
    ['deviation', `${deviationText(finding)} of ${finding.product}, the median of the results`],
    ['evidence', isMeasured ? odds : `${odds}; ${oddsText(finding.measuredMilli)} without odometers`],
    ...(finding.loneAccuser === null ? [] : [['accuser', accuserText(finding)] as const]),
    ['coverage', coverageText(finding)],
  ]
}

const STANDINGS = {
  counts: 'yes',
  expired: 'no: expired',
  'before-inspection': 'no: began before inspection',
  copy: 'no: the same figures as another',
} as const
const TITLES = ['organization', 'product', 'method', 'period', 'deviation', 'odds', 'vehicles', 'refuels', 'counts']

const NOT_PROVEN = [
  'That anyone is cheating. A lead or suspect is a reason to test the pump, and no evidence of fraud.',
  "That the fleets' figures are right. Drivers who charge more than they put in the tank, poor fuel or hilly routes can look like a shortage.",
  'How likely a shortage is. The odds only say how much better it explains the results than correct delivery does.',
  'That the station is honest, if it is inconclusive. Fraud at only one of several dispensers, or only on some days, is easily missed.',
]

/** @param timeMs the time at which the station was judged */
export function stationReport(answer: StationWithResults, timeMs: number): FuelReport {
  const judged = asOf(answer, timeMs)
  const { station, stationVerdict, finding, inspection, earlier, former, results } = judged
  const summary: Row[] = [['station', listingText(judged)]]
  if (finding !== null) {
    const until = dayText(holdsUntilMs(judged, timeMs))
    summary.push(...findingRows(finding))
    summary.push(['holds until', `${until}, when a result expires, or until the next report, withdrawal or inspection`])
  }
  summary.push(['last inspection', inspection === null ? 'none' : inspectionText(inspection)])
  if (inspection?.note) summary.push(['its note', inspection.note])
  if (earlier !== null) summary.push(['earlier', earlierText(earlier)])
  if (former) summary.push(['former owner', formerText(former)])
  const rows = results
    .toSorted((a, b) => b.evidenceMilli - a.evidenceMilli)
    .map((it) => [
      it.organization,
      it.product,
      it.method,
      `${it.from} to ${it.to}`,
      deviationText(it),
      oddsText(it.copyMilli ?? it.evidenceMilli),
      String(it.vehicles),
      String(it.refuels),
      STANDINGS[statusOf(it, judged, timeMs)],
    ])
  return {
    subject: station,
    tone: stationVerdict === 'suspect' || inspection?.passed === false ? 'bad' : 'open',
    sentence: sentenceOf(judged),
    summary,
    table: { title: 'Results by organization', rows: [TITLES, ...rows] },
    notProven: NOT_PROVEN,
  }
}

export const noEvidenceReport = (station: string): FuelReport => ({
  subject: station,
  tone: 'open',
  sentence: `The station ${station} is inconclusive: nobody has surveyed or inspected it.`,
  summary: [],
  table: { title: '', rows: [] },
  notProven: ['That the station is honest, or that an authority has listed it.'],
})
