import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import type { LegalStanding, LegalStatus } from '../../../src/metrology/rules/pki/legal-status.ts'
import { formatDayFrom, formatLastDay, formatTime } from '../format.ts'
import { Mark } from '../parts/mark.tsx'
import { TEXTS, type TextKey, t } from '../texts.ts'

/** Words an instrument's legal status, for its own page and for lists. */

/** Returns whether an instrument may be used, or `undefined` if that is unknown. */
const mayBeUsed = (status: LegalStatus): boolean | undefined =>
  status === 'unknown' ? undefined : status === 'verified' || status === 'repaired'

/** For example "verified until Dec 31, 2027", or "rejected". */
export const statusText = ({ status, untilMs }: Pick<LegalStanding, 'status' | 'untilMs'>): string =>
  status === 'verified' && untilMs !== null
    ? t('verifiedUntilDay', { day: formatLastDay(untilMs) })
    : t(`legal-${status}`)

export const StatusMark = ({ of }: { readonly of: LegalStanding }) => (
  <Mark isGood={of.status === 'repaired' ? undefined : mayBeUsed(of.status)} isWarning={of.status === 'repaired'}>
    {statusText(of)}
  </Mark>
)

/** A rejection bars an instrument's keys as a broken seal does, so their status alone would name the wrong cause. */
export const keyStatusOf = (status: string, standing: LegalStanding | undefined): string =>
  status === 'seal-broken' && standing?.condition === 'rejected' ? 'rejected' : status

/** Translates a key's status or a legal status. One that a later contract version adds is returned as is. */
export function statusWord(status: string): string {
  const key = [`key-${status}`, `legal-${status}`].find((it) => Object.hasOwn(TEXTS, it))
  return key === undefined ? status : t(key as TextKey)
}

export const keyStatusText = (status: string, standing: LegalStanding | undefined): string =>
  statusWord(keyStatusOf(status, standing))

/** Formats when an event took effect, as a day if the record knows only that. */
export const sinceText = ({ history }: InstrumentRecord, sinceMs: number): string =>
  history.some((it) => it.sinceMs === sinceMs && it.latestMs !== undefined)
    ? formatDayFrom(sinceMs)
    : formatTime(sinceMs)
