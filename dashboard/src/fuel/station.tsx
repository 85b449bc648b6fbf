import type { StationWithResults } from '../../../src/apps/fuel/browser.ts'
import {
  asOf,
  deviationOf,
  flaggedPumps,
  hasWorsePump,
  holdsUntilMs,
  statusOf,
  worseLately,
} from '../../../src/apps/fuel/browser.ts'
import type { JudgedStation } from '../../../src/contracts/fuel/model.ts'
import { formatDate, formatPpm, formatTime, withFuelCoverage } from '../format.ts'
import { Card } from '../parts/card.tsx'
import { Fields } from '../parts/fields.tsx'
import { Mark } from '../parts/mark.tsx'
import { PlainTable } from '../parts/table.tsx'
import { t } from '../texts.ts'
import {
  accuserText,
  inspectionText,
  oddsText,
  pastText,
  periodText,
  rangeOf,
  resultColumns,
  uncreditedText,
  VerdictMark,
} from './findings.tsx'
import { Pumps, PumpVerdicts } from './pumps.tsx'
import { addressOf, deviationText } from './summaries.ts'

/** Displays the verdict on a listed station. The fuel page and the verification page share it. */

/** Returns the remarks that qualify a verdict, such as a lone accuser or an accusation that predates an inspection. */
export function remarksOn({ finding, earlier, former }: JudgedStation): string {
  const recentPpm = finding && worseLately(finding)
  const remarks = [
    recentPpm && t('lately', { deviation: formatPpm(1e6 * deviationOf(recentPpm)) }),
    finding && uncreditedText(finding),
    finding && accuserText(finding),
    earlier &&
      t('earlierVerdict', { verdict: pastText(earlier.finding), inspection: inspectionText(earlier.inspection) }),
    earlier && accuserText(earlier.finding),
    former?.finding && `${t('formerOwner')} ${former.name}: ${pastText(former.finding)}.`,
  ]
  return remarks.filter(Boolean).join(' ')
}

export const failureOf = ({ inspection }: JudgedStation): string =>
  inspection?.passed === false ? t('failedInspection', { date: formatDate(inspection.at.timeMs) }) : ''

/** Shows the verdicts on a station and its flagged pumps, starting with the more urgent one. */
export function StationVerdict({ of }: { readonly of: JudgedStation }) {
  const verdict = t(of.stationVerdict)
  const arePumpsFirst = hasWorsePump(of)
  return (
    <>
      {arePumpsFirst && <PumpVerdicts of={of} />}
      {failureOf(of) && (
        <div>
          <Mark isGood={false}>{failureOf(of)}</Mark>
        </div>
      )}
      <VerdictMark of={of.stationVerdict}>
        {flaggedPumps(of).length === 0 ? verdict : t('wholeStation', { verdict })}
      </VerdictMark>
      <small class="remark">{remarksOn(of)}</small>
      {!arePumpsFirst && <PumpVerdicts of={of} />}
    </>
  )
}

/** Describes the last inspection of the whole station, and the later ones of single pumps. */
function lastInspectionText({ inspection, pumps = [] }: JudgedStation): string {
  const ofPumps = pumps.map((it) => it.inspection && `${t('pump')} ${it.pump}: ${inspectionText(it.inspection)}.`)
  return (
    [inspection && `${inspectionText(inspection)}. ${inspection.note}`, ...ofPumps].filter(Boolean).join(' ') || '–'
  )
}

const withdrawnText = ({ withdrawnInspections = [] }: StationWithResults): string =>
  withdrawnInspections
    .map(({ withdrawn: { at, reason }, ...it }) => {
      const withdrawal = t('withdrawnOn', { date: formatDate(at.timeMs) })
      return `${t('pump')} ${it.pump}: ${inspectionText(it)}. ${withdrawal}${reason && ` (${reason})`}`
    })
    .join(' ')

/** @param timeMs the time at which the station was judged */
export function Station({ judged: answer, timeMs }: { readonly judged: StationWithResults; readonly timeMs: number }) {
  const judged = asOf(answer, timeMs)
  const { station, name, finding, former } = judged
  const results = judged.results
    .toSorted((a, b) => b.evidenceMilli - a.evidenceMilli)
    .map((it) => ({ ...it, status: statusOf(it, judged, timeMs) }))
  const withdrawn = withdrawnText(answer)
  const figures = finding && [
    [t('deviation'), `${withFuelCoverage(deviationText(finding))}, ${t(finding.product)}`] as const,
    [t('period'), periodText(finding)] as const,
    [t('shortageOdds'), oddsText(finding.evidenceMilli)] as const,
    [t('coverage'), t('findingCoverage', finding)] as const,
    [t('validUntil'), t('verdictUntil', { time: formatTime(holdsUntilMs(judged, timeMs)) })] as const,
  ]
  return (
    <Card title={`${t('station')} ${station}`} note={`${t('reasonToTest')} ${t('surveyNote')}`}>
      <Fields
        of={[
          [t('stationName'), name],
          [t('address'), addressOf(judged)],
          [t('verdict'), <StationVerdict key="verdict" of={judged} />],
          ...(figures ?? []),
          [t('lastInspection'), lastInspectionText(judged)],
          ...(withdrawn ? [[t('withdrawnInspections'), withdrawn] as const] : []),
          ...(former ? [[t('formerOwner'), `${former.name}, ${formatDate(former.untilMs)}`] as const] : []),
          [t('judgedAt'), formatTime(timeMs)],
        ]}
      />
      {results.length === 0 ? null : (
        <>
          <h3>{t('resultsOf', { system: station })}</h3>
          <PlainTable
            rows={results}
            keyOf={(it) => `${it.organization} ${it.product}`}
            columns={resultColumns(rangeOf(results))}
          />
          <p class="note">{t('intervalNote')}</p>
        </>
      )}
      <Pumps judged={judged} timeMs={timeMs} />
    </Card>
  )
}
