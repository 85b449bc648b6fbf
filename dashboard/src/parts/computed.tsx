import type { Computed } from '../../../src/sealed/contracts/measuring/algorithms/algorithm.ts'
import { type CsvFields, decimalField } from '../csv.ts'
import { demandText } from '../demand.ts'
import { formatDecimal } from '../format.ts'
import { formatQuantity } from '../quantity.ts'
import { t } from '../texts.ts'
import { quantityFields } from './cells.tsx'
import { Mark } from './mark.tsx'

/** The number of values that a table cell shows before it folds the rest away. */
const FIRST_VALUES = 5

const valueFields = ({ values }: Computed) => values.map((value) => [value.name, formatQuantity(value)] as const)

const amountFields = ({ amounts }: Computed) =>
  amounts.map(({ name, amount, currency }) => [name, `${formatDecimal(amount)} ${currency}`] as const)

/** Returns the values, checks and amounts of a result as rows for `Fields`. */
export const computedFields = (of: Computed) => [
  ...valueFields(of),
  ...of.checks.map(
    ({ rule, demand, holds }) => [`${t('rule')} ${rule}`, <Mark isGood={holds}>{demandText(demand)}</Mark>] as const,
  ),
  ...amountFields(of),
]

/** Returns the CSV fields for the values and amounts of a result, titled by their names. */
export const measuredValueFields = ({ values, amounts }: Pick<Computed, 'values' | 'amounts'>): CsvFields =>
  Object.assign(
    {},
    ...values.map((it) => quantityFields(it, ` (${it.name})`)),
    ...amounts.map(({ name, amount, currency }) => ({ [`${name} (${currency})`]: decimalField(amount) })),
  )

/** The values and amounts of a result, for a table cell. An algorithm may return only checks. */
export function MeasuredValues({ of }: { readonly of: Computed }) {
  const items = [...valueFields(of), ...amountFields(of)].map(([name, text], at) => (
    <li key={at}>
      <small class="note">{name}</small> <span>{text}</span>
    </li>
  ))
  if (items.length === 0) return <span class="note">{t('noValues')}</span>
  const rest = items.slice(FIRST_VALUES)
  return (
    <>
      <ul class="values">{items.slice(0, FIRST_VALUES)}</ul>
      {rest.length === 0 ? null : (
        <details class="plain">
          <summary>{t('moreValues', { count: rest.length })}</summary>
          <ul class="values">{rest}</ul>
        </details>
      )}
    </>
  )
}
