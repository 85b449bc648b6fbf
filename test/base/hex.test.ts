import { expect, it } from 'vitest'
import { fromHex, toHex } from '../../src/base/bytes.ts'

it('toHex and fromHex round-trip every byte value', () => {
  const bytes = Uint8Array.from({ length: 256 }, (_, byte) => byte)
  expect(fromHex(toHex(bytes))).toEqual(bytes)
  expect(fromHex('')).toEqual(new Uint8Array())
})

it.each(['0', '000', 'AB', '0g', 'g0', '0:', '/0', ' 0', '0\u0130', '\u{1f600}'])('fromHex rejects %j', (text) => {
  expect(fromHex(text)).toBeUndefined()
})

it('fromHex rejects a string of the wrong length', () => {
  expect([fromHex('00', 2), fromHex('0000', 1)]).toEqual([undefined, undefined])
})
