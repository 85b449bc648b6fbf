import { expect, it } from 'vitest'
import { HashSharingReader } from '../../../src/protocol/codec/hash-sharing-reader.ts'
import { decodeWire, encodeWire, wire } from '../../../src/protocol/codec/wire.ts'

const HASH = Uint8Array.from({ length: 32 }, (_, i) => i + 1)

/** Decodes a Merkle path from the middle of a buffer. */
function roundTrip(path: Uint8Array[], fieldsMax?: number): Uint8Array[] | undefined {
  const bytes = Uint8Array.of(...new Uint8Array(101), ...encodeWire(wire.ProvenReceipt, { path })).subarray(101)
  return decodeWire(wire.ProvenReceipt, new HashSharingReader(bytes), fieldsMax)?.path
}

it('the hash-sharing reader returns the same Uint8Array instance for a repeated hash', () => {
  const [first, , third] = roundTrip([HASH, HASH.toReversed(), HASH]) ?? []
  expect(first).toEqual(HASH)
  expect(third).toBe(first)
})

it('the hash-sharing reader distinguishes hashes that differ in any single byte', () => {
  for (let i = 0; i < HASH.length; i++) {
    const path = [HASH, HASH.with(i, 0), HASH]
    expect(roundTrip(path), `byte ${i}`).toEqual(path)
  }
})

it('the hash-sharing reader does not mistake a longer or shorter field for a hash', () => {
  const path = [HASH, Uint8Array.of(...HASH, 0), HASH.slice(0, 31)]
  expect(roundTrip(path)).toEqual(path)
})

it('the hash-sharing reader counts repeated hashes against the field limit', () => {
  expect(roundTrip([HASH, HASH], 2)).toHaveLength(2)
  expect(roundTrip([HASH, HASH, HASH], 2)).toBeUndefined()
})
