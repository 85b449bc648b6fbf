import {
  type ApprovedInstrument,
  approvalStateKey,
  approvalStatus,
  instrumentsOfApproval,
} from '../../../src/apps/meters/browser.ts'
import type { ApprovalRecord } from '../../../src/contracts/pki/model.ts'
import { isoTime } from '../csv.ts'
import { formatLastDay, formatNumber } from '../format.ts'
import { InstrumentLink } from '../instrument/columns.tsx'
import { InstrumentList } from '../instrument/list.tsx'
import { byInstrument, readRegister } from '../instrument/register.ts'
import { keyStatusOf, statusWord } from '../instrument/status.tsx'
import { RECOUNT_MS, useCurrent } from '../live.ts'
import { approvalText } from '../parts/approval.tsx'
import { Card } from '../parts/card.tsx'
import { Time } from '../parts/cells.tsx'
import { Fields } from '../parts/fields.tsx'
import { Figure } from '../parts/figures.tsx'
import { Moment } from '../parts/links.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { Organization } from '../parts/organization.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { Verdict } from '../parts/verdict.tsx'
import { verifyingClient } from '../proofs.ts'
import { t } from '../texts.ts'

const FIRST_INSTRUMENTS = 20

/** The CSV file has the same headers in every language, so that `etalon meter suspend --list` can read it. */
const COLUMNS: readonly Column<ApprovedInstrument>[] = [
  { title: 'instrument', heading: t('instrument'), cell: ({ instrument }) => <InstrumentLink id={instrument} /> },
  { title: 'serial', heading: t('serial'), cell: ({ serial }) => serial ?? '–' },
  {
    title: 'operator',
    heading: t('operator'),
    cell: ({ operator }) => (operator === '' ? '–' : <Organization id={operator} />),
  },
  {
    title: 'status',
    heading: t('status'),
    cell: ({ status }) => statusWord(status),
    csv: ({ status }) => ({ status }),
  },
  {
    title: 'verified-until',
    heading: t('verifiedUntil'),
    cell: ({ verifiedUntilMs: ms }) => (ms === null ? '–' : <time dateTime={isoTime(ms)}>{formatLastDay(ms)}</time>),
  },
]

/** Reads the record of an approval, and verifies its proof in the browser. */
async function load(id: string) {
  const { value, height } = await (await verifyingClient()).state(approvalStateKey(id))
  return { height, record: value as ApprovalRecord | undefined }
}

/** A type approval with all its instruments, which a recall would affect. */
export function ApprovalPage({ id }: { readonly id: string }) {
  const approval = useCurrent(() => load(id), id)
  return (
    <Loaded of={approval}>
      {({ height, record }) =>
        record === undefined ? (
          <>
            <Verdict isGood={false} text={t('unknownApproval', { id, height })} />
            <Card title={t('citingApproval')}>
              <InstrumentList selection={{ approval: id }} fileName={`${t('instruments')} ${id}`} />
            </Card>
          </>
        ) : (
          <Content record={record} height={height} />
        )
      }
    </Loaded>
  )
}

interface Proven {
  readonly record: ApprovalRecord
  readonly height: number
}

function Content({ record, height }: Proven) {
  const status = approvalStatus(record)
  const isValid = status.status === 'valid'
  return (
    <>
      <Verdict
        {...(status.status !== 'expired' && { isGood: isValid })}
        text={`${t('approval')} ${record.approval}: ${approvalText(status)}`}
        note={`${isValid ? '' : t('installedStayValid')} ${t('provenState', { height })}`}
      />
      <Card title={t('approval')}>
        <Fields
          of={[
            [t('type'), record.type],
            [t('manufacturer'), <Organization key="maker" id={record.manufacturer} />],
            [t('grantedBy'), <Organization key="body" id={record.organization} />],
            [t('since'), <Moment key="granted" at={record.granted} />],
            [t('validUntil'), record.validUntilMs === null ? t('unlimited') : <Time ms={record.validUntilMs} />],
            [t('certificateHash'), <code key="hash">{record.documentHash}</code>],
          ]}
        />
      </Card>
      <Instruments record={record} height={height} />
    </>
  )
}

/** Reads the instruments of an approval. Only the register tells a rejection from a broken seal. */
async function loadInstruments({ record, height }: Proven) {
  const [found, register] = await Promise.all([
    instrumentsOfApproval(await verifyingClient(), record, height),
    readRegister({ approval: record.approval, onlyDue: true, dueByMs: 0 }),
  ])
  const standings = byInstrument(register?.instruments)
  const instruments = found.instruments.map((row) => ({
    ...row,
    status: keyStatusOf(row.status, standings.get(row.instrument)),
  }))
  return { ...found, instruments }
}

function Instruments({ record, height }: Proven) {
  const found = useCurrent(() => loadInstruments({ record, height }), record.approval, RECOUNT_MS)
  return (
    <Loaded of={found}>
      {({ instruments, withoutApproval }) => (
        <>
          <dl class="figures">
            <Figure term={t('instruments')} value={formatNumber(instruments.length)} />
            {[...Map.groupBy(instruments, ({ status }) => status)].map(([status, own]) => (
              <Figure key={status} term={statusWord(status)} value={formatNumber(own.length)} />
            ))}
            <Figure term={t('withoutApproval')} value={formatNumber(withoutApproval)} note={t('withoutApprovalNote')} />
          </dl>
          <Card title={t('instruments')} note={t('recallNote')}>
            <Table
              label={t('instruments')}
              fileName={`${t('instruments')} ${record.approval}`}
              rows={instruments}
              first={FIRST_INSTRUMENTS}
              keyOf={({ instrument }) => instrument}
              columns={COLUMNS}
            />
          </Card>
        </>
      )}
    </Loaded>
  )
}
