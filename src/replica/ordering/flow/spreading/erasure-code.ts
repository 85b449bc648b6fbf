import { assert } from '../../../../base/assert.ts'

/**
 * A systematic Reed-Solomon code over GF(256). The first `needed` pieces are the data itself, and the others are the
 * rows of a Cauchy matrix applied to them. Every square part of such a matrix is invertible, so any `needed` pieces
 * restore the data.
 */

export interface Code {
  readonly pieces: number
  readonly needed: number
}

/** x^8 + x^4 + x^3 + x^2 + 1. */
const POLYNOMIAL = 0x11d

/** `PRODUCTS[256 * a + b]` is a times b. */
const PRODUCTS = new Uint8Array(256 * 256)
const INVERSES = new Uint8Array(256)

/** Filled on first use, because most processes never code. */
function fillTables(): void {
  if (INVERSES[1] === 1) return
  for (let a = 1; a < 256; a++) {
    for (let b = 1; b < 256; b++) {
      const doubled = (PRODUCTS[256 * a + (b >> 1)] as number) << 1
      const product = (doubled > 255 ? doubled ^ POLYNOMIAL : doubled) ^ (b & 1 ? a : 0)
      PRODUCTS[256 * a + b] = product
      if (product === 1) INVERSES[a] = b
    }
  }
}

const inverseOf = (a: number): number => INVERSES[a] as number

/** The weight of a data piece in a parity piece. Their indexes differ, so the difference has an inverse. */
const weightOf = (parity: number, data: number): number => inverseOf(parity ^ data)

const wordsOf = (bytes: Uint8Array): Int32Array => new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length / 4)

/** Adds a multiple of `source` to `target`. In this field, adding and subtracting are both XOR. */
function addScaled(target: Uint8Array, source: Uint8Array, factor: number): void {
  const row = PRODUCTS.subarray(256 * factor, 256 * factor + 256)
  const [to, from] = [wordsOf(target), wordsOf(source)]
  for (let at = 0; at < to.length; at++) {
    const word = from[at] as number
    const low = (row[word & 255] as number) | ((row[(word >> 8) & 255] as number) << 8)
    const high = (row[(word >> 16) & 255] as number) | ((row[word >>> 24] as number) << 8)
    to[at] = (to[at] as number) ^ low ^ (high << 16)
  }
}

const padded = (bytes: number): number => 4 * Math.ceil(bytes / 4)

/** The size of each piece of this much data. It is a multiple of four. */
export const pieceBytes = ({ needed }: Code, length: number): number => padded(length / needed)

const split = (all: Uint8Array, size: number): Uint8Array[] =>
  Array.from({ length: all.length / size }, (_, index) => all.subarray(index * size, (index + 1) * size))

export function encodePieces(code: Code, data: Uint8Array): Uint8Array[] {
  assert(
    code.needed >= 1 && code.needed <= code.pieces && code.pieces <= 256,
    'each piece needs an element of the field',
  )
  fillTables()
  const size = pieceBytes(code, data.length)
  const all = new Uint8Array(code.pieces * size)
  all.set(data)
  const pieces = split(all, size)
  for (let parity = code.needed; parity < code.pieces; parity++) {
    for (let index = 0; index < code.needed; index++)
      addScaled(pieces[parity] as Uint8Array, pieces[index] as Uint8Array, weightOf(parity, index))
  }
  return pieces
}

/** @param held exactly `needed` pieces of `pieceBytes` each, by index */
export function restoreData(code: Code, held: ReadonlyMap<number, Uint8Array>, length: number): Uint8Array {
  assert(held.size === code.needed, 'restoring takes exactly the needed number of pieces')
  fillTables()
  const size = pieceBytes(code, length)
  const all = new Uint8Array(code.needed * size)
  const data = split(all, size)
  for (const [index, piece] of held) data[index]?.set(piece)
  const missing = [...data.keys()].filter((index) => !held.has(index))
  // Each parity piece gives one equation for the missing pieces: their weights, followed by their weighted sum.
  const start = padded(missing.length)
  const equations = [...held]
    .filter(([index]) => index >= code.needed)
    .map(([parity, piece]) => {
      const equation = new Uint8Array(start + size)
      equation.set(missing.map((index) => weightOf(parity, index)))
      const sum = equation.subarray(start)
      sum.set(piece)
      for (const [index, known] of data.entries()) if (held.has(index)) addScaled(sum, known, weightOf(parity, index))
      return equation
    })
  eliminate(equations)
  for (const [at, equation] of equations.entries())
    addScaled(data[missing[at] as number] as Uint8Array, equation.subarray(start), inverseOf(equation[at] as number))
  return all.subarray(0, length)
}

/** Gauss-Jordan elimination, which leaves each equation with only its own unknown. */
function eliminate(equations: readonly Uint8Array[]): void {
  for (const [at, pivot] of equations.entries()) {
    assert(pivot[at] !== 0, 'a Cauchy matrix needs no exchange of rows')
    const scale = inverseOf(pivot[at] as number)
    for (const other of equations)
      if (other !== pivot) addScaled(other, pivot, PRODUCTS[256 * scale + (other[at] as number)] as number)
  }
}
