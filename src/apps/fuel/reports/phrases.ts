import type { PumpResult, StationFinding, StationInspection, SurveyResult } from '../../../contracts/fuel/model.ts'
import { deviationOf, type ResultStatus, worseLately } from './figures.ts'
import { counted, dayText, oddsText, withCoverage } from './report.ts'

/** Phrases for findings, inspections and results, which read the same for a station and for a pump. */

const percent = (ratio: number): string => `${(100 * ratio).toFixed(1)} %`

type Estimate = Pick<SurveyResult, 'deviationPpm' | 'uncertaintyPpm'>

export const DEVIATION_TITLE = withCoverage('deviation')

/** Formats an estimate for a column whose heading states the coverage factor, as `DEVIATION_TITLE` does. */
export const deviationCell = (it: Estimate): string =>
  `${percent(deviationOf(it.deviationPpm))} +/- ${percent(it.uncertaintyPpm / 1e6)}`

/** @example deviationText({ deviationPpm: -105_361, uncertaintyPpm: 10_000 }) // '-10.0 % +/- 1.0 % (k = 1)' */
export const deviationText = (it: Estimate): string => withCoverage(deviationCell(it))

export const coverageText = ({ organizations, vehicles, refuels }: StationFinding): string =>
  `${counted(organizations, 'organization')}, ${vehicles} vehicles, ${refuels} refuels`

export const accuserText = ({ strongest: { organization, deviationPpm, evidenceMilli } }: StationFinding): string =>
  `only ${organization} accuses it, with ${percent(deviationOf(deviationPpm))} and odds of ${oddsText(evidenceMilli)}`

export const inspectionText = ({ passed, at, inspector, organization }: StationInspection): string =>
  `${passed ? 'passed' : 'failed'} on ${dayText(at.timeMs)}, inspected by ${inspector} of ${organization}`

/** Formats a finding's period, or returns `-` for a ranking from fuel 1.1.0, which has no periods. */
export const periodText = ({ from, to }: StationFinding): string => (from === undefined ? '-' : `${from} to ${to}`)

export function pastText(finding: StationFinding): string {
  const period = finding.from === undefined ? '' : `, ${periodText(finding)}`
  const accuser = finding.loneAccuser === null ? '' : `, only by ${finding.loneAccuser}`
  return `${finding.stationVerdict} (${finding.product}, ${deviationText(finding)}${period}${accuser})`
}

/**
 * Returns one phrase if the station is a lead or suspect, and its shortage is clearly worse in the last three months.
 * Otherwise returns an empty array.
 */
export function latelyText(finding: StationFinding): string[] {
  const recentPpm = worseLately(finding)
  return recentPpm === undefined ? [] : [`${percent(deviationOf(recentPpm))} in the last three months`]
}

/** Returns one phrase if the credit for saturated sensors has reduced the shortage of a lead or suspect. */
export const uncreditedText = ({ uncreditedPpm }: StationFinding): string[] =>
  uncreditedPpm === undefined ? [] : [`${percent(deviationOf(uncreditedPpm))} without the credit for saturated sensors`]

/** Returns the rest of a sentence whose subject is a station or a pump. */
export function findingText(finding: StationFinding | null): string {
  if (finding === null) return 'is inconclusive: no result of a fleet counts.'
  const period = finding.from === undefined ? '' : ` in ${periodText(finding)}`
  if (finding.stationVerdict === 'inconclusive') return `is inconclusive: the results do not show a shortage${period}.`
  const remarks = [
    ...latelyText(finding).map((it) => ` The shortage is worse lately: ${it}.`),
    ...uncreditedText(finding).map((it) => ` Its deviation is ${it}.`),
  ].join('')
  if (finding.stationVerdict === 'suspect') {
    const shortage = percent(-deviationOf(finding.deviationPpm))
    return `is SUSPECT: fleets report about ${shortage} less ${finding.product} than it billed${period}.${remarks}`
  }
  const basis = finding.loneAccuser === null ? 'too weak for a suspicion' : `from ${finding.loneAccuser} alone`
  return `is a LEAD: there is evidence that it delivered too little ${finding.product}${period}, but it is ${basis}.${remarks}`
}

export const FINDING_TITLES = ['verdict', 'product', DEVIATION_TITLE, 'odds of a shortage', 'coverage', 'period']

export function findingCells(finding: StationFinding | null): readonly string[] {
  if (finding === null) return ['inconclusive', '-', '-', '-', 'no result counts', '-']
  return [
    finding.stationVerdict,
    finding.product,
    deviationCell(finding),
    oddsText(finding.evidenceMilli),
    coverageText(finding),
    periodText(finding),
  ]
}

const STATUSES: Readonly<Record<ResultStatus, string>> = {
  counts: 'yes',
  expired: 'no: expired',
  'before-inspection': 'no: began before inspection',
  'before-sale': 'no: under a former owner',
  copy: 'no: the same figures as another',
}

export const RESULT_TITLES = [
  'organization',
  'product',
  'method',
  'period',
  DEVIATION_TITLE,
  'odds',
  'vehicles',
  'refuels',
  'counts',
]

export const resultCells = (
  result: (SurveyResult | PumpResult) & Pick<SurveyResult, 'copyMilli'>,
  status: ResultStatus,
): readonly string[] => [
  result.organization,
  result.product,
  result.method,
  `${result.from} to ${result.to}`,
  deviationCell(result),
  oddsText(result.copyMilli ?? result.evidenceMilli),
  String(result.vehicles),
  String(result.refuels),
  STATUSES[status],
]
