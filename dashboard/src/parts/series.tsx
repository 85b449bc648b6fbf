import type { SeriesVerdict, Wording } from '../../../src/apps/bills/index.ts'
import { type BillReport, energyChart, seriesReport } from '../../../src/apps/bills/index.ts'
import type { Origin } from '../origin.ts'
import { t } from '../verify-texts.ts'
import { Card } from './card.tsx'
import { Fields } from './fields.tsx'
import { OriginFields } from './origin.tsx'

/** Shows the verdict on one bill's series, in the same words as `etalon verify`. */
export function Series(properties: {
  readonly report: BillReport
  readonly verdicts: readonly SeriesVerdict[]
  readonly wording: Wording
  readonly origin: Origin
}) {
  const { report, verdicts, wording, origin } = properties
  const notProven = new Set(verdicts.flatMap((it) => seriesReport(it, wording).notProven))
  return (
    <>
      <div class="bill-report">
        <Card title={t('signedEnergy')}>
          <Fields of={report.summary} />
        </Card>
        <Sentences title={wording.text('advice')} of={report.advice} />
        {verdicts.map((it) => (
          <Meter key={`${it.instrument} ${it.fromMs}`} verdict={it} all={verdicts} wording={wording} />
        ))}
        <Sentences title={t('notProvenTitle')} of={[...notProven]} />
      </div>
      <Card title={t('network')}>
        <OriginFields of={origin} />
      </Card>
    </>
  )
}

function Meter(properties: {
  readonly verdict: SeriesVerdict
  readonly all: readonly SeriesVerdict[]
  readonly wording: Wording
}) {
  const { verdict, all, wording } = properties
  const isPart = all.length > 1
  const { summary, details, findings } = seriesReport(verdict, wording, all)
  const chart = energyChart(verdict, wording)
  const titled = (title: string): string => (isPart ? `${title}: ${verdict.instrument}` : title)
  return (
    <>
      <Sentences title={titled(wording.text('findings'))} of={findings.map(([, text]) => text)} />
      {chart && (
        <Card title={titled(chart.title)}>
          {/* The drawing has only numbers and dates. */}
          <div class="energy-chart" dangerouslySetInnerHTML={{ __html: chart.svg }} />
          {chart.note && <p class="note">{chart.note}</p>}
          <details>
            <summary>{wording.text('showNumbers')}</summary>
            <Fields of={chart.rows} />
          </details>
        </Card>
      )}
      <Card title={titled(wording.text('details'))}>
        <Fields of={isPart ? [...summary, ...details] : details} />
      </Card>
    </>
  )
}

export function Sentences({ title, of }: { readonly title: string; readonly of: readonly string[] }) {
  if (of.length === 0) return null
  return (
    <Card title={title}>
      <ul>
        {of.map((text, index) => (
          <li key={`${index} ${text}`}>{text}</li>
        ))}
      </ul>
    </Card>
  )
}
