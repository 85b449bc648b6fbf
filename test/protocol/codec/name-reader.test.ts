import fc from 'fast-check'
import protobuf from 'protobufjs/minimal.js'
import { describe, expect, it } from 'vitest'
import { utf8 } from '../../../src/base/bytes.js'
import { NameReader } from '../../../src/protocol/codec/name-reader.js'
import { cases } from '../../support/search.js'

function read(reader: protobuf.Reader, end: number): string {
  reader.len = end
  try {
    return `${reader.stringVerify()} up to ${reader.pos}`
  } catch {
    return 'malformed'
  }
}

/** Replicas have read different names before, and must still decode the same. */
function expectSame(text: Uint8Array, missing = 0): void {
  const field = protobuf.Writer.create().bytes(text).finish()
  const end = field.length - missing
  expect(read(new NameReader(field), end)).toBe(read(new protobuf.Reader(field), end))
}

describe('NameReader', () => {
  it('agrees with the plain reader on new, repeated and truncated strings', () => {
    const texts = fc.oneof(fc.string({ maxLength: 140, size: 'max' }), fc.string({ unit: 'binary' })).map(utf8)
    const property = fc.property(fc.oneof(texts, fc.uint8Array()), (text) => {
      for (const missing of [0, 0, 1]) expectSame(text, missing)
    })
    fc.assert(property, cases(1_000))
  })

  it('tells names apart that share a slot', () => {
    for (let i = 0; i < 3_000; i++) expectSame(utf8(`meter-${i}`))
  })

  it('refuses the Latin-1 bytes of a name that it has read as UTF-8', () => {
    for (let i = 0; i < 10_000; i++) {
      const name = `${i}${String.fromCharCode(0xa0 + (i % 89))}`
      expectSame(utf8(name))
      expectSame(Buffer.from(name, 'latin1'))
    }
  })
})
