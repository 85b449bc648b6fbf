import { install } from './install.ts'

/**
 * The engine compares a negative BigInt with a negative floating-point number as if both were positive. In a file that
 * uses BigInt, the build replaces the comparison operators with these functions, which negate such a pair first.
 */

const isMixedNegative = (a: number, b: number): boolean =>
  ((typeof a === 'bigint' && typeof b === 'number') || (typeof a === 'number' && typeof b === 'bigint')) &&
  a < 0 &&
  b < 0

install(globalThis, {
  etalon$less: (a: number, b: number): boolean => (typeof a !== typeof b && isMixedNegative(a, b) ? -a > -b : a < b),
  etalon$atMost: (a: number, b: number): boolean =>
    typeof a !== typeof b && isMixedNegative(a, b) ? -a >= -b : a <= b,
  etalon$greater: (a: number, b: number): boolean => (typeof a !== typeof b && isMixedNegative(a, b) ? -a < -b : a > b),
  etalon$atLeast: (a: number, b: number): boolean =>
    typeof a !== typeof b && isMixedNegative(a, b) ? -a <= -b : a >= b,
})
