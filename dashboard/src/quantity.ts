import type { QuantityText } from '../../src/metrology/formats/frozen/quantity.js'
import { quantityText } from '../../src/metrology/formats/quantity-text.js'
import { t } from './texts.js'
import { typesetUnit } from './units.js'

/** Formats a quantity for a page, with a typeset unit and in the reader's language. No line break splits "k = 2". */
export const formatQuantity = (quantity: QuantityText): string =>
  quantityText(quantity, typesetUnit(quantity.unit), t('noCoverageFactor')).replace('(k = ', '(k\u00a0=\u00a0')
