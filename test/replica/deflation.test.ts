import { deflateRawSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { Random } from '../../src/base/random.ts'
import { encodeFrame } from '../../src/protocol/codec/frame.ts'
import { INFLATED_BYTES_MAX } from '../../src/protocol/codec/packed-frames.ts'
import { Deflater, unpackFrame } from '../../src/replica/common/deflation.ts'

const batchOf = (bytes) => encodeFrame({ kind: 'batch', bytes, sequence: 7 })
const unpack = (bytes, max?) => unpackFrame(nativeSuite.sha256, bytes, max)
const deflated = (frame, length = frame.length) =>
  encodeFrame({ kind: 'deflated', data: deflateRawSync(frame), length })
const TEXT = batchOf(Buffer.from('a reading '.repeat(1_000)))

describe('L9: a compressed frame', () => {
  it('gives the original, and is charged with its inflated size', () => {
    const packed = new Deflater().pack(TEXT)
    expect(packed.length).toBeLessThan(TEXT.length / 10)
    expect(unpack(packed)).toEqual(unpack(TEXT))
  })

  it('is not tried for a while after data that did not shrink', () => {
    const deflater = new Deflater()
    const noise = batchOf(new Random(1).bytes(10_000))
    expect(deflater.pack(noise)).toBe(noise)
    expect(Array.from({ length: 40 }, () => deflater.pack(TEXT) === TEXT).indexOf(false)).toBe(32)
  })

  it.each([
    ['inflates to more than it declares', deflated(TEXT, TEXT.length - 1)],
    ['inflates to less than it declares', deflated(TEXT, TEXT.length + 1)],
    ['is cut off', encodeFrame({ kind: 'deflated', data: deflateRawSync(TEXT).subarray(0, 20), length: TEXT.length })],
    ['holds a vote', deflated(encodeFrame({ kind: 'envelope', bytes: TEXT }))],
  ])('is malformed, and still charged, if it %s', (_, bytes) => {
    expect(unpack(bytes).frame).toBeUndefined()
    expect(unpack(bytes).bytes).toBeGreaterThanOrEqual(TEXT.length - 1)
  })

  it('is malformed if it holds another one', () => {
    expect(unpack(deflated(deflated(TEXT))).frame).toBeUndefined()
  })

  it('is not inflated beyond the limit', () => {
    const large = batchOf(new Uint8Array(INFLATED_BYTES_MAX))
    expect(new Deflater().pack(large)).toBe(large)
    for (const [bytes, max] of [
      [deflated(large), Infinity],
      [deflated(TEXT), TEXT.length - 1],
    ])
      expect(unpack(bytes, max)).toEqual({ frame: undefined, bytes: bytes.length })
  })
})
