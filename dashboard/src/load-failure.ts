import { EtalonError } from '../../src/base/errors.ts'
import { errorMessage } from '../../src/base/thrown.ts'
import type { Sentence } from './parts/verdict.tsx'
import { t } from './texts.ts'

/**
 * Explains why a page could not load something with its proof. Only an answer that fails its proof is shown as bad,
 * because anything else says nothing about the ledger.
 */
export function loadFailure(error: unknown): Sentence {
  const code = error instanceof EtalonError ? error.code : undefined
  if (code === 'client/unproven' || code?.startsWith('proof/')) return { isGood: false, text: t('answerNotProven') }
  if (code === 'transaction/unknown') return { text: t('transactionUnknown') }
  if (code === 'block/pruned') return { text: t('transactionPruned') }
  // `fetch` fails with a TypeError.
  if (code === 'client/unreachable' || error instanceof TypeError) return { text: t('notCheckedUnreachable') }
  return { text: t('notCheckedRefused'), note: errorMessage(error) }
}
