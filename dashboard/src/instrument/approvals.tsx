import { approvalStatus } from '../../../src/apps/meters/browser.js'
import type { ApprovalRecord } from '../../../src/contracts/pki/records.js'
import { useAddress } from '../address.js'
import { useData } from '../live.js'
import { ApprovalLink, ApprovalMark } from '../parts/approval.js'
import { Card } from '../parts/card.js'
import { Choice, contains, TextFilter } from '../parts/filters.js'
import { Loaded } from '../parts/loaded.js'
import { Organization } from '../parts/organization.js'
import { type Column, Table } from '../parts/table.js'
import { allValues } from '../replica.js'
import { t } from '../texts.js'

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
