import { useCallback, useState } from 'preact/hooks'
import type { Period, SeriesCharge, SeriesOptions, Wording } from '../../../src/apps/bills/index.js'
import { parseBilled } from '../../../src/apps/bills/index.js'
import { withDecimalPoint } from '../amount.js'
import { t } from '../verify-texts.js'

/** The bill details that the user wants to check against a series. */
export type BillQuestion = Pick<
  SeriesOptions,
  'billed' | 'register' | 'serial' | 'outlet' | 'user' | 'fromMs' | 'toMs' | 'session'
> & {
  /** For a plain file of records. */
  readonly publicKey?: string | undefined
  /** Keys in the files that the user has compared with the meter's. */
  readonly confirmedKeys?: readonly string[]
}

/**
 * Returns whether the bill details filter the charges. If so, the verdict does not list every session to choose from.
 */
export const selects = ({ session, user, outlet, serial }: BillQuestion): boolean =>
  (session ?? user ?? outlet ?? serial) !== undefined

export interface SessionChoice extends Period {
  readonly label: string
}

/** Returns a choice for each charge that counts. Its label is short enough for a phone. */
export function choicesOf(charges: readonly SeriesCharge[], wording: Wording): readonly SessionChoice[] {
  return charges.flatMap(({ beginMs: fromMs, endMs: toMs, kWh }) => {
    if (fromMs === null || toMs === null || kWh === null) return []
    const [begin, end] = [wording.localDate(fromMs), wording.localDate(toMs)]
    const clock = (local: Date): string => local.toISOString().slice(-13, -8)
    return { fromMs, toMs, label: `${wording.day(begin)}, ${clock(begin)}–${clock(end)}` }
  })
}

/**
 * Returns the start of the day that is `daysLater` days after a date such as `2026-03-01`, in the browser's time zone.
 */
function midnight(day: string | undefined, daysLater: number): number | undefined {
  if (day === undefined) return undefined
  const [year = 0, month = 0, date = 0] = day.split('-').map(Number)
  return new Date(year, month - 1, date + daysLater).getTime()
}

function isAmount(text: string): boolean {
  try {
    parseBilled(text)
    return true
  } catch {
    return false
  }
}

function Field({
  label,
  ...input
}: {
  readonly label: string
  readonly name: string
  readonly type?: 'date'
  readonly placeholder?: string
}) {
  return (
    <label>
      {label}
      <input {...input} autoComplete="off" />
    </label>
  )
}

/** A form for the details on the bill. A number without a unit is in kWh, as the label states. */
export function BillForm(properties: {
  readonly of: 'series' | 'sum' | 'records' | 'smart-meter'
  readonly sessions: readonly SessionChoice[]
  readonly onAsk: (question: BillQuestion) => void
}) {
  const { of, sessions, onAsk } = properties
  const [unread, setUnread] = useState<string>()
  /**
   * Preselects the session if there is only one. It does so only once, so the user can still choose the whole period.
   */
  const preselect = useCallback(
    (select: HTMLSelectElement | null): void => {
      if (select !== null && sessions.length === 1) select.value = '0'
    },
    [sessions.length],
  )
  const submit = (form: HTMLFormElement): void => {
    const text = (name: string): string | undefined => String(new FormData(form).get(name) ?? '').trim() || undefined
    const typed = text('billed')
    const billed = typed && withDecimalPoint(typed).replace(/\d$/, '$& kWh')
    const isRead = billed === undefined || isAmount(billed)
    setUnread(isRead ? undefined : typed)
    onAsk({
      // Clear an unreadable amount, so that the verdict on the previous amount is not mistaken for a verdict on this
      // one.
      billed: isRead ? billed : undefined,
      register: text('register'),
      serial: text('serial'),
      outlet: text('outlet'),
      user: text('user'),
      publicKey: text('publicKey'),
      fromMs: midnight(text('from'), 0),
      toMs: midnight(text('to'), 1),
      session: sessions[Number(text('session'))],
    })
  }
  return (
    <section class="card unprinted">
      <h2>{t('asOnBill')}</h2>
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
        {(of === 'records' || of === 'smart-meter') && <Field name="publicKey" label={t('meterKey')} />}
        {sessions.length > 0 && (
          <label class="wide">
            {t('billCovers')}
            <select name="session" key={sessions[0]?.fromMs} ref={preselect}>
              <option value="">{t(of === 'records' ? 'allSessions' : 'wholePeriod')}</option>
              {sessions.map(({ fromMs, label }, index) => (
                <option key={`${index} ${fromMs}`} value={index}>
                  {label}
                </option>
              ))}
            </select>
          </label>
        )}
        <button type="submit">{t('compareBill')}</button>
        <details>
          <summary>{t('moreOfBill')}</summary>
          <div class="bill">
            {of !== 'records' && <Field name="from" label={t('billFirstDay')} type="date" />}
            {of !== 'records' && <Field name="to" label={t('billLastDay')} type="date" />}
            {of !== 'sum' && <Field name="serial" label={t('billedSerial')} />}
            <Field name="register" label={t('billedRegister')} placeholder="1.8.0" />
            {sessions.length > 0 && <Field name="user" label={t('billedCard')} />}
            {sessions.length > 0 && <Field name="outlet" label={t('billedOutlet')} />}
          </div>
        </details>
      </form>
      {unread !== undefined && <p role="alert">{t('amountUnread', { text: unread })}</p>}
    </section>
  )
}
