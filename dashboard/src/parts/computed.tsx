import { quantityText } from '../../../src/metrology/formats/quantity-text.js'
import type { Computed } from '../../../src/sealed/contracts/measuring/algorithms/algorithm.js'
import { t } from '../texts.js'
import { Mark } from './mark.js'

/** Returns the values, checks and amounts of a result as rows for `Fields`. */
export const computedFields = ({ values, checks, amounts }: Computed) => [
  ...values.map((value) => [value.name, quantityText(value)] as const),
  ...checks.map(({ rule, demand, holds }) => [`${t('rule')} ${rule}`, <Mark isGood={holds}>{demand}</Mark>] as const),
  ...amounts.map(({ name, amount, currency }) => [name, `${amount} ${currency}`] as const),
]
