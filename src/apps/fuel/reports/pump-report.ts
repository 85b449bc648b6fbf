import type { JudgedPump, JudgedStation } from '../../../contracts/fuel/model.ts'
import type { StationWithResults } from './evidence.ts'
import { flaggedResults } from './figures.ts'
import {
  accuserText,
  FINDING_TITLES,
  findingCells,
  findingText,
  inspectionText,
  pastText,
  RESULT_TITLES,
  resultCells,
} from './phrases.ts'
import { counted, dayText, type ReportTable, type Row } from './report.ts'

/** Puts the verdicts on a station's pumps into words. Before fuel 1.3.0, a station has no pumps. */

export const PUMPS_NOT_PROVEN =
  'That the pump numbers are right. Drivers and statements supply them, and a pump has fewer refuels than a station, so it is easier to frame.'

/** @example named([three, four]) // 'Pumps 3 and 4' */
function named(pumps: readonly JudgedPump[]): string {
  const numbers = pumps.map(({ pump }) => pump)
  const last = numbers.pop()
  return numbers.length === 0 ? `Pump ${last}` : `Pumps ${numbers.join(', ')} and ${last}`
}

/** Returns one sentence for each reason to look at pumps, most urgent first, or an empty string if there is none. */
export function pumpSentences({ pumps = [] }: JudgedStation): string {
  const sentence = (test: (it: JudgedPump) => boolean, ofOne: (it: JudgedPump) => string, ofSeveral: string) => {
    const some = pumps.filter(test)
    const [first] = some
    return first === undefined ? [] : `${named(some)} ${some.length === 1 ? ofOne(first) : ofSeveral}`
  }
  const current = ({ finding }: JudgedPump): string => findingText(finding)
  return [
    sentence((it) => it.verdict === 'suspect', current, 'are SUSPECT.'),
    sentence((it) => it.verdict === 'lead', current, 'are LEADS.'),
    sentence(
      (it) => it.failedInspection,
      () => 'FAILED its last inspection.',
      'FAILED their last inspections.',
    ),
    sentence(
      (it) => it.verdict === 'inconclusive' && it.earlier !== null,
      () => 'was accused before an inspection.',
      'were accused before an inspection.',
    ),
    sentence(
      (it) => it.verdict === 'inconclusive' && it.former !== null,
      () => 'was accused under a former owner.',
      'were accused under a former owner.',
    ),
  ]
    .flat()
    .join(' ')
}

/** Returns what qualifies a pump's verdict, such as a lone accuser or an accusation that predates an inspection. */
export function notesOnPump({ finding, inspection, earlier, former }: JudgedPump): readonly string[] {
  const notes: string[] = []
  if (inspection?.passed === false) notes.push(`it FAILED its last inspection on ${dayText(inspection.at.timeMs)}`)
  if (finding?.loneAccuser) notes.push(accuserText(finding))
  if (earlier !== null) notes.push(`before an inspection, it was ${pastText(earlier)}`)
  if (former !== null) notes.push(`under a former owner, it was ${pastText(former)}`)
  return notes
}

/** Returns the summary's rows on pumps that have an inspection or another remark. */
export function pumpRows({ pumps = [], morePumps }: JudgedStation): readonly Row[] {
  const rows = pumps.flatMap((it): Row[] => {
    const { pump, inspection } = it
    const notes = [...notesOnPump({ ...it, inspection: null })]
    if (inspection !== null) notes.push(inspectionText(inspection), `recorded at height ${inspection.at.height}`)
    if (inspection?.note) notes.push(`its note: ${inspection.note}`)
    return notes.map((note, i) => [i === 0 ? `pump ${pump}` : '', note])
  })
  if (morePumps === undefined) return rows
  return [...rows, ['not shown', `${counted(morePumps, 'more pump')}, which the evidence file lists`]]
}

/** Returns the summary's rows on inspections that no longer count. */
export const withdrawnRows = ({ withdrawnInspections = [] }: StationWithResults): readonly Row[] =>
  withdrawnInspections.map(({ withdrawn: { at, reason }, ...it }, i) => [
    i === 0 ? 'withdrawn' : '',
    `pump ${it.pump} ${inspectionText(it)}; withdrawn on ${dayText(at.timeMs)}${reason && `: ${reason}`}`,
  ])

/** Returns a table of all pumps, and one of the results for each flagged pump. */
export function pumpTables(judged: StationWithResults, timeMs: number): readonly ReportTable[] {
  const verdicts = (judged.pumps ?? []).map(({ pump, finding }) => [pump, ...findingCells(finding)])
  const results = [...Map.groupBy(flaggedResults(judged, timeMs), ({ pump }) => pump)].map(([pump, own]) => ({
    title: `Results for pump ${pump}`,
    rows: [RESULT_TITLES, ...own.map((it) => resultCells(it, it.status))],
  }))
  return [{ title: 'Pumps', rows: [['pump', ...FINDING_TITLES], ...verdicts] }, ...results]
}
