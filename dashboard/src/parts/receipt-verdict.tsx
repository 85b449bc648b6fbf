import { computationSentence, measurementOf, remarksText } from '../attestation.js'
import { t } from '../texts.js'
import { statusText } from './key-verdict.js'
import { originText } from './origin.js'
import type { CheckedReceipt } from './receipt.js'
import type { Sentence } from './verdict.js'

/** Says whether a receipt and the reading in it are valid. */
export function receiptSentence({ receipt, origin, current, soleSigner, soleLinkSigner }: CheckedReceipt): Sentence {
  const note = [
    t('verified'),
    originText(origin),
    ...(soleSigner === undefined ? [] : [t('soleSigner', { organization: soleSigner })]),
    ...(soleLinkSigner === undefined ? [] : [t('soleLinkSigner', soleLinkSigner)]),
  ].join(' ')
  if (receipt.status === 'refused') return { isGood: false, text: t('validRefusal'), note }
  const measurement = measurementOf(receipt)
  if (measurement !== undefined)
    return {
      isGood: true,
      text: t('validReceipt'),
      note: `${note} ${computationSentence(measurement)} ${remarksText(measurement)}`.trim(),
    }
  const has = (...names: readonly string[]) => receipt.events.some(({ name }) => names.includes(name))
  const legal = current?.legal
  if (legal?.verdict === 'not-entitled') {
    return { isGood: false, text: t('invalidReading', { status: statusText(legal) }), note }
  }
  if (!has('pki/anchored')) {
    const isBatch = has('pki/batch-anchored', 'pki/records-anchored')
    return { isGood: true, text: t('validReceipt'), note: isBatch ? `${note} ${t('batchUnchecked')}` : note }
  }
  const { verdict } = legal ?? (receipt.result as { readonly legal: { readonly verdict: string } }).legal
  if (verdict === 'undecided') return { text: t('undecidedReading'), note }
  const known = t(current === undefined ? 'knownByReceipt' : 'knownByState', {
    height: current?.knownAtHeight ?? receipt.height,
  })
  return { isGood: true, text: t('validReading'), note: `${note} ${known}` }
}
