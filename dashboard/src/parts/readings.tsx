import { type JudgedRecord, judgedRecords } from '../../../src/client/anchored-key.js'
import type { QuantityText } from '../../../src/formats/quantity.js'
import { quantityText } from '../../../src/formats/quantity-text.js'
import { t } from '../texts.js'
import { Card } from './card.js'
import { quantityFields, Time, transactionColumn } from './cells.js'
import { Chained } from './chained.js'
import { KeyVerdict } from './key-verdict.js'
import type { Column } from './table.js'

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
    cell: ({ receipt }) => readingText(quantityOf(receipt.result)),
    csv: ({ receipt }) => quantityFields(quantityOf(receipt.result)),
  },
  { title: t('keyAtThatTime'), cell: ({ legal }) => <KeyVerdict legal={legal} /> },
  { title: t('findings'), cell: ({ data }) => ((data.findings as readonly string[]) ?? []).join(', ') || '–' },
  transactionColumn(t('transaction')),
]

/** The anchored records of an instrument. */
export function Readings({ instrument }: { readonly instrument: string }) {
  return (
    <Card title={t('readings')} note={t('readingsNote')}>
      <Chained label={t('readings')} source={(client) => judgedRecords(client, instrument)} columns={COLUMNS} />
    </Card>
  )
}

const quantityOf = (result: unknown): QuantityText | undefined =>
  (result as { readonly quantity?: QuantityText | null } | null)?.quantity ?? undefined

const readingText = (quantity: QuantityText | undefined): string =>
  quantity === undefined ? '–' : quantityText(quantity)
