import {
  canBeWithin,
  isDated,
  type JudgedRecord,
  judgedRecords,
  signedTimeOfReceipt,
} from '../../../src/apps/records/index.ts'
import { useAddress } from '../address.ts'
import { isoTime } from '../csv.ts'
import { formatNumber, timeOnDay } from '../format.ts'
import { t } from '../texts.ts'
import { Card } from './card.tsx'
import { quantityFields, Time, transactionColumn } from './cells.tsx'
import { Chained } from './chained.tsx'
import { TextFilter } from './filters.tsx'
import { Findings } from './findings.tsx'
import { KeyVerdict, reasonText, verdictText } from './key-verdict.tsx'
import { Measured, measuredFields } from './measured.tsx'
import { quantityOf, ReadingCharts, readingText } from './reading-charts.tsx'
import type { Column } from './table.tsx'

const PAGE = 20
/** The page size when a period is selected, so that the chart can cover it: five days of 15-minute readings. */
const PERIOD_PAGE = 480

const findingsOf = ({ data }: JudgedRecord) => data.findings as readonly string[] | undefined
const isBatch = ({ data }: JudgedRecord): boolean => data.count !== undefined

function reasonOf(record: JudgedRecord): string {
  if (record.legal === null) return t('batchNoVerdict')
  return isBatch(record) ? t('batchRevoked') : reasonText(record.legal)
}

const COLUMNS: readonly Column<JudgedRecord>[] = [
  {
    title: t('measuredAt'),
    cell: (record) => (isBatch(record) ? '–' : <Measured time={signedTimeOfReceipt(record.receipt)} />),
    // Programs read CSV columns by position, so the file has this one after the others.
    csv: () => ({}),
  },
  {
    title: t('anchoredAt'),
    cell: ({ receipt }) => <Time ms={receipt.timeMs} />,
    csv: ({ receipt }) => ({ [t('time')]: isoTime(receipt.timeMs) }),
  },
  {
    title: t('counter'),
    cell: ({ data }) => String(data.counter ?? `${data.firstCounter} – ${data.lastCounter}`),
    csv: ({ data }) => ({
      [t('counter')]: String(data.counter ?? data.firstCounter ?? ''),
      [t('lastCounter')]: String(data.lastCounter ?? ''),
    }),
  },
  {
    title: t('reading'),
    cell: (record) =>
      isBatch(record)
        ? t('batchOf', { count: formatNumber(Number(record.data.count)) })
        : readingText(quantityOf(record)),
    csv: (record) => quantityFields(quantityOf(record)),
  },
  {
    title: t('keyAtThatTime'),
    cell: (record) => <KeyVerdict legal={record.legal} reason={reasonOf(record)} />,
    csv: ({ legal }) => ({ [t('keyAtThatTime')]: legal && verdictText(legal) }),
  },
  {
    title: t('findings'),
    cell: (record) => <Findings of={findingsOf(record)} />,
    csv: (record) => ({ [t('findings')]: findingsOf(record)?.join(', ') }),
  },
  {
    ...transactionColumn(t('transaction')),
    csv: (record) => ({
      [t('transaction')]: record.receipt.transaction,
      ...measuredFields(signedTimeOfReceipt(record.receipt)),
      [t('reason')]: reasonOf(record),
      // The CSV file is read without the page, so each row must state what it covers.
      [t('covers')]: isBatch(record) ? t('coversBatch', { count: record.data.count }) : t('coversSingle'),
    }),
  },
]

const periodOf = (from: string | undefined, to: string | undefined) => ({
  fromMs: timeOnDay(from, '00:00:00'),
  toMs: timeOnDay(to, '23:59:59.999'),
})

/** Shows an instrument's individually anchored records and its batches, as a chart and a table. */
export function Readings({ instrument }: { readonly instrument: string }) {
  const { from, to, signedFrom, signedTo } = useAddress().filters
  const anchored = periodOf(from, to)
  const signed = periodOf(signedFrom, signedTo)
  const hasSigned = (signed.fromMs ?? signed.toMs) !== undefined
  const hasPeriod = hasSigned || (anchored.fromMs ?? anchored.toMs) !== undefined
  const isShown = (record: JudgedRecord): boolean => {
    // The source could skip newer records too, but would then show no progress, and could not be stopped.
    if (anchored.toMs !== undefined && record.receipt.timeMs > anchored.toMs) return false
    const time = signedTimeOfReceipt(record.receipt)
    return !hasSigned || isBatch(record) || (isDated(time) && canBeWithin(time, signed))
  }
  return (
    <Card title={t('readings')} note={t('readingsNote')}>
      <div class="query">
        <TextFilter name="signedFrom" type="date" label={t('firstMeasured')} />
        <TextFilter name="signedTo" type="date" label={t('lastMeasured')} />
        <TextFilter name="from" type="date" label={t('firstDay')} />
        <TextFilter name="to" type="date" label={t('lastDay')} />
      </div>
      {hasSigned ? <p class="note">{t('measuredNote')}</p> : null}
      <Chained
        label={t('readings')}
        source={(client) => judgedRecords(client, instrument, { fromMs: anchored.fromMs ?? 0 })}
        filter={hasPeriod ? JSON.stringify([anchored, signed]) : undefined}
        isShown={isShown}
        page={hasPeriod ? PERIOD_PAGE : PAGE}
        columns={COLUMNS}
        empty={t('noSingleRecords')}
        summary={(records) => <ReadingCharts records={records} />}
      />
    </Card>
  )
}
