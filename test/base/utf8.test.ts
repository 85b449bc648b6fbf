import { isUtf8 } from 'node:buffer'
import { expect, it } from 'vitest'
import { fromUtf8 } from '../../src/base/bytes.ts'

it('fromUtf8 decodes only well-formed UTF-8, preserving byte order marks and replacement characters', () => {
  const edges = [0, 0x7f, 0x80, 0x90, 0xa0, 0xbb, 0xbd, 0xbf, 0xc0, 0xc2, 0xe0, 0xed, 0xef, 0xf0, 0xf4, 0xff]
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
  const wrong = []
  // Node decodes longer input with other code.
  for (const bytes of [Buffer.alloc(4), Buffer.alloc(100, 'a')]) {
    for (let n = 0; n < 16 ** 4; n++) {
      for (let i = 0; i < 4; i++) bytes[bytes.length - 4 + i] = edges[(n >> (4 * i)) & 15]
      if (fromUtf8(bytes) !== (isUtf8(bytes) ? decoder.decode(bytes) : undefined)) wrong.push(bytes.toString('hex'))
    }
  }
  expect(wrong).toEqual([])
})
