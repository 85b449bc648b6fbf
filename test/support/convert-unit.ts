import { divideRounded, parseDecimal, type Rounding, tenTo } from '../../src/metrology/formats/frozen/decimal.ts'
import type { Unit } from '../../src/metrology/formats/frozen/units.ts'

/** Uses the dimensions and factors of parsed units, so that tests can compare them with known conversions. */

/**
 * Returns whether two units have the same dimension. This does not imply the same kind of quantity: torque and energy
 * share theirs.
 */
export function sameDimension(a: Unit, b: Unit): boolean {
  const [x, y] = [Object.values(a.dimension), Object.values(b.dimension)]
  return x.every((exponent, i) => exponent === y[i])
}

/**
 * Converts a value to another unit of the same dimension.
 * @param value decimal number
 * @param places digits after the point of the result
 * @returns `undefined` if the value is no number, the dimensions differ or a factor is not exact
 */
export function convertUnit(
  value: string,
  from: Unit,
  to: Unit,
  places: number,
  rounding: Rounding,
): { readonly unscaled: bigint; readonly places: number } | undefined {
  const number = parseDecimal(value)
  const [a, b] = [from.factor, to.factor]
  if (number === undefined || a === undefined || b === undefined || !sameDimension(from, to)) return undefined
  const tens = a.tens - b.tens + places - number.places
  const numerator = number.unscaled * a.numerator * b.denominator * (tens > 0 ? tenTo(tens) : 1n)
  const denominator = a.denominator * b.numerator * (tens < 0 ? tenTo(-tens) : 1n)
  return { unscaled: divideRounded(numerator, denominator, rounding), places }
}
