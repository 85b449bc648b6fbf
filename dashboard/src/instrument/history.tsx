import type { ComponentChildren } from 'preact'
import { caseNameOf, casesOf, type SuspensionCase } from '../../../src/metrology/rules/pki/cases.ts'
import { asStated } from '../../../src/metrology/rules/pki/condition.ts'
import type { HistoryEntry, InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import { isoTime } from '../csv.ts'
import { formatDayFrom, formatLastDay, formatPpm, formatTime } from '../format.ts'
import { loadBlocks, useData } from '../live.ts'
import { nameOf } from '../names.ts'
import { Card } from '../parts/card.tsx'
import { Time } from '../parts/cells.tsx'
import { Organization } from '../parts/organization.tsx'
import { type Column, PlainTable, Table } from '../parts/table.tsx'
import { t } from '../texts.ts'
import { InstrumentLink } from './columns.tsx'

/** An instrument's open cases and its history. */

const keyColumns = <T extends { readonly key: number | null }>({ keys }: InstrumentRecord): readonly Column<T>[] =>
  keys.length === 0 ? [] : [{ title: t('key'), cell: ({ key }) => key ?? t('all') }]

export function OpenCases({ record }: { readonly record: InstrumentRecord }) {
  const cases = casesOf(record)
  if (cases.length === 0) return null
  const columns: readonly Column<SuspensionCase>[] = [
    {
      title: t('case'),
      cell: ({ name, reserved }) => `${name || '–'}${reserved ? ` (${t('reservedSuspension')})` : ''}`,
    },
    ...keyColumns<SuspensionCase>(record),
    { title: t('by'), cell: ({ by }) => <Organization id={by} /> },
    { title: t('since'), cell: ({ sinceMs }) => <Time ms={sinceMs} /> },
    { title: t('reason'), cell: ({ entries }) => [...new Set(entries.map(({ reason }) => reason))].join('; ') },
  ]
  return (
    <Card title={t('openCases')}>
      <PlainTable rows={cases} keyOf={({ key, by, name }) => `${key} ${by} ${name}`} columns={columns} />
    </Card>
  )
}

/** Returns the other instrument of an exchange. */
export function exchangeOf({ event, successor, predecessor }: HistoryEntry) {
  const other = successor ?? predecessor
  if (other === undefined) return undefined
  return (
    <span>
      {t(event === 'exchanged' ? 'successor' : 'predecessor')} <InstrumentLink id={other} />
    </span>
  )
}

const labelled = (label: string, value: string | null | undefined) => value && `${label} ${value}`

interface SealEvent {
  readonly instrument: string
  readonly seals: readonly string[]
  readonly replaced?: readonly string[]
  readonly derived?: boolean
}

const sealsText = (seals: readonly string[] = [], replaced: readonly string[] = []): string =>
  seals.length === 0
    ? ''
    : `${t('seals')} ${replaced.length === 0 ? '' : `${replaced.join(', ')} → `}${seals.join(', ')}`

/** Returns an event's details, other than its time. */
function detailsOf(it: HistoryEntry, history: readonly HistoryEntry[]): string {
  const closed = new Set(it.closes?.flatMap((position) => history[position] ?? []).map(caseNameOf))
  const stated = asStated(it)
  const endMs = it.untilMs ?? it.dueMs
  const isShortened = endMs !== undefined && endMs !== (stated.untilMs ?? stated.dueMs)
  const details = [
    it.kind && t(`inspection-${it.kind}`),
    labelled(t('case'), it.case ?? [...closed].join(', ')),
    it.reserved && t('reservedSuspension'),
    it.event === 'lifted' && t('stillSuspended'),
    stated.untilMs !== undefined && t('untilTime', { time: formatLastDay(stated.untilMs) }),
    stated.dueMs !== undefined && t('deadline', { day: formatLastDay(stated.dueMs) }),
    isShortened && t('appliesUntil', { day: formatLastDay(endMs) }),
    it.errorPpm !== undefined && `${t('measuredError')} ${formatPpm(it.errorPpm)}`,
    labelled(t('certificateNumber'), it.certificate),
    labelled(t('repairer'), it.repairer),
    it.reported && t('ownReport'),
    sealsText(it.seals, it.previousSeals),
    labelled(t('instrumentPlace'), it.place),
    labelled(t('pump'), it.pump),
    labelled(t('holder'), it.holder),
    it.withdraws !== undefined && t('withdrawsEntry', { entry: it.withdraws }),
    it.to !== undefined && `${nameOf(it.from || '–')} → ${nameOf(it.to)}`,
    it.serial !== undefined && `${t('serial')} ${it.previousSerial ?? '–'} → ${it.serial}`,
    it.previousSinceMs !== undefined && t('endorsedBefore', { time: formatTime(it.previousSinceMs) }),
  ]
  return details.filter(Boolean).join('; ')
}

/** Loads the seal numbers of the entries before pki 2.4.0, by position. Only their blocks' events have them. */
async function olderSeals({ instrument, history }: InstrumentRecord): Promise<ReadonlyMap<number, string>> {
  const texts = new Map<number, string>()
  const lacking = [...history.entries()].filter(([, it]) => it.event.startsWith('seal-') && !it.derived && !it.seals)
  for (const [height, entries] of Map.groupBy(lacking, ([, it]) => it.height)) {
    const [block] = await loadBlocks(height, height)
    const events = (block?.transactions ?? [])
      .flatMap(({ events }) => events)
      .flatMap(({ name, data }) => (name.startsWith('pki/seal-') ? (data as unknown as SealEvent) : []))
      .filter((it) => it.instrument === instrument && !it.derived)
    for (const [at, [position]] of entries.entries()) {
      const text = events.length === entries.length && sealsText(events[at]?.seals, events[at]?.replaced)
      if (text) texts.set(position, `${text} (${t('asReported')})`)
    }
  }
  return texts
}

type Row = HistoryEntry & { readonly position: number; readonly isWithdrawn: boolean }

const struck = (cell: (row: Row) => ComponentChildren) => (row: Row) =>
  row.isWithdrawn ? <s>{cell(row)}</s> : cell(row)

const dateOf = ({ sinceMs, latestMs }: Row) =>
  latestMs === undefined ? <Time ms={sinceMs} /> : <time dateTime={isoTime(sinceMs)}>{formatDayFrom(sinceMs)}</time>

/** Lists the entries that somebody submitted, with the latest date first. */
export function History({ record }: { readonly record: InstrumentRecord }) {
  const { history } = record
  const seals = useData(() => olderSeals(record), record.instrument, history.length).data
  const withdrawn = new Set(history.map(({ withdraws }) => withdraws))
  const rows = history
    .flatMap((it, position) => (it.derived ? [] : { ...it, position, isWithdrawn: withdrawn.has(position) }))
    .sort((a, b) => b.sinceMs - a.sinceMs || (b.order ?? 0) - (a.order ?? 0) || b.position - a.position)
  const nameOf = struck(({ event }) => t(`event-${event}`))
  const columns: readonly Column<Row>[] = [
    {
      title: t('eventName'),
      cell: (row) => (
        <strong>
          {nameOf(row)} {row.isWithdrawn && `(${t('entryWithdrawn')})`}
        </strong>
      ),
      csv: ({ event }) => ({ [t('eventName')]: event }),
    },
    ...keyColumns<Row>(record),
    { title: t('by'), cell: struck(({ by }) => <Organization id={by} />) },
    { title: t('since'), cell: struck(dateOf) },
    { title: t('height'), cell: ({ height }) => <a href={`#/block/${height}`}>{height}</a> },
    { title: t('reason'), cell: struck(({ reason }) => reason) },
    {
      title: t('eventDetail'),
      cell: struck(
        (row) =>
          exchangeOf(row) ?? seals?.get(row.position) ?? detailsOf(row.isWithdrawn ? asStated(row) : row, history),
      ),
    },
    {
      title: t('entryNumber'),
      cell: ({ position }) => position,
      csv: (row) => ({ [t('entryNumber')]: String(row.position), [t('entryWithdrawn')]: String(row.isWithdrawn) }),
    },
  ]
  return (
    <div class="history">
      <Card title={t('history')}>
        <Table label={t('history')} rows={rows} keyOf={({ position }) => position} columns={columns} />
      </Card>
    </div>
  )
}
