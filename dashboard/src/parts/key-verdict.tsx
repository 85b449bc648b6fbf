import { keyReason } from '../../../src/apps/records/index.ts'
import type { BatchLegalVerdict } from '../../../src/metrology/rules/pki/batch-verdict.ts'
import type { LegalVerdict } from '../../../src/metrology/rules/pki/record-verdict.ts'
import { formatTime } from '../format.ts'
import { statusWord } from '../instrument/status.tsx'
import { t } from '../texts.ts'
import { Mark } from './mark.tsx'

/** Returns the status of a key that was not entitled, and since when it is revoked. */
export const statusText = ({ status, invalidSinceMs }: Pick<LegalVerdict, 'status' | 'invalidSinceMs'>): string =>
  status === 'revoked' && invalidSinceMs !== null
    ? t('revokedSince', { time: formatTime(invalidSinceMs) })
    : statusWord(status)

export const reasonText = (legal: BatchLegalVerdict): string => t(`reason-${keyReason(legal)}`)

export function verdictText({ verdict, status }: BatchLegalVerdict): string {
  return verdict === 'not-entitled' ? t('notEntitled', { status: statusWord(String(status)) }) : t(verdict)
}

/** Whether a key was entitled to sign a record, and if not, why. A batch has no common verdict. */
export function KeyVerdict({ legal, reason }: { readonly legal: BatchLegalVerdict | null; readonly reason?: string }) {
  if (legal === null) return <>–</>
  const isGood = legal.verdict === 'undecided' ? undefined : legal.verdict === 'entitled'
  return (
    <span>
      <Mark isGood={isGood}>{verdictText(legal)}</Mark>
      {isGood ? null : <small class="remark">{reason ?? reasonText(legal)}</small>}
    </span>
  )
}
