import type { OperatedReplica } from '../../../src/protocol/types/index.ts'
import type { LeaderChange } from '../../../src/replica/common/status-types.ts'
import { type TextKey, t } from '../texts.ts'
import { Card } from './card.tsx'
import { Time } from './cells.tsx'
import { Organization } from './organization.tsx'
import { Table } from './table.tsx'

const CAUSES: Readonly<Record<string, TextKey>> = {
  turn: 'causeTurn',
  finish: 'causeFinish',
  duty: 'causeDuty',
  pace: 'causePace',
  'hand-over': 'causeHandOver',
  evidence: 'causeEvidence',
  refused: 'causeRefused',
  sync: 'causeSync',
  barred: 'causeBarred',
  resign: 'causeResign',
}

/** The latest leader changes, and why this replica requested them. */
export function LeaderChanges(properties: {
  readonly changes: readonly LeaderChange[]
  readonly members: readonly OperatedReplica[]
}) {
  const { changes, members } = properties
  if (changes.length === 0) return null
  const organizationOf = (id: number): string => members.find(({ replica }) => replica === id)?.organization ?? `${id}`
  return (
    <Card title={t('leaderChanges')} note={t('leaderChangesNote')}>
      <Table
        label={t('leaderChanges')}
        rows={changes}
        keyOf={({ regency }) => regency}
        columns={[
          { title: t('time'), cell: ({ timeMs }) => <Time ms={timeMs} /> },
          { title: t('regency'), cell: ({ regency }) => regency },
          { title: t('newLeader'), cell: ({ leader }) => <Organization id={organizationOf(leader)} /> },
          { title: t('reason'), cell: ({ cause = '' }) => t(CAUSES[cause] ?? 'causeOthers') },
        ]}
      />
    </Card>
  )
}
