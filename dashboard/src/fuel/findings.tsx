import type { ComponentChildren } from 'preact'
import { deviationOf, ODDS_MAX, type ResultStatus, roundedOdds } from '../../../src/apps/fuel/browser.ts'
import type {
  StationFinding,
  StationInspection,
  StationVerdict,
  SurveyResult,
} from '../../../src/contracts/fuel/model.ts'
import { formatDate, formatNumber, formatPpm, withFuelCoverage } from '../format.ts'
import { nameOf } from '../names.ts'
import { Mark } from '../parts/mark.tsx'
import { Organization } from '../parts/organization.tsx'
import type { Column } from '../parts/table.tsx'
import { t } from '../texts.ts'
import { deviationText, type Estimate } from './summaries.ts'

/** Displays findings, inspections and results, which look the same for a station and for a pump. */

export function oddsText(evidenceMilli: number): string {
  const odds = roundedOdds(evidenceMilli)
  const number = `${odds === ODDS_MAX ? '>' : ''}${formatNumber(odds)}`
  return (evidenceMilli < 0 ? ['1', number] : [number, '1']).join('\u00a0:\u00a0')
}

export const accuserText = ({ loneAccuser, strongest }: StationFinding): string =>
  loneAccuser === null
    ? ''
    : t('loneAccuser', { loneAccuser: nameOf(loneAccuser), odds: oddsText(strongest.evidenceMilli) })

export const uncreditedText = ({ uncreditedPpm }: StationFinding): string =>
  uncreditedPpm === undefined ? '' : t('uncredited', { deviation: formatPpm(1e6 * deviationOf(uncreditedPpm)) })

export const inspectionText = ({ at, passed, inspector, organization }: StationInspection): string =>
  `${formatDate(at.timeMs)}, ${inspector} (${nameOf(organization)}), ${t(passed ? 'passed' : 'failed')}`

export const periodText = ({ from, to }: StationFinding): string => (from === undefined ? '–' : `${from} – ${to}`)

export const pastText = (finding: StationFinding): string =>
  finding.from === undefined ? t(finding.stationVerdict) : `${t(finding.stationVerdict)} (${periodText(finding)})`

export const VerdictMark = ({
  of,
  children,
}: {
  readonly of: StationVerdict
  readonly children?: ComponentChildren
}) => (
  <Mark isGood={of === 'suspect' ? false : undefined} isWarning={of === 'lead'}>
    {children ?? t(of)}
  </Mark>
)

/** Returns the half-width of a scale that fits all estimates. */
export const rangeOf = (estimates: readonly Estimate[]): number =>
  Math.max(...estimates.map((it) => Math.abs(it.deviationPpm) + 2 * it.uncertaintyPpm))

type ShownResult = Omit<SurveyResult, 'survey'> & { readonly status: ResultStatus }

export const resultColumns = (rangePpm: number): readonly Column<ShownResult>[] => [
  { title: t('organization'), cell: ({ organization }) => <Organization id={organization} /> },
  { title: t('product'), cell: ({ product, method }) => `${t(product)}, ${t(`by-${method}`)}` },
  { title: t('period'), cell: ({ from, to }) => `${from} – ${to}` },
  {
    title: t('deviation'),
    heading: withFuelCoverage(t('deviation')),
    cell: (result) => <Deviation of={result} rangePpm={rangePpm} />,
  },
  { title: t('shortageOdds'), cell: (it) => oddsText(it.copyMilli ?? it.evidenceMilli) },
  { title: t('coverage'), cell: (result) => t('resultCoverage', result) },
  { title: t('status'), cell: ({ status }) => t(`result-${status}`) },
]

/** Shows an estimate, and draws it with two standard uncertainties to each side. */
export function Deviation({ of, rangePpm }: { readonly of: Estimate; readonly rangePpm: number }) {
  const at = (uncertainties: number): string =>
    `${50 + (48 * (of.deviationPpm + uncertainties * of.uncertaintyPpm)) / rangePpm}%`
  return (
    <>
      {deviationText(of)}
      <svg class="interval" aria-hidden="true">
        <line x1="50%" x2="50%" y2="100%" stroke-dasharray="2" />
        <line x1={at(-2)} x2={at(2)} y1="50%" y2="50%" />
        <circle cx={at(0)} cy="50%" r="3" />
      </svg>
    </>
  )
}
