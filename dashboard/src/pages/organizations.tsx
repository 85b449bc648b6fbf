import type { OrganizationRecord } from '../../../src/contracts/identity/records.js'
import { isoTime } from '../csv.js'
import { formatTime } from '../format.js'
import { Card } from '../parts/card.js'
import { Pages, pagesOf } from '../parts/pages.js'
import { type Column, Table } from '../parts/table.js'
import { t } from '../texts.js'

const COLUMNS: readonly Column<OrganizationRecord>[] = [
  { title: t('organization'), cell: ({ name }) => name },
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
