import { useState } from 'preact/hooks'
import { parseBilled, withDecimalPoint } from '../../../src/client/series/bill.js'
import type { SeriesOptions } from '../../../src/client/series/verdict.js'
import { currentLanguage, t } from '../texts.js'

/** What the reader asks of a series. */
export type BillQuestion = Pick<SeriesOptions, 'billed' | 'register' | 'serial' | 'fromMs' | 'toMs' | 'session'>

export interface SessionChoice {
  readonly endMs: number
  readonly label: string
}

/** Returns the midnight that begins a day such as `2026-03-01`, or a later one, in the zone of the browser. */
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

/** Asks for what stands on the bill. A number without a unit is in kWh, as the label says. */
export function BillForm(properties: {
  readonly isOneMeter: boolean
  readonly sessions: readonly SessionChoice[]
  readonly onAsk: (question: BillQuestion) => void
}) {
  const { isOneMeter, sessions, onAsk } = properties
  const [unread, setUnread] = useState<string>()
  const submit = (form: HTMLFormElement): void => {
    const text = (name: string): string | undefined => String(new FormData(form).get(name) ?? '').trim() || undefined
    const typed = text('billed')
    const billed = typed && withDecimalPoint(typed, currentLanguage() !== 'en').replace(/\d$/, '$& kWh')
    const isRead = billed === undefined || isAmount(billed)
    const session = text('session')
    setUnread(isRead ? undefined : typed)
    onAsk({
      // The verdict on an earlier amount must not pass for that on one which cannot be read.
      billed: isRead ? billed : undefined,
      register: text('register'),
      serial: text('serial'),
      fromMs: midnight(text('from'), 0),
      toMs: midnight(text('to'), 1),
      session: session === undefined ? undefined : Number(session),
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
          {t('billFirstDay')}
          <input name="from" type="date" />
        </label>
        <label>
          {t('billLastDay')}
          <input name="to" type="date" />
        </label>
        {isOneMeter && (
          <label>
            {t('billedSerial')}
            <input name="serial" autoComplete="off" />
          </label>
        )}
        <label>
          {t('billedRegister')}
          <input name="register" placeholder="1.8.0" autoComplete="off" />
        </label>
        {sessions.length > 0 && (
          <label class="wide">
            {t('billCovers')}
            <select name="session">
              <option value="">{t('wholePeriod')}</option>
              {sessions.map(({ endMs, label }) => (
                <option key={endMs} value={endMs}>
                  {label}
                </option>
              ))}
            </select>
          </label>
        )}
        <label>
          {t('billedEnergy')}
          <input name="billed" inputMode="decimal" autoComplete="off" />
        </label>
        <button type="submit">{t('compareBill')}</button>
      </form>
      {unread !== undefined && <p role="alert">{t('amountUnread', { text: unread })}</p>}
    </section>
  )
}
