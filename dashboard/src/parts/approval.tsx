import type { ApprovalStatus, CheckedApproval } from '../../../src/apps/meters/browser.ts'
import { formatTime } from '../format.ts'
import { nameOf } from '../names.ts'
import { t } from '../texts.ts'
import { Mark } from './mark.tsx'

/** Displays the status of a type approval. It is only a notice, because installed instruments stay valid. */

export const ApprovalLink = ({ id }: { readonly id: string }) => (
  <a href={`#/approval/${encodeURIComponent(id)}`}>{id}</a>
)

export function approvalText({ status, withdrawn, validUntilMs, grantedBy, grantedMs }: CheckedApproval): string {
  if (withdrawn !== null)
    return t('approvalWithdrawn', { ...withdrawn, by: nameOf(withdrawn.by), time: formatTime(withdrawn.timeMs) })
  if (validUntilMs === null) return t('approvalValid', { by: nameOf(grantedBy), time: formatTime(grantedMs) })
  return t(status === 'expired' ? 'approvalExpired' : 'approvalValidUntil', { time: formatTime(validUntilMs) })
}

export const ApprovalMark = ({ of }: { readonly of: ApprovalStatus }) => (
  <Mark isGood={of.status === 'valid' || undefined} isWarning={of.status === 'withdrawn'}>
    {of.status === 'not-checked' ? t('approvalUnchecked') : approvalText(of)}
  </Mark>
)

/** Returns the field for an instrument's approval. One that was checked online links to its page. */
export function approvalFields(status: ApprovalStatus | undefined) {
  if (status === undefined) return []
  const value = (
    <>
      <div>{status.status === 'not-checked' ? status.approval : <ApprovalLink id={status.approval} />}</div>
      <ApprovalMark of={status} />
    </>
  )
  return [[t('approval'), value] as const]
}
