import type { StationWithResults } from '../../../src/apps/verify/fuel/evidence.js'
import {
  asOf,
  deviationOf,
  holdsUntilMs,
  ODDS_MAX,
  roundedOdds,
  statusOf,
  worseLately,
} from '../../../src/apps/verify/fuel/figures.js'
import type { JudgedStation } from '../../../src/contracts/fuel/v1-1/queries.js'
import type { StationFinding, StationInspection, SurveyResult } from '../../../src/contracts/fuel/v1-1/records.js'
import { formatDate, formatNumber, formatPpm, formatTime } from '../format.js'
import { Card } from '../parts/card.js'
import { Fields } from '../parts/fields.js'
import { Mark } from '../parts/mark.js'
import { type Column, PlainTable } from '../parts/table.js'
import { t } from '../texts.js'

/** Displays the verdict on a listed station. The fuel page and the verification page share it. */

export const deviationText = (it: Pick<SurveyResult, 'deviationPpm' | 'uncertaintyPpm'>): string =>
  formatPpm(1e6 * deviationOf(it.deviationPpm), it.uncertaintyPpm)

export function oddsText(evidenceMilli: number): string {
  const odds = roundedOdds(evidenceMilli)
  const number = `${odds === ODDS_MAX ? '>' : ''}${formatNumber(odds)}`
  return (evidenceMilli < 0 ? ['1', number] : [number, '1']).join('\u00a0:\u00a0')
}

export const addressOf = ({ address, city, area, closed }: JudgedStation): string =>
  [address, city, area, closed ? t('stationClosed') : ''].filter((it) => it !== '').join(', ')

const accuserText = ({ loneAccuser, strongest }: StationFinding): string =>
  loneAccuser === null ? '' : t('loneAccuser', { loneAccuser, odds: oddsText(strongest.evidenceMilli) })

const inspectionText = ({ at, passed, inspector, organization }: StationInspection): string =>
  `${formatDate(at.timeMs)}, ${inspector} (${organization}), ${t(passed ? 'passed' : 'failed')}`

export const periodText = ({ from, to }: StationFinding): string => (from === undefined ? '–' : `${from} – ${to}`)

const pastText = (finding: StationFinding): string =>
  finding.from === undefined ? t(finding.stationVerdict) : `${t(finding.stationVerdict)} (${periodText(finding)})`

/** Returns the remarks that qualify a verdict, such as a lone accuser or an accusation that predates an inspection. */
export function remarksOn({ finding, earlier, former }: JudgedStation): string {
  const recentPpm = finding && worseLately(finding)
  const remarks = [
    recentPpm && t('lately', { deviation: formatPpm(1e6 * deviationOf(recentPpm)) }),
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

export const StationVerdict = ({ of }: { readonly of: JudgedStation }) => (
  <>
    {failureOf(of) && (
      <div>
        <Mark isGood={false}>{failureOf(of)}</Mark>
      </div>
    )}
    <Mark isGood={of.stationVerdict === 'suspect' ? false : undefined} isWarning={of.stationVerdict === 'lead'}>
      {t(of.stationVerdict)}
    </Mark>
    <small class="remark">{remarksOn(of)}</small>
  </>
)

/** @param timeMs the time at which the station was judged */
export function Station({ judged: answer, timeMs }: { readonly judged: StationWithResults; readonly timeMs: number }) {
  const judged = asOf(answer, timeMs)
  const { station, name, finding, inspection, former } = judged
  const results = judged.results.toSorted((a, b) => b.evidenceMilli - a.evidenceMilli)
  const rangePpm = Math.max(...results.map((it) => Math.abs(it.deviationPpm) + 2 * it.uncertaintyPpm))
  const columns: readonly Column<SurveyResult>[] = [
    { title: t('organization'), cell: ({ organization }) => organization },
    { title: t('product'), cell: ({ product, method }) => `${t(product)}, ${t(`by-${method}`)}` },
    { title: t('period'), cell: ({ from, to }) => `${from} – ${to}` },
    {
      title: t('deviation'),
      cell: (result) => (
        <>
          {deviationText(result)}
          <Interval of={result} rangePpm={rangePpm} />
        </>
      ),
    },
    { title: t('shortageOdds'), cell: (it) => oddsText(it.copyMilli ?? it.evidenceMilli) },
    { title: t('coverage'), cell: (result) => t('resultCoverage', result) },
    { title: t('status'), cell: (result) => t(`result-${statusOf(result, judged, timeMs)}`) },
  ]
  const figures = finding && [
    [t('deviation'), `${deviationText(finding)}, ${t(finding.product)}`] as const,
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
          [t('lastInspection'), inspection === null ? '–' : `${inspectionText(inspection)}. ${inspection.note}`],
          ...(former ? [[t('formerOwner'), `${former.name}, ${formatDate(former.untilMs)}`] as const] : []),
          [t('judgedAt'), formatTime(timeMs)],
        ]}
      />
      {results.length === 0 ? null : (
        <>
          <h3>{t('resultsOf', { system: station })}</h3>
          <PlainTable rows={results} keyOf={(it) => `${it.organization} ${it.product}`} columns={columns} />
          <p class="note">{t('intervalNote')}</p>
        </>
      )}
    </Card>
  )
}

/** Draws a result with two standard uncertainties to each side. All results of a station have the same scale. */
function Interval({ of, rangePpm }: { readonly of: SurveyResult; readonly rangePpm: number }) {
  const at = (uncertainties: number): string =>
    `${50 + (48 * (of.deviationPpm + uncertainties * of.uncertaintyPpm)) / rangePpm}%`
  return (
    <svg class="interval" aria-hidden="true">
      <line x1="50%" x2="50%" y2="100%" stroke-dasharray="2" />
      <line x1={at(-2)} x2={at(2)} y1="50%" y2="50%" />
      <circle cx={at(0)} cy="50%" r="3" />
    </svg>
  )
}
