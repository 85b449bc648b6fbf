import type { QuantityText } from '../../../src/metrology/formats/frozen/quantity.js'
import { parseUnit } from '../../../src/metrology/formats/frozen/units.js'
import { type CsvFields, isoTime } from '../csv.js'
import { formatNumber, formatTime } from '../format.js'
import { t } from '../texts.js'
import { StateProof } from './links.js'
import type { Column } from './table.js'

/** Cells and columns that show a value to people, and save it in a form for programs. */

export const Time = ({ ms }: { readonly ms: number }) => <time dateTime={isoTime(ms)}>{formatTime(ms)}</time>

export const Count = ({ of }: { readonly of: number }) => <data value={of}>{formatNumber(of)}</data>

/** A link to the proof of an entry of the state. A file has the key of the entry. */
export const stateColumn = <T,>(keyOf: (row: T) => string): Column<T> => ({
  title: t('proof'),
  cell: (row) => <StateProof of={keyOf(row)} />,
  csv: (row) => ({ [t('stateKey')]: keyOf(row) }),
})

/** A link to the proof of a transaction. A file has the id of the transaction. */
export const transactionColumn = <T extends { readonly receipt: { readonly transaction: string } }>(
  title: string,
): Column<T> => ({
  title,
  cell: ({ receipt }) => <a href={`#/transaction/${receipt.transaction}`}>{t('proof')}</a>,
  csv: ({ receipt }) => ({ [t('transaction')]: receipt.transaction }),
})

export function unitSymbol(unit: string): string {
  const read = parseUnit(unit)
  return 'problem' in read ? unit : read.symbol
}

/** Returns the value, the unit and the expanded uncertainty of a quantity. The value stays an exact decimal. */
export function quantityFields(quantity: QuantityText | undefined, suffix = ''): CsvFields {
  return {
    [t('value') + suffix]: quantity?.value,
    [t('unit') + suffix]: quantity && unitSymbol(quantity.unit),
    [t('expandedUncertainty') + suffix]: quantity?.uncertainty,
  }
}

/** Returns millionths as a field in per cent, with the unit in its title. */
export const percentField = (title: string, ppm: number | null | undefined): CsvFields => ({
  [`${title} (%)`]: ppm === null || ppm === undefined ? undefined : (ppm / 10_000).toFixed(4),
})
