import { Fragment } from 'preact'
import type { StationWithResults } from '../../../src/apps/fuel/browser.ts'
import { flaggedPumps, flaggedResults, hiddenPumps, type PumpResultWithStatus } from '../../../src/apps/fuel/browser.ts'
import type { JudgedPump, JudgedStation } from '../../../src/contracts/fuel/model.ts'
import { formatDate, withFuelCoverage } from '../format.ts'
import { Mark } from '../parts/mark.tsx'
import { type Column, PlainTable } from '../parts/table.tsx'
import { t } from '../texts.ts'
import {
  accuserText,
  Deviation,
  inspectionText,
  oddsText,
  pastText,
  periodText,
  rangeOf,
  resultColumns,
  uncreditedText,
  VerdictMark,
} from './findings.tsx'
import { deviationText } from './summaries.ts'

/** Displays the verdicts on a station's pumps. Before fuel 1.3.0, a station has none. */

/** Returns whether a pump passed its own last inspection, and has not been accused since. */
const hasPassed = ({ verdict, inspection }: JudgedPump): boolean =>
  verdict === 'inconclusive' && inspection?.passed === true

function statesOf(of: JudgedPump): string {
  const { verdict, inspection } = of
  const outcome =
    inspection &&
    (!inspection.passed || hasPassed(of)) &&
    t(inspection.passed ? 'passedInspection' : 'failedInspection', { date: formatDate(inspection.at.timeMs) })
  return [(verdict !== 'inconclusive' || !outcome) && t(verdict), outcome].filter(Boolean).join(', ')
}

const headlineOf = (of: JudgedPump): string => `${t('pump')} ${of.pump}: ${statesOf(of)}`

function remarksOn({ verdict, finding, earlier, former }: JudgedPump): string {
  const remarks = [
    finding && verdict !== 'inconclusive' && `${withFuelCoverage(deviationText(finding))}, ${t(finding.product)}.`,
    finding && uncreditedText(finding),
    finding && accuserText(finding),
    earlier && t('beforeInspection', { verdict: pastText(earlier) }),
    former && `${t('formerOwner')}: ${pastText(former)}.`,
  ]
  return remarks.filter(Boolean).join(' ')
}

const hiddenText = (count: number): string => (count === 0 ? '' : t('morePumps', { count }))

/** Returns what `PumpVerdicts` shows, as plain text. */
export const pumpsText = (station: JudgedStation): string =>
  [...flaggedPumps(station).map((it) => `${headlineOf(it)}. ${remarksOn(it)}`.trim()), hiddenText(hiddenPumps(station))]
    .join(' ')
    .trim()

export const PumpMark = ({ of, text = headlineOf(of) }: { readonly of: JudgedPump; readonly text?: string }) =>
  of.failedInspection || hasPassed(of) ? (
    <Mark isGood={!of.failedInspection}>{text}</Mark>
  ) : (
    <VerdictMark of={of.verdict}>{text}</VerdictMark>
  )

/** Names a station's flagged pumps. */
export const PumpVerdicts = ({ of }: { readonly of: JudgedStation }) => (
  <>
    {flaggedPumps(of).map((it) => (
      <div key={it.pump}>
        <PumpMark of={it} />
        <small class="remark">{remarksOn(it)}</small>
      </div>
    ))}
    {hiddenPumps(of) > 0 && <small class="remark">{hiddenText(hiddenPumps(of))}</small>}
  </>
)

/** Lists all of a station's pumps, and each organization's results for the flagged ones. */
export function Pumps({ judged, timeMs }: { readonly judged: StationWithResults; readonly timeMs: number }) {
  const { pumps = [], morePumps = 0 } = judged
  if (pumps.length + morePumps === 0) return null
  const results = flaggedResults(judged, timeMs)
  const rangePpm = rangeOf([...results, ...pumps.flatMap(({ finding }) => finding ?? [])])
  const number = { title: t('pump'), cell: ({ pump }: { readonly pump: string }) => pump }
  const columns: readonly Column<JudgedPump>[] = [
    number,
    { title: t('verdict'), cell: (it) => <PumpMark of={it} text={statesOf(it)} /> },
    { title: t('product'), cell: ({ finding }) => (finding ? t(finding.product) : '–') },
    { title: t('period'), cell: ({ finding }) => (finding ? periodText(finding) : '–') },
    {
      title: t('deviation'),
      heading: withFuelCoverage(t('deviation')),
      cell: ({ finding }) => (finding ? <Deviation of={finding} rangePpm={rangePpm} /> : '–'),
    },
    { title: t('shortageOdds'), cell: ({ finding }) => (finding ? oddsText(finding.evidenceMilli) : '–') },
    { title: t('coverage'), cell: ({ finding }) => (finding ? t('findingCoverage', finding) : '–') },
    {
      title: t('lastInspection'),
      cell: ({ inspection }) =>
        inspection ? <span class="remark">{`${inspectionText(inspection)}. ${inspection.note}`}</span> : '–',
    },
  ]
  const passed = new Set(pumps.filter(hasPassed).map(({ pump }) => pump))
  const groups = Map.groupBy(results, ({ pump }) => (passed.has(pump) ? 'passedPumpResults' : 'pumpResults'))
  const keyOf = (it: PumpResultWithStatus): string => `${it.pump} ${it.organization} ${it.product} ${it.past}`
  return (
    <>
      <h3>{t('pumps')}</h3>
      <PlainTable rows={pumps} keyOf={({ pump }) => pump} columns={columns} />
      <p class="note">{`${hiddenText(morePumps)} ${t('pumpNote')}`}</p>
      {[...groups].map(([title, rows]) => (
        <Fragment key={title}>
          <h3>{t(title)}</h3>
          <PlainTable rows={rows} keyOf={keyOf} columns={[number, ...resultColumns(rangePpm)]} />
        </Fragment>
      ))}
    </>
  )
}
