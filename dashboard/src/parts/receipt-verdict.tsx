import { judgeReceipt } from '../../../src/apps/records/index.ts'
import { computationSentence, findingsText, measurementOf, remarksText } from '../attestation.ts'
import { nameWithId } from '../names.ts'
import { t } from '../texts.ts'
import { statusText } from './key-verdict.tsx'
import { originText } from './origin.tsx'
import type { CheckedReceipt } from './receipt.tsx'
import type { Sentence } from './verdict.tsx'

/** Returns the sentence that states whether a receipt and the reading in it are valid. */
export function receiptSentence(checked: CheckedReceipt): Sentence {
  const { receipt, origin, current, signer, soleSigner, soleLinkSigner } = checked
  const note = [
    t('verified'),
    originText(origin),
    ...(soleSigner === undefined ? [] : [t('soleSigner', { organization: nameWithId(soleSigner) })]),
    ...(soleLinkSigner === undefined
      ? []
      : [t('soleLinkSigner', { organization: nameWithId(soleLinkSigner.organization) })]),
  ].join(' ')
  if (receipt.status === 'refused') return { isGood: false, text: t('validRefusal'), note }
  const legal = (signer ?? current)?.legal
  if (legal?.verdict === 'not-entitled') {
    return { isGood: false, text: t('invalidReading', { status: statusText(legal) }), note }
  }
  const measurement = measurementOf(receipt)
  if (measurement !== undefined) {
    const notes = [
      note,
      computationSentence(measurement),
      remarksText(measurement),
      findingsText(signer ?? measurement),
    ]
    return { isGood: true, text: t('validReceipt'), note: notes.filter((it) => it !== '').join(' ') }
  }
  const has = (...names: readonly string[]) => receipt.events.some(({ name }) => names.includes(name))
  if (!has('pki/anchored')) {
    const isBatch = has('pki/batch-anchored', 'pki/records-anchored')
    return { isGood: true, text: t('validReceipt'), note: isBatch ? `${note} ${t('batchUnchecked')}` : note }
  }
  const { verdict, undecided } = current?.legal ?? judgeReceipt(receipt)
  if (undecided === 'dated-after-proof') return { text: t('laterReading'), note }
  if (verdict === 'undecided') return { text: t('undecidedReading'), note }
  const known = t(current === undefined ? 'knownByReceipt' : 'knownByState', {
    height: current?.knownAtHeight ?? receipt.height,
  })
  return { isGood: true, text: t('validReading'), note: `${note} ${known}` }
}
