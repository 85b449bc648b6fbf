import type { QuantityText } from './frozen/quantity.js'
import { parseUnit } from './frozen/units.js'

/** Formats a quantity, for example `1325.121 ± 13.252 kg`. */
export function quantityText({ value, unit, uncertainty }: QuantityText): string {
  const read = parseUnit(unit)
  const symbol = 'problem' in read ? unit : read.symbol
  return uncertainty === undefined ? `${value} ${symbol}` : `${value} ± ${uncertainty} ${symbol}`
}
