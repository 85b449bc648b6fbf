/**
 * Exact decimal numbers: an integer and a power of ten. Measured values are stored as texts, because `0.50` states a
 * resolution that `0.5` does not. A text is kept unchanged, and arithmetic never uses floating point.
 */
export interface Decimal {
  readonly unscaled: bigint
  /** The value is unscaled × 10^-places; never negative. */
  readonly places: number
}

/** Maximum length of a decimal number, characters. */
export const DECIMAL_LENGTH_MAX = 64
/** Largest absolute exponent after `e`. */
export const DECIMAL_EXPONENT_MAX = 60

/**
 * `half-even` (ISO 80000-1, annex B, rule A) for measured values; `half-up` (half away from zero) for money; `up` (away
 * from zero) for uncertainties, which must never shrink; `down` truncates.
 */
export type Rounding = 'half-even' | 'half-up' | 'up' | 'down'

const FORM = /^([+-]?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,2}))?$/

/** Parses `-12.50`, `3e-4`, `+7`. Returns `undefined` for anything else, including `.5`, `5.` and a decimal comma. */
export function parseDecimal(text: string): Decimal | undefined {
  if (text.length > DECIMAL_LENGTH_MAX) return undefined
  const match = FORM.exec(text)
  if (match === null) return undefined
  const [, sign, whole = '', fraction = '', power = '0'] = match
  const exponent = Number(power)
  if (Math.abs(exponent) > DECIMAL_EXPONENT_MAX) return undefined
  const digits = BigInt(whole + fraction)
  const unscaled = sign === '-' ? -digits : digits
  const places = fraction.length - exponent
  return places >= 0 ? { unscaled, places } : { unscaled: unscaled * tenTo(-places), places: 0 }
}

/** Converts an integer to a decimal, with its last `places` digits after the point. */
export function decimalOf(unscaled: bigint | number, places = 0): Decimal {
  return { unscaled: BigInt(unscaled), places }
}

/** Formats with as many digits after the point as the number has places, including trailing zeros. */
export function formatDecimal({ unscaled, places }: Decimal): string {
  const sign = unscaled < 0n ? '-' : ''
  const digits = (unscaled < 0n ? -unscaled : unscaled).toString().padStart(places + 1, '0')
  if (places === 0) return sign + digits
  const point = digits.length - places
  return `${sign}${digits.slice(0, point)}.${digits.slice(point)}`
}

/**
 * Returns a negative number, zero or a positive number if a is less than, equal to or greater than b. `0.50` equals
 * `0.5`.
 */
export function compareDecimals(a: Decimal, b: Decimal): number {
  const [x, y] = aligned(a, b)
  if (x === y) return 0
  return x < y ? -1 : 1
}

/** Returns the sum, with the larger number of places. */
export function addDecimals(a: Decimal, b: Decimal): Decimal {
  const [x, y] = aligned(a, b)
  return { unscaled: x + y, places: Math.max(a.places, b.places) }
}

export function subtractDecimals(a: Decimal, b: Decimal): Decimal {
  return addDecimals(a, { unscaled: -b.unscaled, places: b.places })
}

/** Returns the exact product, with the places of both factors. */
export function multiplyDecimals(a: Decimal, b: Decimal): Decimal {
  return { unscaled: a.unscaled * b.unscaled, places: a.places + b.places }
}

/**
 * Returns the quotient, rounded once, to a number of places.
 * @param b not zero
 */
export function divideDecimals(a: Decimal, b: Decimal, places: number, rounding: Rounding): Decimal {
  const numerator = a.unscaled * tenTo(b.places + places)
  return { unscaled: divideRounded(numerator, b.unscaled * tenTo(a.places), rounding), places }
}

/** Returns the number with a fixed number of places, rounded or padded with zeros. */
export function roundDecimal(a: Decimal, places: number, rounding: Rounding): Decimal {
  return divideDecimals(a, { unscaled: 1n, places: 0 }, places, rounding)
}

/**
 * Integer division with the given rounding.
 * @param denominator not zero
 */
export function divideRounded(numerator: bigint, denominator: bigint, rounding: Rounding): bigint {
  const negative = numerator < 0n !== denominator < 0n
  const n = numerator < 0n ? -numerator : numerator
  const d = denominator < 0n ? -denominator : denominator
  const quotient = n / d
  const rest = n % d
  const rounded = rest !== 0n && goesUp(rounding, quotient, rest * 2n - d) ? quotient + 1n : quotient
  return negative ? -rounded : rounded
}

/** @param overHalf sign of the remainder minus one half */
function goesUp(rounding: Rounding, quotient: bigint, overHalf: bigint): boolean {
  switch (rounding) {
    case 'up':
      return true
    case 'down':
      return false
    case 'half-up':
      return overHalf >= 0n
    case 'half-even':
      return overHalf > 0n || (overHalf === 0n && quotient % 2n === 1n)
  }
}

/** Returns the largest integer whose square is at most n (Newton's method from above). @param n not negative */
export function integerRoot(n: bigint): bigint {
  if (n < 2n) return n
  let root = 1n << BigInt((n.toString(2).length + 1) >> 1)
  for (;;) {
    const next = (root + n / root) >> 1n
    if (next >= root) return root
    root = next
  }
}

export const tenTo = (power: number): bigint => 10n ** BigInt(power)

function aligned(a: Decimal, b: Decimal): readonly [bigint, bigint] {
  const places = Math.max(a.places, b.places)
  return [a.unscaled * tenTo(places - a.places), b.unscaled * tenTo(places - b.places)]
}
