import type { RegisterRow } from '../../../src/metrology/rules/pki/register-row.ts'
import { isoTime } from '../csv.ts'
import { useData } from '../live.ts'
import { Organization } from '../parts/organization.tsx'
import { Pages } from '../parts/pages.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { t } from '../texts.ts'
import { InstrumentLink } from './columns.tsx'
import { isImpossible, readRegister, readRows, type Selection } from './register.ts'
import { keyStatusOf, keyStatusText, StatusMark } from './status.tsx'

/** Rows per request of a download. They fit in one answer. */
const DOWNLOAD_ROWS = 2_000

const optionalTime = (ms: number | null): string | undefined => (ms === null ? undefined : isoTime(ms))

const COLUMNS: readonly Column<RegisterRow>[] = [
  { title: t('instrument'), cell: ({ instrument }) => <InstrumentLink id={instrument} /> },
  { title: t('type'), cell: ({ type }) => type },
  { title: t('operator'), cell: ({ operator }) => (operator === null ? '–' : <Organization id={operator} />) },
  {
    title: t('status'),
    heading: t('statusOverTime'),
    cell: (row) => (row.keyStatus === null ? '–' : keyStatusText(row.keyStatus, row)),
    csv: (row) => ({ [t('status')]: row.keyStatus && keyStatusOf(row.keyStatus, row) }),
  },
  { title: t('serial'), cell: ({ serial }) => serial ?? '–' },
  { title: t('instrumentPlace'), cell: ({ place }) => place ?? '–' },
  {
    title: t('legalStatus'),
    cell: (row) => <StatusMark of={row} />,
    csv: ({ status, untilMs, dueMs }) => ({
      [t('legalStatus')]: status,
      [t('verifiedUntil')]: optionalTime(untilMs),
      [t('deadlineTitle')]: optionalTime(dueMs),
    }),
  },
]

/** Returns the number of selected instruments, if the replica's counts give it. */
async function countOf(selection: Selection): Promise<number | undefined> {
  const { statuses, onlyDue } = selection
  if (statuses && onlyDue) return (await readRegister(selection))?.instruments.length
  const list = await readRegister({ ...selection, limit: 0 })
  if (list === undefined || onlyDue) return list?.due
  return (statuses?.map((it) => list.counts[it]) ?? Object.values(list.counts)).reduce((sum, count) => sum + count)
}

function noneIfImpossible(error: unknown): readonly RegisterRow[] {
  if (isImpossible(error)) return []
  throw error
}

/** The selected instruments, with their number and a download of all. */
export function InstrumentList({ selection, fileName }: { readonly selection: Selection; readonly fileName: string }) {
  const name = JSON.stringify(selection)
  const count = useData(() => countOf(selection), name).data
  return (
    <>
      <p role="status">{count ? t('matching', { count }) : '\u00a0'}</p>
      <Pages<RegisterRow>
        key={name}
        name={name}
        read={({ limit, after }) => readRows(selection, limit, after as string | undefined).catch(noneIfImpossible)}
        limitMax={DOWNLOAD_ROWS}
        cursorOf={({ instrument }) => instrument}
      >
        {(rows, all) => (
          <Table
            label={t('instruments')}
            fileName={fileName}
            rows={rows}
            isFiltered={name !== '{}'}
            keyOf={({ instrument }) => instrument}
            columns={COLUMNS}
            all={all}
          />
        )}
      </Pages>
    </>
  )
}
