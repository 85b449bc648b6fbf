import { useEffect, useState } from 'preact/hooks'
import { lapsedRepair } from '../../../src/apps/meters/browser.ts'
import { entitlementOf, instrumentStateKey } from '../../../src/apps/records/index.ts'
import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import { type LegalStanding, legalStatusAt } from '../../../src/metrology/rules/pki/legal-status.ts'
import { formatLastDay, formatTime, isForeignMidnight } from '../format.ts'
import { useEvery } from '../live.ts'
import { approvalText } from '../parts/approval.tsx'
import { t } from '../texts.ts'
import { PROOF_AGE_MS_MAX, type Proven } from './proven.ts'
import { keyStatusText, sinceText, statusText } from './status.tsx'

const TICK_MS = 1_000

/** Returns the device's time. It is updated every second, and as soon as a sleeping tab is shown again. */
function useNow(): number {
  const [, setTick] = useState(0)
  const tick = (): void => setTick((count) => count + 1)
  useEvery(TICK_MS, tick)
  useEffect(() => {
    document.addEventListener('visibilitychange', tick)
    return () => document.removeEventListener('visibilitychange', tick)
  }, [])
  return Date.now()
}

interface Wording {
  readonly kind: 'good' | 'bad' | 'warning' | ''
  readonly headline: string
  readonly lines: readonly (string | false)[]
}

const unknown = (cause: string): Wording => ({ kind: '', headline: t('statusUnknown'), lines: [cause] })

function wordingOf(record: InstrumentRecord, standing: LegalStanding, timeMs: number): Wording {
  const { status, sinceMs, untilMs, dueMs } = standing
  const since = sinceMs === null ? '' : sinceText(record, sinceMs)
  const due = dueMs !== null && { day: formatLastDay(dueMs) }
  if (status === 'unknown') return unknown(t('noVerification'))
  if (status === 'verified') {
    const text = statusText(standing)
    const lines = [
      t('verifiedOn', { since }),
      untilMs === null
        ? t('periodWithoutEnd')
        : isForeignMidnight(untilMs) && t('periodEnds', { time: formatTime(untilMs) }),
    ]
    return { kind: 'good', headline: text.charAt(0).toUpperCase() + text.slice(1), lines }
  }
  if (status === 'repaired') {
    const lines = [t('repairedOn', { since }), untilMs !== null && t('verifyBy', { day: formatLastDay(untilMs) })]
    return { kind: 'warning', headline: t('repairedHeadline'), lines }
  }
  const repair = lapsedRepair(record, standing, timeMs)
  const lines = [
    status === 'rejected' && `${t('rejectedOn', { since })} ${due ? t('repairBy', due) : ''}`,
    status === 'seal-broken' && t('sealBrokenOn', { since }),
    status === 'expired' && t('verificationOver', { time: formatTime(untilMs ?? 0) }),
    repair !== undefined &&
      `${t('repairedOn', { since: sinceText(record, repair.sinceMs) })} ${t(repair.wasUsable ? 'notVerifiedInTime' : 'repairRenewsNothing')}`,
  ]
  return { kind: 'bad', headline: t('mustNotBeUsed', { reason: statusText(standing) }), lines }
}

/** Returns whether the default key may sign. An instrument without keys gets no such sentence. */
function signingText(record: InstrumentRecord, height: number, timeMs: number, standing: LegalStanding) {
  if (record.keys.length === 0) return false
  const { instrument: id } = record
  const { entitled, status } = entitlementOf({ key: instrumentStateKey(id), value: record, height, provenAtMs: timeMs })
  return t(entitled ? 'mayMeasure' : 'mayNotMeasure', { id, status: keyStatusText(status, standing) })
}

function judge(id: string, proven: Proven | undefined, doubt: string | undefined, nowMs: number): Wording {
  if (proven === undefined || doubt !== undefined) return unknown(doubt ?? '')
  const { record, approval, height } = proven
  if (Math.abs(nowMs - proven.timeMs) > PROOF_AGE_MS_MAX)
    return unknown(t(nowMs > proven.timeMs ? 'proofTooOld' : 'proofAhead', { time: formatTime(nowMs) }))
  if (record === undefined) return { kind: 'bad', headline: t('unknownInstrument', { id, height }), lines: [] }
  // A clock that is a little slow must not hide the block's own events.
  const timeMs = Math.max(nowMs, proven.timeMs)
  const standing = legalStatusAt(record, timeMs)
  const wording = wordingOf(record, standing, timeMs)
  const withdrawal =
    approval?.status === 'withdrawn' && `${t('approval')} ${approval.approval}: ${approvalText(approval)}`
  return { ...wording, lines: [...wording.lines, signingText(record, height, timeMs, standing), withdrawal] }
}

/** Names an instrument, so that a reader can compare it with the one that bears the sticker. */
const identityText = ({ instrument, type, serial, registration }: InstrumentRecord): string =>
  [type, instrument, serial && `${t('serial')} ${serial}`, registration?.pump && `${t('pump')} ${registration.pump}`]
    .filter(Boolean)
    .join(' · ')

/** Says whether an instrument may be used now, or that this is unknown. */
export function Answer(properties: {
  readonly id: string
  readonly proven: Proven | undefined
  /** Why the proof may be outdated, whatever its time. */
  readonly doubt: string | undefined
}) {
  const { id, proven, doubt } = properties
  const { kind, headline, lines } = judge(id, proven, doubt, useNow())
  return (
    <div class={`headline answer ${kind}`}>
      <p class="note">{proven?.record ? identityText(proven.record) : id}</p>
      <div role="status">
        <h1>{headline}</h1>
        {lines.map((line) => line && <p key={line}>{line}</p>)}
      </div>
      {proven && <p class="note">{t('provenAt', { height: proven.height, time: formatTime(proven.timeMs) })}</p>}
    </div>
  )
}
