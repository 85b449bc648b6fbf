import { type ListedArchive, listArchives, runsPki22 } from '../../../src/apps/records/index.ts'
import type { NodeStatus } from '../../../src/node/api/responses.ts'
import { formatTime } from '../format.ts'
import { useCurrent } from '../live.ts'
import { nameOf } from '../names.ts'
import { query } from '../replica.ts'
import { t } from '../texts.ts'
import { Card } from './card.tsx'
import { Count, Time } from './cells.tsx'
import { Mark } from './mark.tsx'
import { Organization } from './organization.tsx'
import { type Column, Table } from './table.tsx'

/**
 * Returns all organizations' archives. The list is empty while loading, or if the network does not support archives.
 */
export function useArchives(status: NodeStatus | undefined): readonly ListedArchive[] {
  const isOffered = runsPki22(status?.contractVersions)
  const load = () => listArchives(async (name, args) => (await query('pki', name, args)).value, Date.now())
  return useCurrent(async () => (isOffered ? await load() : []), isOffered).data ?? []
}

type Archives = { readonly of: readonly ListedArchive[] }

export function StoppedArchives({ of }: Archives) {
  const stopped = of.filter((it) => it.stopped)
  if (stopped.length === 0) return null
  return (
    <div class="headline bad" role="alert">
      {stopped.map(({ organization, archive, opened, last }) => (
        <p key={organization}>
          {t('archiveStopped', {
            organization: nameOf(organization),
            archive,
            time: formatTime((last ?? opened).timeMs),
          })}
        </p>
      ))}
    </div>
  )
}

const COLUMNS: readonly Column<ListedArchive>[] = [
  {
    title: t('organization'),
    cell: ({ organization }) => (
      <strong>
        <Organization id={organization} />
      </strong>
    ),
  },
  { title: t('number'), cell: ({ archive }) => archive },
  {
    title: t('state'),
    cell: ({ ended, stopped }) => (
      <Mark isGood={ended === null ? !stopped : undefined}>
        {t(ended === null ? (stopped ? 'archiveNotClosing' : 'archiveCurrent') : 'archiveEnded')}
      </Mark>
    ),
  },
  { title: t('archiveOpened'), cell: ({ opened }) => <Time ms={opened.timeMs} /> },
  { title: t('closings'), cell: ({ last }) => <Count of={last?.closing ?? 0} /> },
  { title: t('lastClosing'), cell: ({ last }) => (last === null ? '–' : <Time ms={last.timeMs} />) },
]

export const ArchiveTable = ({ of }: Archives) =>
  of.length === 0 ? null : (
    <Card title={t('archives')} note={t('archivesNote')}>
      <Table label={t('archives')} rows={of} keyOf={(it) => `${it.organization} ${it.archive}`} columns={COLUMNS} />
    </Card>
  )
