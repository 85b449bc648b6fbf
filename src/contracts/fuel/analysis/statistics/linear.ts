import { mulDiv } from './integers.ts'

/**
 * Solves symmetric linear systems in fixed point. The matrices are diagonally dominant, and their off-diagonal
 * elements, which come from vehicles that visit several dispensers, are never positive. So the entries below the
 * diagonal of L (see `Factors`) lie in [-1, 0], the pivots only decrease, and no value grows during factorization.
 */

/** The weight of one full reading. */
export const UNIT = 65_536
/** Fixed-point scale of the entries of L. */
const ONE = 16_777_216
/** `variance` divides values by this before squaring them, so that the squares stay safe integers. */
const COARSE = 16
const SQUARE_ONE = (ONE / COARSE) * (ONE / COARSE)
/**
 * Lower bound on a pivot: 1/64 of one reading's weight (`UNIT`). Smaller pivots carry no information, and are raised to
 * this value.
 */
const PIVOT_FLOOR = 1_024
/** Fixed-point scale of the solutions, which have 6 fractional bits. */
const FRACTION = 64

/** M = L D L^T with ones on the diagonal of L. Only the part below the diagonal is stored, row by row. */
export interface Factors {
  readonly size: number
  readonly lower: readonly (readonly number[])[]
  readonly pivots: readonly number[]
}

/**
 * Factors a matrix in place. Each step rounds toward zero by less than 1/65536 of one reading's weight (`UNIT`).
 * @param rows lower triangle; |entries| at most 2^27, so that products with a factor of at most 2^24 are safe integers
 */
export function factor(rows: number[][]): Factors {
  const size = rows.length
  const pivots: number[] = []
  for (let j = 0; j < size; j++) {
    const pivot = Math.max(PIVOT_FLOOR, rows[j]?.[j] ?? 0)
    pivots.push(pivot)
    const column: number[] = []
    for (let i = j + 1; i < size; i++) column.push(rows[i]?.[j] ?? 0)
    for (let i = j + 1; i < size; i++) {
      const row = rows[i] as number[]
      const entry = column[i - j - 1] as number
      if (entry === 0) continue
      const share = Math.max(-ONE, Math.min(ONE, Math.trunc((entry * ONE) / pivot)))
      row[j] = share
      for (let k = j + 1; k <= i; k++) {
        row[k] = (row[k] as number) - Math.trunc((share * (column[k - j - 1] as number)) / ONE)
      }
    }
  }
  return { size, lower: rows, pivots }
}

/** Returns share * value / ONE for values up to 2^52. */
function scaled(share: number, value: number): number {
  const high = Math.trunc(value / ONE)
  return share * high + Math.trunc((share * (value - high * ONE)) / ONE)
}

/**
 * Solves M x = right.
 * @param right the right-hand side, scaled by UNIT
 * @returns x, scaled by 64
 */
export function solve({ size, lower, pivots }: Factors, right: readonly number[]): number[] {
  const x = [...right]
  for (let i = 0; i < size; i++) {
    const row = lower[i] as readonly number[]
    let value = x[i] as number
    for (let k = 0; k < i; k++) value -= scaled(row[k] as number, x[k] as number)
    x[i] = value
  }
  for (let i = 0; i < size; i++) x[i] = mulDiv(x[i] as number, FRACTION, pivots[i] as number)
  for (let i = size - 1; i >= 0; i--) {
    const row = lower[i] as readonly number[]
    const value = x[i] as number
    for (let k = 0; k < i; k++) x[k] = (x[k] as number) - Math.trunc(((row[k] as number) * value) / ONE)
  }
  return x
}

/** Returns L^-1 c by forward substitution, for a vector c scaled by ONE. */
function forward({ size, lower }: Factors, vector: readonly number[], from: number): number[] {
  const t = [...vector]
  for (let i = from + 1; i < size; i++) {
    const row = lower[i] as readonly number[]
    let sum = 0
    for (let k = from; k < i; k++) {
      const share = row[k] as number
      if (share !== 0) sum += Math.trunc((share * (t[k] as number)) / ONE)
    }
    t[i] = (t[i] as number) - sum
  }
  return t
}

/**
 * Computes the variance of a contrast x_i - sum_k a_k x_k, where x is the solution and each reading has variance 1. For
 * the contrast vector c, this is c^T M^-1 c = sum t_j^2 / D_j with t = L^-1 c. The entries of L^-1 are hitting
 * probabilities, so they are at most 1 and |t_j| <= 2.
 */
export class Contrasts {
  readonly #factors: Factors

  constructor(factors: Factors) {
    this.#factors = factors
  }

  /** Returns L^-1 a, for use in `variance`. @param weights the a_k, scaled by 2^20. They must sum to 2^20 */
  reference(weights: readonly number[]): readonly number[] {
    return forward(
      this.#factors,
      weights.map((weight) => weight * COARSE),
      0,
    )
  }

  /**
   * Returns the variance of the contrast between x at `index` and a result of `reference`. It is relative to the
   * variance of one reading, and scaled by 2^24.
   */
  variance(index: number, reference: readonly number[]): number {
    const { size, pivots } = this.#factors
    const unit = new Array<number>(size).fill(0)
    unit[index] = ONE
    const column = forward(this.#factors, unit, index)
    let sum = 0
    for (let j = 0; j < size; j++) {
      const t = Math.trunc(((column[j] as number) - (reference[j] as number)) / COARSE)
      sum += Math.trunc((t * t) / (pivots[j] as number))
    }
    return sum
  }
}

/** The value that represents a variance of 1 in the result of `Contrasts.variance`. */
export const VARIANCE_ONE = SQUARE_ONE / UNIT
/** Fixed-point scale of the weights passed to `Contrasts.reference`. */
export const WEIGHT_ONE = ONE / COARSE
export const SOLUTION_ONE = FRACTION
