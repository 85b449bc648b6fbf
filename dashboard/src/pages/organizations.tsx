import type { OrganizationRecord } from '../../../src/contracts/identity/model.ts'
import { isoTime } from '../csv.ts'
import { formatTime } from '../format.ts'
import { Card } from '../parts/card.tsx'
import { Pages, pagesOf } from '../parts/pages.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { t } from '../texts.ts'

const COLUMNS: readonly Column<OrganizationRecord>[] = [
  { title: t('organization'), cell: ({ id, name }) => <a href={`#/organizations/${id}`}>{name}</a> },
  { title: t('id'), cell: ({ id }) => id },
  { title: t('roles'), cell: ({ roles }) => roles.join(', ') || '–' },
  { title: t('admins'), cell: ({ admins }) => admins },
  {
    title: t('state'),
    cell: ({ ended }) => (ended === undefined ? t('admitted') : t('expelled', { time: formatTime(ended.timeMs) })),
    csv: ({ ended }) => ({
      [t('state')]: ended === undefined ? t('admitted') : t('expelled').trim(),
      [t('since')]: ended && isoTime(ended.timeMs),
    }),
  },
]

export const OrganizationsPage = () => (
  <Card title={t('organizations')}>
    <Pages<OrganizationRecord> read={pagesOf('identity', 'organizations')} cursorOf={({ id }) => id}>
      {(rows, all) => (
        <Table label={t('organizations')} rows={rows} keyOf={({ id }) => id} columns={COLUMNS} all={all} />
      )}
    </Pages>
  </Card>
)
