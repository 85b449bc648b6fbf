import type {
  EarlierFinding,
  FormerOwner,
  JudgedStation,
  StationFinding,
  StationInspection,
  StationListing,
} from '../../../contracts/fuel/model.ts'
import type { StationWithResults } from './evidence.ts'
import { asOf, hasWorsePump, holdsUntilMs, isAlarming, statusOf } from './figures.ts'
import {
  accuserText,
  coverageText,
  deviationText,
  findingText,
  inspectionText,
  pastText,
  RESULT_TITLES,
  resultCells,
} from './phrases.ts'
import { PUMPS_NOT_PROVEN, pumpRows, pumpSentences, pumpTables, withdrawnRows } from './pump-report.ts'
import { dayText, type FuelReport, oddsText, type Row } from './report.ts'

/** Puts the verdict on a listed station into words. */

export function listingText({ name, address, city, area, closed }: StationListing): string {
  const parts = [name, address, city, area].filter((it) => it !== '')
  return `${parts.join(', ')}${closed ? ' (closed)' : ''}`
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

/** Returns the rest of a sentence whose subject is the station as a whole. */
function verdictText(judged: JudgedStation): string {
  const { finding, inspection, earlier, former } = judged
  const failure = inspection?.passed === false ? `${failedText(judged, inspection)}. Since then it ` : ''
  const isOpen = judged.stationVerdict === 'inconclusive'
  const before =
    isOpen && earlier !== null ? ` Its verdict before an inspection was ${earlier.finding.stationVerdict}.` : ''
  const owner =
    isOpen && former?.finding ? ` Its former owner, ${former.name}, was ${former.finding.stationVerdict}.` : ''
  return `${failure}${findingText(finding)}${before}${owner}`
}

/** States the verdicts on the station and its pumps, starting with the more urgent one. */
function sentenceOf(judged: JudgedStation): string {
  const subject = `${judged.station} (${judged.name})`
  const pumps = pumpSentences(judged)
  if (!hasWorsePump(judged)) return `The station ${subject} ${verdictText(judged)} ${pumps}`.trimEnd()
  return `At the station ${subject}, ${pumps.replace('P', 'p')} The station as a whole ${verdictText(judged)}`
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

const NOT_PROVEN = [
  'That anyone is cheating. A lead or suspect is a reason to test the pump, and no evidence of fraud.',
  "That the fleets' figures are right. Drivers who charge more than they put in the tank, poor fuel or hilly routes can look like a shortage.",
  'How likely a shortage is. The odds only say how much better it explains the results than correct delivery does.',
  'That the station is honest, if it is inconclusive. Fraud at a pump without results of its own, or only on some days, is easily missed.',
]

/** @param timeMs the time at which the station was judged */
export function stationReport(answer: StationWithResults, timeMs: number): FuelReport {
  const judged = asOf(answer, timeMs)
  const { station, finding, inspection, earlier, former, results, pumps = [] } = judged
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
  summary.push(...pumpRows(judged), ...withdrawnRows(answer))
  const rows = results
    .toSorted((a, b) => b.evidenceMilli - a.evidenceMilli)
    .map((it) => resultCells(it, statusOf(it, judged, timeMs)))
  return {
    subject: station,
    tone: isAlarming(judged) ? 'bad' : 'open',
    sentence: sentenceOf(judged),
    summary,
    table: { title: 'Results by organization', rows: [RESULT_TITLES, ...rows] },
    pumpTables: pumpTables(judged, timeMs),
    notProven: pumps.length === 0 ? NOT_PROVEN : [...NOT_PROVEN, PUMPS_NOT_PROVEN],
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
