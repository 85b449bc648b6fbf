import { assert } from '../../../base/assert.ts'

/** Minimal linear algebra for small regressions. All matrices are square. */

export type Vector = readonly number[]
export type Matrix = readonly Vector[]

export function dot(a: Vector, b: Vector): number {
  let sum = 0
  for (let i = 0; i < a.length; i++) sum += (a[i] as number) * (b[i] as number)
  return sum
}

export const times = (matrix: Matrix, vector: Vector): number[] => matrix.map((row) => dot(row, vector))

export const zeros = (length: number): number[] => Array.from({ length }, () => 0)

export const diagonal = (length: number, value: number): number[][] =>
  Array.from({ length }, (_, i) => zeros(length).with(i, value))

/** Adds a multiple of a vector to `sum`, in place. */
export function addTo(sum: number[], vector: Vector, factor: number): void {
  for (let i = 0; i < sum.length; i++) sum[i] = (sum[i] as number) + factor * (vector[i] as number)
}

/** Inverts a positive definite matrix by Gauss-Jordan elimination. */
export function inverse(matrix: Matrix): Matrix {
  const rows = matrix.map((row) => [...row])
  for (const [i, row] of rows.entries()) {
    const pivot = row[i] as number
    assert(pivot > 0, 'the matrix must be positive definite')
    row[i] = 1
    for (let k = 0; k < row.length; k++) row[k] = (row[k] as number) / pivot
    for (const other of rows) {
      if (other === row) continue
      const factor = other[i] as number
      other[i] = 0
      addTo(other, row, -factor)
    }
  }
  return rows
}
