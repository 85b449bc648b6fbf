import { type JudgedRecord, judgedRecords } from '../../../src/client/anchored-key.js'
import type { QuantityText } from '../../../src/formats/quantity.js'
import { quantityText } from '../../../src/formats/quantity-text.js'
import { useAddress } from '../address.js'
import { timeOnDay } from '../format.js'
import { t } from '../texts.js'
import { Card } from './card.js'
import { quantityFields, Time, transactionColumn, unitSymbol } from './cells.js'
import { Chained } from './chained.js'
import { Chart } from './chart.js'
import { TextFilter } from './filters.js'
import { Findings } from './findings.js'
import { KeyVerdict } from './key-verdict.js'
import type { Column } from './table.js'

const PAGE = 20
/** The chart should cover a chosen period: these are five days of quarter-hours. */
const PERIOD_PAGE = 480

const findingsOf = ({ data }: JudgedRecord) => data.findings as readonly string[] | undefined

const COLUMNS: readonly Column<JudgedRecord>[] = [
  { title: t('time'), cell: ({ receipt }) => <Time ms={receipt.timeMs} /> },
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
    cell: (record) => readingText(quantityOf(record)),
    csv: (record) => quantityFields(quantityOf(record)),
  },
  { title: t('keyAtThatTime'), cell: ({ legal }) => <KeyVerdict legal={legal} /> },
  {
    title: t('findings'),
    cell: (record) => <Findings of={findingsOf(record)} />,
    csv: (record) => ({ [t('findings')]: findingsOf(record)?.join(', ') }),
  },
  transactionColumn(t('transaction')),
]

/** The anchored records of an instrument in a period, as a chart and a table. */
export function Readings({ instrument }: { readonly instrument: string }) {
  const { from, to } = useAddress().filters
  const fromMs = timeOnDay(from, '00:00:00')
  const toMs = timeOnDay(to, '23:59:59.999')
  const hasPeriod = fromMs !== undefined || toMs !== undefined
  return (
    <Card title={t('readings')} note={t('readingsNote')}>
      <div class="query">
        <TextFilter name="from" type="date" label={t('firstDay')} />
        <TextFilter name="to" type="date" label={t('lastDay')} />
      </div>
      <Chained
        label={t('readings')}
        source={(client) => judgedRecords(client, instrument, { fromMs: fromMs ?? 0 })}
        filter={hasPeriod ? `${fromMs} ${toMs}` : undefined}
        // The source could skip newer records too, but would then show no progress, and could not be stopped.
        isShown={({ receipt }) => toMs === undefined || receipt.timeMs <= toMs}
        page={hasPeriod ? PERIOD_PAGE : PAGE}
        columns={COLUMNS}
        summary={(records) => <Charts records={records} />}
      />
    </Card>
  )
}

interface Point {
  readonly timeMs: number
  readonly quantity: Quantity
}

/** One chart for each register and unit, because their values cannot be compared. */
function Charts({ records }: { readonly records: readonly JudgedRecord[] }) {
  const series = new Map<string, Point[]>()
  for (const record of records) {
    const quantity = quantityOf(record)
    if (quantity === undefined) continue
    const name = `${quantity.obis ?? t('value')} (${unitSymbol(quantity.unit)})`
    series.set(name, [{ timeMs: record.receipt.timeMs, quantity }, ...(series.get(name) ?? [])])
  }
  if (series.size === 0) return null
  return (
    <>
      {Array.from(series, ([name, points]) => (
        <figure key={name} class="readings">
          <figcaption>{name}</figcaption>
          <Chart
            kind="readings"
            label={t('chartOf', {
              series: name,
              count: points.length,
              first: readingText(points[0]?.quantity),
              last: readingText(points.at(-1)?.quantity),
            })}
            timesMs={points.map(({ timeMs }) => timeMs)}
            values={points.map(({ quantity }) => Number(quantity.value))}
          />
        </figure>
      ))}
      <p class="note">{t('chartNote')}</p>
    </>
  )
}

type Quantity = QuantityText & { readonly obis?: string | null }

interface Anchored {
  readonly quantity?: Quantity | null
  readonly readings?: { readonly last: { readonly [field in 'value' | 'unit' | 'obis']: string | null } | null }
}

/** Returns the quantity of a record, or else its last reading. A batch has neither. */
function quantityOf({ receipt }: JudgedRecord): Quantity | undefined {
  const { quantity, readings } = (receipt.result ?? {}) as Anchored
  const { value = null, unit = null, obis = null } = readings?.last ?? {}
  return quantity ?? (value === null || unit === null ? undefined : { value, unit, obis })
}

const readingText = (quantity: QuantityText | undefined): string =>
  quantity === undefined ? '–' : quantityText(quantity)
