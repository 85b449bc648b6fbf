import { useState } from 'preact/hooks'
import type { EtalonError } from '../../../src/base/errors.js'
import { parseBilled, withDecimalPoint } from '../../../src/client/series/bill.js'
import type { EnergyChart } from '../../../src/verify/bill/chart.js'
import type { SeriesReport } from '../../../src/verify/bill/report.js'
import type { Origin } from '../origin.js'
import { currentLanguage, t } from '../texts.js'
import { Card } from './card.js'
import { Fields } from './fields.js'
import { OriginFields } from './origin.js'

/** What the reader asks of a series. */
export interface BillQuestion {
  readonly billed?: string | undefined
  readonly register?: string | undefined
}

/** The verdict on a series, in the sentences of `etalon verify`. They exist only in English. */
export function Series(properties: {
  readonly report: SeriesReport
  readonly chart: EnergyChart | undefined
  readonly origin: Origin
}) {
  const { report, chart, origin } = properties
  return (
    <>
      <Card title={t('signedEnergy')}>
        <div lang="en">
          <Fields of={[...report.summary, ...report.details]} />
        </div>
      </Card>
      {report.findings.length > 0 && (
        <Card title={t('findings')}>
          <Sentences of={report.findings.map(([, text]) => text)} />
        </Card>
      )}
      {chart && (
        <div lang="en">
          <Card title={chart.title}>
            {/* The drawing has only numbers and dates. */}
            <div class="energy-chart" dangerouslySetInnerHTML={{ __html: chart.svg }} />
            {chart.note && <p class="note">{chart.note}</p>}
            <details>
              <summary>Show the numbers</summary>
              <Fields of={chart.rows} />
            </details>
          </Card>
        </div>
      )}
      <Card title={t('notProvenTitle')}>
        <Sentences of={report.notProven} />
      </Card>
      <Card title={t('network')}>
        <OriginFields of={origin} />
      </Card>
    </>
  )
}

const Sentences = ({ of }: { readonly of: readonly string[] }) => (
  <ul lang="en">
    {of.map((text, index) => (
      <li key={`${index} ${text}`}>{text}</li>
    ))}
  </ul>
)

/** Asks for the amount on the bill. A number without a unit is in kWh, as the label says. */
export function BillForm({ onAsk }: { readonly onAsk: (question: BillQuestion) => void }) {
  const [problem, setProblem] = useState<EtalonError>()
  const submit = (form: HTMLFormElement): void => {
    const text = (name: string) => String(new FormData(form).get(name)).trim() || undefined
    const typed = text('billed')
    const billed = typed && withDecimalPoint(typed, currentLanguage() !== 'en').replace(/\d$/, '$& kWh')
    try {
      if (billed !== undefined) parseBilled(billed)
      setProblem(undefined)
      onAsk({ billed, register: text('register') })
    } catch (error) {
      setProblem(error as EtalonError)
      // The verdict on an earlier amount must not pass for that on this one.
      onAsk({ register: text('register') })
    }
  }
  return (
    <section class="card unprinted">
      <form
        class="bill"
        onSubmit={(event) => {
          event.preventDefault()
          submit(event.currentTarget)
        }}
      >
        <label>
          {t('billedEnergy')}
          <input name="billed" inputMode="decimal" autoComplete="off" />
        </label>
        <label>
          {t('billedRegister')}
          <input name="register" placeholder="1.8.0" autoComplete="off" />
        </label>
        <button type="submit">{t('compareBill')}</button>
      </form>
      {problem && (
        <p role="alert" lang="en">
          {`Not compared: ${problem.message}. ${problem.remedy}`}
        </p>
      )}
    </section>
  )
}
