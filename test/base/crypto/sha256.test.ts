import { createHash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { toHex, utf8 } from '../../../src/base/bytes.ts'
import { hashHex, hashInto, joined, joinedText } from '../../../src/base/crypto/hash-parts.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { nobleSuite } from '../../../src/base/crypto/noble.ts'
import { Random } from '../../../src/base/random.ts'
import { openSslSuite } from '../../support/openssl-suite.ts'

describe('sha256', () => {
  const random = new Random(512)

  it('matches the FIPS 180-4 digests of "abc" and the empty string', () => {
    for (const suite of [nativeSuite, openSslSuite, nobleSuite]) {
      expect(toHex(suite.sha256(utf8('abc')))).toBe('ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad')
      expect(toHex(suite.sha256(new Uint8Array(0)))).toBe(
        'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855',
      )
    }
  })

  it('gives the same digest in all implementations and output forms, for every length around the block size', () => {
    const lengths = [
      ...Array.from({ length: 200 }, (_, i) => i),
      ...Array.from({ length: 40 }, (_, i) => 492 + i),
      1023,
      65_537,
    ]
    for (const length of lengths) {
      // a view that does not start at the beginning of its memory
      const data = random.bytes(length + 3).subarray(3)
      const expected = createHash('sha256').update(data).digest('hex')
      for (const suite of [nativeSuite, openSslSuite, nobleSuite]) {
        const digest = suite.sha256(data)
        expect(digest).toHaveLength(32)
        expect(toHex(digest), `${length} bytes`).toBe(expected)
        expect(hashHex(suite.sha256, joined(data.subarray(0, 1), data.subarray(1)))).toBe(expected)
        const target = new Uint8Array(34)
        hashInto(suite.sha256, data, target, 1)
        expect(toHex(target)).toBe(`00${expected}00`)
      }
    }
  })

  it('relies on joinedText, which encodes text like TextEncoder even after JIT optimization', () => {
    const prefix = Uint8Array.of(4)
    const texts = [
      '',
      'plain',
      'größer',
      '€🙂',
      'lone \ud83d',
      '€'.repeat(23_210),
      '€'.repeat(23_211),
      'a'.repeat(70_000),
    ]
    const isRight = (text: string) => Buffer.concat([prefix, utf8(text)]).equals(joinedText(prefix, text))
    expect(texts.filter((text) => !isRight(text))).toEqual([])
    expect(Array.from({ length: 100_000 }, (_, i) => `ä${i}`).find((text) => !isRight(text))).toBeUndefined()
  })

  it('does not overwrite an earlier digest when it is called again', () => {
    const first = nativeSuite.sha256(utf8('a'))
    const before = toHex(first)
    nativeSuite.sha256(utf8('b'))
    expect(toHex(first)).toBe(before)
  })
})
