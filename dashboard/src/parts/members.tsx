import { jobOf, type MemberRecord } from '../../../src/contracts/identity/model.ts'
import { formatTime } from '../format.ts'
import { nameOf } from '../names.ts'
import { query } from '../replica.ts'
import { MEMBERS } from '../texts/members.ts'
import { t, translator } from '../texts.ts'
import { Card } from './card.tsx'
import { Pages } from './pages.tsx'
import { type Column, Table } from './table.tsx'

const text = translator(MEMBERS)

const JOB_TEXTS = { reader: 'readOnly', gateway: 'gatewayCalls', inspector: 'inspectorCalls' } as const

function rightsOf({ kind, allow, retired }: MemberRecord): string {
  if (retired !== null) return text('memberRetired', { time: formatTime(retired.timeMs) })
  if (allow === undefined) return text(kind === 'admin' ? 'everyCall' : 'everyOrdinaryCall')
  const job = jobOf(allow)
  return job === undefined ? allow.join(', ') : text(JOB_TEXTS[job])
}

const COLUMNS: readonly Column<MemberRecord>[] = [
  { title: t('id'), cell: ({ name }) => name },
  { title: text('memberKind'), cell: ({ kind }) => kind },
  { title: text('memberRights'), cell: rightsOf },
]

/** An organization's members, and what each may call. */
export function Members({ organization }: { readonly organization: string }) {
  const title = `${t('members')}: ${nameOf(organization)}`
  const read = async (page: object): Promise<readonly MemberRecord[]> =>
    (await query<readonly MemberRecord[]>('identity', 'members', { organization, ...page })).value
  return (
    <Card title={title} note={text('rightsNote')}>
      <Pages<MemberRecord> name="members" read={read} cursorOf={({ name }) => name}>
        {(rows, all) => <Table label={title} rows={rows} keyOf={({ name }) => name} columns={COLUMNS} all={all} />}
      </Pages>
    </Card>
  )
}
