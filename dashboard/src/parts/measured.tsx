import type { SignedTime } from '../../../src/apps/records/index.ts'
import { type CsvFields, isoTime } from '../csv.ts'
import { formatLocalTime } from '../format.ts'
import { t } from '../texts.ts'
import { Time } from './cells.tsx'

const localIso = (localMs: number): string => isoTime(localMs).replace(/Z$/, '')

/** Shows the measurement time, with a caveat if the clock was not set or the time zone is not signed. */
export function Measured({ time }: { readonly time: SignedTime | null }) {
  if (time === null) return <span class="note">{t('noSignedTime')}</span>
  const { timeMs, isLocal, clock } = time
  const limit = clock === 'unknown' ? 'clockNotSet' : isLocal ? 'zoneNotSigned' : undefined
  return (
    <span>
      {isLocal ? <time dateTime={localIso(timeMs)}>{formatLocalTime(timeMs)}</time> : <Time ms={timeMs} />}
      {limit === undefined ? null : <small class="remark">{t(limit)}</small>}
    </span>
  )
}

/** Returns the CSV fields for a measurement time. Local time has its own column, so that nobody mistakes it for UTC. */
export const measuredFields = (time: SignedTime | null): CsvFields => ({
  [t('signedTime')]: time === null || time.isLocal ? '' : isoTime(time.timeMs),
  [t('signedLocalTime')]: time?.isLocal === true ? localIso(time.timeMs) : '',
  [t('meterClock')]: time?.clock,
})
