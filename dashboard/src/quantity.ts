import { defined } from '../../src/base/defined.ts'
import type { QuantityText } from '../../src/metrology/formats/frozen/quantity.ts'
import { quantityText } from '../../src/metrology/formats/quantity-text.ts'
import { formatDecimal } from './format.ts'
import { t } from './texts.ts'
import { typesetUnit } from './units.ts'

const inLanguage = (decimal: string | undefined): string | undefined =>
  typeof decimal === 'string' ? formatDecimal(decimal) : undefined

/** Formats a quantity for a page, with a typeset unit and in the reader's language. No line break splits "k = 2". */
export function formatQuantity({ value, unit, uncertainty, coverageFactor }: QuantityText): string {
  const others = defined({ uncertainty: inLanguage(uncertainty), coverageFactor: inLanguage(coverageFactor) })
  const text = quantityText({ value: formatDecimal(value), unit, ...others }, typesetUnit(unit), t('noCoverageFactor'))
  return text.replace('(k = ', '(k\u00a0=\u00a0')
}
