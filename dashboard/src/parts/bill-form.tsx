import { useState } from 'preact/hooks'
import type { Period, SeriesCharge, SeriesOptions, Wording } from '../../../src/apps/bills/index.ts'
import { parseBilled } from '../../../src/apps/bills/index.ts'
import { withDecimalPoint } from '../amount.ts'
import { t } from '../verify-texts.ts'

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

/** Returns whether the bill details filter the charges. */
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

/** What the bill is compared with. */
export type BillKind = 'series' | 'sum' | 'records' | 'smart-meter'

type FieldName = 'billed' | 'publicKey' | 'session' | (typeof MORE)[number]

/** The texts in the form. `session` identifies the chosen session, or is `all`. */
export type BillFields = Readonly<Partial<Record<FieldName, string>>>

/** The fields under "More from the bill". */
const MORE = ['from', 'to', 'serial', 'register', 'user', 'outlet'] as const

const LABELS = {
  publicKey: 'meterKey',
  from: 'billFirstDay',
  to: 'billLastDay',
  serial: 'billedSerial',
  register: 'billedRegister',
  user: 'billedCard',
  outlet: 'billedOutlet',
} as const

const HINTS: Readonly<Partial<Record<FieldName, object>>> = {
  from: { type: 'date' },
  to: { type: 'date' },
  register: { placeholder: '1.8.0' },
}

/** Returns whether the form shows a field. A hidden one keeps its text, which then has no effect. */
function isShown(name: FieldName, of: BillKind, sessions: readonly SessionChoice[]): boolean {
  if (name === 'publicKey') return of === 'records' || of === 'smart-meter'
  if (name === 'from' || name === 'to') return of !== 'records'
  if (name === 'serial') return of !== 'sum'
  return name === 'billed' || name === 'register' || sessions.length > 0
}

export const isSameBill = (a: BillFields, b: BillFields): boolean =>
  (Object.keys({ ...a, ...b }) as FieldName[]).every((name) => (a[name] ?? '').trim() === (b[name] ?? '').trim())

/** Returns the billed amount, if it is readable. A number without a unit is in kWh, as the label states. */
export function billedOf({ billed = '' }: BillFields): string | undefined {
  const amount = withDecimalPoint(billed.trim()).replace(/\d$/, '$& kWh')
  try {
    parseBilled(amount)
    return amount
  } catch {
    return undefined
  }
}

/** Returns the chosen session. If the files have only one, it is chosen until the user asks for the whole period. */
function sessionOf({ session }: BillFields, sessions: readonly SessionChoice[]): SessionChoice | undefined {
  const only = sessions.length === 1 && session !== 'all' ? sessions[0] : undefined
  return sessions.find((it) => idOf(it) === session) ?? only
}

const idOf = ({ fromMs, toMs }: SessionChoice): string => `${fromMs}-${toMs}`

export function questionOf(fields: BillFields, of: BillKind, sessions: readonly SessionChoice[]): BillQuestion {
  const text = (name: FieldName) => (isShown(name, of, sessions) && fields[name]?.trim()) || undefined
  return {
    billed: billedOf(fields),
    register: text('register'),
    serial: text('serial'),
    outlet: text('outlet'),
    user: text('user'),
    publicKey: text('publicKey'),
    fromMs: midnight(text('from'), 0),
    toMs: midnight(text('to'), 1),
    session: (text('billed') ?? text('session')) === undefined ? undefined : sessionOf(fields, sessions),
  }
}

/** A form for the details on the bill. */
export function BillForm(properties: {
  readonly of: BillKind
  readonly sessions: readonly SessionChoice[]
  readonly fields: BillFields
  /** The amount, if it could not be read. */
  readonly unread: string | undefined
  readonly onType: (fields: BillFields) => void
  readonly onCompare: () => void
}) {
  const { of, sessions, fields, unread, onType, onCompare } = properties
  // Text that affects the verdict must not start out of sight.
  const [isOpen] = useState(MORE.some((name) => fields[name]))
  const bound = (name: FieldName) => ({
    name,
    value: fields[name] ?? '',
    autoComplete: 'off',
    onInput: ({ currentTarget }: { readonly currentTarget: { readonly value: string } }) =>
      onType({ ...fields, [name]: currentTarget.value }),
  })
  const field = (name: keyof typeof LABELS) =>
    isShown(name, of, sessions) && (
      <label key={name}>
        {t(LABELS[name])}
        <input {...bound(name)} {...HINTS[name]} />
      </label>
    )
  const session = sessionOf(fields, sessions)
  return (
    <section class="card unprinted">
      <h2>{t('asOnBill')}</h2>
      <form
        class="bill"
        onSubmit={(event) => {
          event.preventDefault()
          onCompare()
        }}
      >
        <label>
          {t('billedEnergy')}
          <input inputMode="decimal" {...bound('billed')} />
        </label>
        {field('publicKey')}
        {sessions.length > 0 && (
          <label class="wide">
            {t('billCovers')}
            <select {...bound('session')} value={session === undefined ? 'all' : idOf(session)}>
              <option value="all">{t(of === 'records' ? 'allSessions' : 'wholePeriod')}</option>
              {sessions.map((it, index) => (
                <option key={`${index} ${it.fromMs}`} value={idOf(it)}>
                  {it.label}
                </option>
              ))}
            </select>
          </label>
        )}
        <button type="submit">{t('compareBill')}</button>
        <details open={isOpen}>
          <summary>{t('moreOfBill')}</summary>
          <div class="bill">{MORE.map(field)}</div>
        </details>
      </form>
      {unread ? <p role="alert">{t('amountUnread', { text: unread })}</p> : null}
    </section>
  )
}
