import type { QuantityText } from './frozen/quantity.ts'
import { parseUnit } from './frozen/units.ts'

/** Returns the symbol of a D-SI unit, and any other text unchanged. */
export function unitSymbol(unit: string): string {
  const read = parseUnit(unit)
  return 'problem' in read ? unit : read.symbol
}

/**
 * Formats a quantity, for example `1325.121 ± 13.252 kg (k = 2)`.
 * @param unstated replaces the coverage factor if there is none, as a custom algorithm may omit it
 */
export function quantityText(
  { value, unit, uncertainty, coverageFactor }: QuantityText,
  symbol = unitSymbol(unit),
  unstated = 'k not stated',
): string {
  const factor = typeof coverageFactor === 'string' ? `k = ${coverageFactor}` : unstated
  const parts = uncertainty === undefined ? [value, symbol] : [value, '±', uncertainty, symbol, `(${factor})`]
  return parts.filter((part) => part !== '').join(' ')
}
