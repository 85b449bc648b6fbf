import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import { Code } from '../parts/codes.tsx'
import { BASE } from '../session.ts'
import { t } from '../texts.ts'
import { instrumentAddress } from './columns.tsx'

/** A sticker that leads to an instrument's page. It shows nothing that can change, such as the status or the place. */
export function Sticker(properties: { readonly record: InstrumentRecord; readonly isMembersOnly: boolean }) {
  const { instrument, type, serial, registration } = properties.record
  const address = `${BASE}/${instrumentAddress(instrument)}`
  return (
    <>
      <div class="sticker">
        <Code text={address} name={address} caption={t('scanForStatus')} />
        <p>
          <strong>{instrument}</strong>
          <br />
          {type}
          <br />
          {serial && `${t('serial')} ${serial}`}
        </p>
      </div>
      <div class="unprinted">
        <p>
          {t('stickerAddress')} <code>{address}</code>
        </p>
        {properties.isMembersOnly && (
          <p class="problem">{t(registration?.public ? 'stickerIfServed' : 'stickerPrivate')}</p>
        )}
        <button type="button" onClick={() => print()}>
          {t('print')}
        </button>{' '}
        <a href={instrumentAddress(instrument)}>{t('backToInstrument')}</a>
      </div>
    </>
  )
}
