import type { QuantityText } from '../../../src/metrology/formats/frozen/quantity.ts'
import { unitSymbol } from '../../../src/metrology/formats/quantity-text.ts'
import { type CsvFields, decimalField, isoTime } from '../csv.ts'
import { formatNumber, formatTime } from '../format.ts'
import { t } from '../texts.ts'
import { StateProof } from './links.tsx'
import type { Column } from './table.tsx'

/** Cells and columns that display a human-readable value, and export a machine-readable one to CSV. */

export const Time = ({ ms }: { readonly ms: number }) => <time dateTime={isoTime(ms)}>{formatTime(ms)}</time>

export const Count = ({ of }: { readonly of: number }) => (
  <data class="number" value={of}>
    {formatNumber(of)}
  </data>
)

/** A column that links to a state entry's proof. The CSV file contains the entry's key instead. */
export const stateColumn = <T,>(keyOf: (row: T) => string): Column<T> => ({
  title: t('proof'),
  cell: (row) => <StateProof of={keyOf(row)} />,
  csv: (row) => ({ [t('stateKey')]: keyOf(row) }),
})

/** A column that links to a transaction's proof. The CSV file contains the transaction id instead. */
export const transactionColumn = <T extends { readonly receipt: { readonly transaction: string } }>(
  title: string,
): Column<T> => ({
  title,
  cell: ({ receipt }) => <a href={`#/transaction/${receipt.transaction}`}>{t('proof')}</a>,
  csv: ({ receipt }) => ({ [t('transaction')]: receipt.transaction }),
})

/** Returns the value, the unit and the expanded uncertainty of a quantity. The value stays an exact decimal. */
export function quantityFields(quantity: QuantityText | undefined, suffix = ''): CsvFields {
  return {
    [t('value') + suffix]: decimalField(quantity?.value),
    [t('unit') + suffix]: quantity && unitSymbol(quantity.unit),
    [t('expandedUncertainty') + suffix]: decimalField(quantity?.uncertainty),
  }
}

/** Converts ppm to a CSV field in per cent, with the unit in its title. */
export const percentField = (title: string, ppm: number | null | undefined): CsvFields => ({
  [`${title} (%)`]: ppm === null || ppm === undefined ? undefined : decimalField((ppm / 10_000).toFixed(4)),
})
