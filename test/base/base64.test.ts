import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { fromBase64, toBase64 } from '../../src/base/bytes.ts'

it('base64 round-trips any bytes', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      expect(toBase64(bytes)).toBe(Buffer.from(bytes).toString('base64'))
      expect(fromBase64(toBase64(bytes))).toEqual(bytes)
    }),
  )
})

// Contracts refuse these, so accepting one would change the results of stored ledgers.
it.each([
  'QQ',
  'QQ=',
  'QQ===',
  'QR==',
  'QUJ=',
  'Q',
  '====',
  'QQ==QQ==',
  ' QQ==',
  'QQ==\n',
  'Q Q==',
  '-_8=',
  'QŁ==',
  null,
  1234,
])('fromBase64 refuses %j, which `toBase64` never returns', (text) =>
  expect(fromBase64(text as string)).toBeUndefined(),
)
