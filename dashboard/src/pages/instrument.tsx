import type { ComponentChildren } from 'preact'
import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import { lastMove } from '../../../src/metrology/rules/pki/legal-life.ts'
import { filtered, useAddress } from '../address.ts'
import { Answer } from '../instrument/answer.tsx'
import { exchangeOf, History, OpenCases } from '../instrument/history.tsx'
import { Keys, StatusOverTime } from '../instrument/keys.tsx'
import { type Proven, useProven } from '../instrument/proven.ts'
import { Sticker } from '../instrument/sticker.tsx'
import { type Live, needsSignIn } from '../live.ts'
import { nameOf } from '../names.ts'
import { ApprovalLink, approvalFields } from '../parts/approval.tsx'
import { Card } from '../parts/card.tsx'
import { Time } from '../parts/cells.tsx'
import { Fields } from '../parts/fields.tsx'
import { Organization } from '../parts/organization.tsx'
import { Readings } from '../parts/readings.tsx'
import { WithSerial } from '../parts/serial-search.tsx'
import { t } from '../texts.ts'
import { SignInPage } from './sign-in.tsx'

/** An instrument's page, to which its sticker leads. A public one needs no sign-in. */
export function InstrumentPage({ id, live }: { readonly id: string; readonly live: Live }) {
  const followed = useProven(id)
  const { view } = useAddress().filters
  if (followed === undefined) return <p class="note">{t('loading')}</p>
  const { proven, failure } = followed
  if (failure === 'closed') {
    return (
      <>
        <Answer id={id} proven={undefined} doubt={t('notPublic', { id })} />
        <SignInPage />
      </>
    )
  }
  const { status, isReachable } = live
  if (view === 'sticker' && proven?.record)
    return <Sticker record={proven.record} isMembersOnly={status?.reads === 'members'} />
  const doubts = [
    !isReachable && t('unreachable'),
    status?.stale !== undefined && t('behind'),
    failure !== undefined && t('noCurrentProof'),
  ]
  return (
    <>
      <Answer id={id} proven={proven} doubt={doubts.find((it) => it !== false)} />
      {proven?.record && <Details {...proven} record={proven.record} />}
      {proven && !proven.record && (
        <Card title={t('withSerial')}>
          <WithSerial serial={id} />
        </Card>
      )}
      {status && !needsSignIn(status) && (
        <p class="note">{t('restUnproven', { organization: nameOf(status.organization) })}</p>
      )}
    </>
  )
}

function Details({ record, approval, timeMs }: Proven & { readonly record: InstrumentRecord }) {
  const nowMs = Math.max(Date.now(), timeMs)
  return (
    <>
      <Card title={t('instrument')}>
        <Fields of={fieldsOf(record, approval).filter(([, value]) => value)} />
        <p class="unprinted">
          <a class="button" href={filtered({ view: 'sticker' })}>
            {t('printSticker')}
          </a>
        </p>
      </Card>
      <OpenCases record={record} />
      <History record={record} />
      {record.keys.length > 0 && (
        <>
          <StatusOverTime record={record} nowMs={nowMs} />
          <Readings instrument={record.instrument} />
          <Keys record={record} nowMs={nowMs} />
        </>
      )}
    </>
  )
}

function fieldsOf(record: InstrumentRecord, approval: Proven['approval']): (readonly [string, ComponentChildren])[] {
  const { registration } = record
  const member = (id: string | undefined) => id && <Organization id={id} />
  const move = lastMove(record)
  return [
    [t('type'), record.type],
    [t('manufacturer'), registration?.make ?? member(record.organization)],
    [t('serial'), record.serial],
    ...(approval
      ? approvalFields(approval)
      : [[t('approval'), registration?.approval && <ApprovalLink id={registration.approval} />] as const]),
    [t('registrar'), member(registration?.registrar)],
    [t('instrumentPlace'), registration?.place],
    [t('pump'), registration?.pump],
    [t('holder'), registration?.holder],
    [t('operator'), member(record.operator)],
    [t('seals'), record.seals.join(', ')],
    [
      t('lastExchange'),
      move && (
        <>
          <Time ms={move.sinceMs} />, {exchangeOf(move)}
        </>
      ),
    ],
  ]
}
