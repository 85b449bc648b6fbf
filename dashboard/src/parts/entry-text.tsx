import { t } from '../texts.ts'

/** Explains how to retrieve a logbook entry's text. The receipt has only its hash, because the text may name people. */
export const EntryText = ({ hash, transaction }: { readonly hash: string; readonly transaction: string }) => (
  <div class="entry-text">
    <p>{t('entryTextNote')}</p>
    <p>
      <code>etalon tx content {transaction} --key FILE</code>
    </p>
    <p class="note">
      {t('payloadHash')}: <code>{hash}</code>
    </p>
  </div>
)
