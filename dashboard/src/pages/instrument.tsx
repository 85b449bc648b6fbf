import { useState } from 'preact/hooks'
import { type ApprovalStatus, readApproval } from '../../../src/apps/meters/browser.js'
import { entitlementOf, instrumentStateKey } from '../../../src/apps/records/index.js'
import {
  type HistoryEntry,
  type InstrumentRecord,
  NOW_KNOWN,
  standingOf,
} from '../../../src/metrology/rules/pki/key-status.js'
import { lastMove } from '../../../src/metrology/rules/pki/legal-life.js'
import { formatTime } from '../format.js'
import { useData } from '../live.js'
import { approvalFields, approvalText } from '../parts/approval.js'
import { Card } from '../parts/card.js'
import { Time } from '../parts/cells.js'
import { Fields } from '../parts/fields.js'
import { Loaded } from '../parts/loaded.js'
import { Organization } from '../parts/organization.js'
import { Readings } from '../parts/readings.js'
import { InstrumentLink, WithSerial } from '../parts/serial-search.js'
import { type Column, Table } from '../parts/table.js'
import { Timeline } from '../parts/timeline.js'
import { verifyingClient } from '../proofs.js'
import { t } from '../texts.js'

interface Proven {
  readonly height: number
  readonly record: InstrumentRecord | undefined
  readonly approval: ApprovalStatus | undefined
}

/** Reads the records of an instrument and of its type approval, and verifies their proofs in the browser. */
async function load(id: string): Promise<Proven> {
  const client = await verifyingClient()
  const { value, height } = await client.state(instrumentStateKey(id))
  const record = value as InstrumentRecord | undefined
  return { height, record, approval: await readApproval(client, record?.approval, { minHeight: height }) }
}

export function InstrumentPage({ id }: { readonly id: string }) {
  const instrument = useData(() => load(id), id)
  return (
    <Loaded of={instrument}>
      {({ height, record, approval }) =>
        record === undefined ? (
          <>
            <div class="headline bad" role="status">
              <h1>{t('unknownInstrument', { id, height })}</h1>
            </div>
            <Card title={t('withSerial')}>
              <WithSerial serial={id} />
            </Card>
          </>
        ) : (
          <Content record={record} height={height} approval={approval} />
        )
      }
    </Loaded>
  )
}

function Content({ record, height, approval }: Proven & { readonly record: InstrumentRecord }) {
  const nowMs = Date.now()
  const state = { key: instrumentStateKey(record.instrument), value: record, height }
  const { entitled, status, verifiedUntilMs, verificationExpired } = entitlementOf(state, { timeMs: nowMs })
  const move = lastMove(record)
  return (
    <>
      <div class={`headline ${entitled && !verificationExpired ? 'good' : 'bad'}`} role="status">
        <h1>{t(entitled ? 'mayMeasure' : 'mayNotMeasure', { id: record.instrument, status })}</h1>
        {verificationExpired ? <p>{t('verificationOver', { time: formatTime(verifiedUntilMs ?? 0) })}</p> : null}
        {approval?.status === 'withdrawn' && (
          <p>{`${t('approval')} ${approval.approval}: ${approvalText(approval)}`}</p>
        )}
        <p>{t('provenState', { height })}</p>
      </div>
      <Card title={t('instrument')}>
        <Fields
          of={[
            [t('type'), record.type],
            [t('manufacturer'), <Organization key="maker" id={record.organization} />],
            [t('operator'), <Organization key="operator" id={record.operator} />],
            ...(approval ? approvalFields(approval) : [[t('approval'), '–'] as const]),
            [t('serial'), record.serial ?? '–'],
            [t('seals'), record.seals.join(', ') || '–'],
            [t('verifiedUntil'), verifiedUntilMs === null ? '–' : <Time key="until" ms={verifiedUntilMs} />],
            ...(move === undefined
              ? []
              : ([
                  [
                    t('lastExchange'),
                    <>
                      <Time ms={move.sinceMs} />, {detailOf(move)}
                    </>,
                  ],
                ] as const)),
          ]}
        />
      </Card>
      <StatusOverTime record={record} nowMs={nowMs} />
      <Readings instrument={record.instrument} />
      <Keys record={record} />
      <History record={record} />
    </>
  )
}

function StatusOverTime({ record, nowMs }: { readonly record: InstrumentRecord; readonly nowMs: number }) {
  const [knownAt, setKnownAt] = useState(NOW_KNOWN)
  const heights = [...new Set(record.history.map(({ height }) => height))]
  return (
    <Card title={t('statusOverTime')} note={t('statusOverTimeNote')}>
      <p>
        <label>
          {t('knownAt')}{' '}
          <select value={knownAt} onChange={({ currentTarget }) => setKnownAt(Number(currentTarget.value))}>
            <option value={NOW_KNOWN}>{t('today')}</option>
            {heights.map((height) => (
              <option key={height} value={height}>
                {t('height')} {height}
              </option>
            ))}
          </select>
        </label>
      </p>
      <Timeline record={record} knownAtHeight={knownAt} nowMs={nowMs} />
    </Card>
  )
}

const Keys = ({ record }: { readonly record: InstrumentRecord }) => (
  <Card title={t('keys')}>
    <Table
      label={t('keys')}
      rows={record.keys}
      keyOf={({ number }) => number}
      columns={[
        { title: t('number'), cell: ({ number }) => number },
        { title: t('status'), cell: ({ number }) => standingOf(record, number) },
        { title: t('curve'), cell: ({ curve }) => curve },
        { title: t('usages'), cell: ({ usages }) => usages.join(', ') },
        {
          title: t('validUntil'),
          cell: ({ validUntilMs }) => (validUntilMs === null ? t('unlimited') : <Time ms={validUntilMs} />),
        },
      ]}
    />
  </Card>
)

/** Returns an event's details, other than its time. */
function detailOf(it: HistoryEntry) {
  const other = it.successor ?? it.predecessor
  if (other !== undefined) {
    return (
      <span>
        {t(it.event === 'exchanged' ? 'successor' : 'predecessor')} <InstrumentLink id={other} />
      </span>
    )
  }
  if (it.reserved) return t('reservedSuspension')
  if (it.event === 'lifted') return t('stillSuspended')
  if (it.untilMs !== undefined) return t('untilTime', { time: formatTime(it.untilMs) })
  if (it.to !== undefined) return `${it.from} → ${it.to}`
  if (it.serial !== undefined) return `${t('serial')} ${it.previousSerial ?? '–'} → ${it.serial}`
  return it.previousSinceMs === undefined ? '' : t('endorsedBefore', { time: formatTime(it.previousSinceMs) })
}

const HISTORY: readonly Column<HistoryEntry>[] = [
  { title: t('eventName'), cell: ({ event }) => event },
  { title: t('key'), cell: ({ key }) => key ?? t('all') },
  { title: t('by'), cell: ({ by }) => <Organization id={by} /> },
  { title: t('since'), cell: ({ sinceMs }) => <Time ms={sinceMs} /> },
  { title: t('height'), cell: ({ height }) => <a href={`#/block/${height}`}>{height}</a> },
  { title: t('reason'), cell: ({ reason }) => reason },
  { title: t('eventDetail'), cell: detailOf },
]

const History = ({ record }: { readonly record: InstrumentRecord }) => (
  <Card title={t('history')}>
    <Table
      label={t('history')}
      rows={record.history.toReversed()}
      keyOf={(entry) => record.history.indexOf(entry)}
      columns={HISTORY}
    />
  </Card>
)
