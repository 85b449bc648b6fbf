import { defined } from '../../src/base/defined.js'
import type { QuantityText } from '../../src/metrology/formats/frozen/quantity.js'
import { quantityText } from '../../src/metrology/formats/quantity-text.js'
import { formatDecimal } from './format.js'
import { t } from './texts.js'
import { typesetUnit } from './units.js'

const inLanguage = (decimal: string | undefined): string | undefined =>
  typeof decimal === 'string' ? formatDecimal(decimal) : undefined

/** Formats a quantity for a page, with a typeset unit and in the reader's language. No line break splits "k = 2". */
export function formatQuantity({ value, unit, uncertainty, coverageFactor }: QuantityText): string {
  const others = defined({ uncertainty: inLanguage(uncertainty), coverageFactor: inLanguage(coverageFactor) })
  const text = quantityText({ value: formatDecimal(value), unit, ...others }, typesetUnit(unit), t('noCoverageFactor'))
  return text.replace('(k = ', '(k\u00a0=\u00a0')
}
