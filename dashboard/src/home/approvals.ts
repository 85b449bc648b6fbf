import { approvalStatus } from '../../../src/apps/meters/browser.ts'
import type { ApprovalRecord } from '../../../src/contracts/pki/model.ts'
import { APPROVALS, byWithdrawal } from '../instrument/approvals.tsx'
import { approvalText } from '../parts/approval.tsx'
import { entries } from '../replica.ts'
import { t } from '../texts.ts'
import type { Found } from './topic.tsx'

/** Finds the type approvals that were withdrawn. */

const APPROVALS_MAX = 500

export async function withdrawnTypes(): Promise<Found> {
  const approvals = (await entries<ApprovalRecord>(APPROVALS, APPROVALS_MAX)).map(({ value }) => value)
  const items = approvals
    .filter(({ withdrawn }) => withdrawn !== null)
    .sort(byWithdrawal)
    .map((it) => ({
      href: `#/approval/${encodeURIComponent(it.approval)}`,
      label: `${it.approval}, ${it.type}`,
      detail: approvalText(approvalStatus(it)),
    }))
  const isPartial = approvals.length === APPROVALS_MAX
  return { items, isPartial, note: isPartial ? t('searchedFirst', { count: APPROVALS_MAX }) : undefined }
}
