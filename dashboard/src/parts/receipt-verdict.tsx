import { t } from '../texts.js'
import { statusText } from './key-verdict.js'
import type { CheckedReceipt } from './receipt.js'
import { Verdict } from './verdict.js'

/** Says whether a receipt and the reading in it are valid. */
export function ReceiptVerdict({ receipt, signers, current }: CheckedReceipt) {
  const checked = t('verified', { count: signers.length })
  if (receipt.status === 'refused') return <Verdict isGood={false} text={t('validRefusal')} note={checked} />
  const isReading = receipt.events.some(({ name }) => name === 'pki/anchored')
  const legal = current?.legal
  if (legal?.verdict === 'not-entitled') {
    return <Verdict isGood={false} text={t('invalidReading', { status: statusText(legal) })} note={checked} />
  }
  if (!isReading) return <Verdict isGood text={t('validReceipt')} note={checked} />
  const { verdict } = legal ?? (receipt.result as { readonly legal: { readonly verdict: string } }).legal
  if (verdict === 'undecided') return <Verdict text={t('undecidedReading')} note={checked} />
  const known = t(current === undefined ? 'knownByReceipt' : 'knownByState', {
    height: current?.knownAtHeight ?? receipt.height,
  })
  return <Verdict isGood text={t('validReading')} note={`${checked} ${known}`} />
}
