import { describe, expect, it } from 'vitest'
import { Random } from '../../../src/base/random.ts'
import { encodePieces, pieceBytes, restoreData } from '../../../src/replica/ordering/flow/spreading/erasure-code.ts'

const codeFor = (n) => ({ pieces: n - 1, needed: n - 1 - Math.floor((n - 1) / 3) })

function subsets(items, size) {
  if (size === 0) return [[]]
  return items.flatMap((item, at) => subsets(items.slice(at + 1), size - 1).map((rest) => [item, ...rest]))
}

describe('L11: the erasure code', () => {
  const random = new Random(1)

  it.each([4, 5, 7, 10])('restores from every sufficient set of pieces among %i replicas', (n) => {
    const code = codeFor(n)
    const data = random.bytes(333)
    for (const held of subsets([...encodePieces(code, data).entries()], code.needed))
      expect(restoreData(code, new Map(held), data.length)).toEqual(data)
  })

  it.each([1, 2, 4, 263, 264, 265, 5_001])(
    'restores %i bytes among 100 replicas, from pieces in any order',
    (length) => {
      const code = codeFor(100)
      const data = random.bytes(length)
      const pieces = [...encodePieces(code, data).entries()]
      expect(new Set(pieces.map(([, piece]) => piece.length))).toEqual(new Set([pieceBytes(code, length)]))
      const shuffled = pieces
        .map((it) => [random.uint32(), it])
        .sort(([a], [b]) => a - b)
        .map(([, it]) => it)
      for (const order of [pieces.toReversed(), shuffled])
        expect(restoreData(code, new Map(order.slice(0, code.needed)), length)).toEqual(data)
    },
  )

  it('gives the pieces that every release must agree on', () => {
    // With two data pieces, the parity is a / 2 + b / 3. In this field, 1 / 2 is 0x8e, and 1 / 3 is 0xf4.
    const pieces = encodePieces(codeFor(4), Uint8Array.of(1, 0, 2, 2, 0, 1, 0, 3))
    expect(pieces.map((it) => [...it])).toEqual([
      [1, 0, 2, 2],
      [0, 1, 0, 3],
      [0x8e, 0xf4, 1, 0],
    ])
  })
})
