import { approvalStatus } from '../../../src/apps/meters/browser.ts'
import type { ApprovalRecord } from '../../../src/contracts/pki/model.ts'
import { useAddress } from '../address.ts'
import { useData } from '../live.ts'
import { ApprovalLink, ApprovalMark } from '../parts/approval.tsx'
import { Card } from '../parts/card.tsx'
import { Choice, contains, TextFilter } from '../parts/filters.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { Organization } from '../parts/organization.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { allValues } from '../replica.ts'
import { t } from '../texts.ts'

export const APPROVALS = 'pki/approvals/'

const STATUSES = ['valid', 'expired', 'withdrawn'] as const
const FIRST_APPROVALS = 20

const COLUMNS: readonly Column<ApprovalRecord>[] = [
  { title: t('approval'), cell: ({ approval }) => <ApprovalLink id={approval} /> },
  { title: t('type'), cell: ({ type }) => type },
  { title: t('manufacturer'), cell: ({ manufacturer }) => <Organization id={manufacturer} /> },
  {
    title: t('status'),
    cell: (record) => (
      <span class="wraps">
        <ApprovalMark of={approvalStatus(record)} />
      </span>
    ),
  },
]

/** Sorts the most recent withdrawal first. */
export const byWithdrawal = (a: ApprovalRecord, b: ApprovalRecord): number =>
  (b.withdrawn?.height ?? 0) - (a.withdrawn?.height ?? 0)

export function Approvals() {
  const { status, text } = useAddress().filters
  const approvals = useData(() => Array.fromAsync(allValues<ApprovalRecord>(APPROVALS)), APPROVALS)
  const isWanted = (it: ApprovalRecord): boolean =>
    (status === undefined || status === approvalStatus(it).status) && contains(text, it.approval, it.type)
  return (
    <Card title={t('typeApprovals')}>
      <div class="query">
        <Choice name="status" label={t('status')} options={STATUSES.map((it) => [it, t(`approval-${it}`)])} />
        <TextFilter name="text" label={t('approvalOrType')} />
      </div>
      <Loaded of={approvals}>
        {(found) => (
          <Table
            label={t('typeApprovals')}
            rows={found.filter(isWanted).sort(byWithdrawal)}
            isFiltered={found.length > 0}
            first={FIRST_APPROVALS}
            keyOf={({ approval }) => approval}
            columns={COLUMNS}
          />
        )}
      </Loaded>
    </Card>
  )
}
