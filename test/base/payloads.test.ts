import { deflateRawSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { concatBytes, utf8 } from '../../src/base/bytes.ts'
import { Payloads, READING_BYTES } from '../../src/base/payloads.ts'

const many = <T>(draw: () => T): T[] => Array.from({ length: 300 }, draw)
const shrinkageOf = (bytes: Uint8Array): number => bytes.length / deflateRawSync(bytes).length

it.each([0, 1, 301, 4_000, 70_001])('draws random payloads of %i bytes', (length) => {
  const payloads = new Payloads(1)
  const lengths = many(() => [payloads.text('random', length).length, payloads.bytes('random', length).length])
  expect(new Set(lengths.flat())).toEqual(new Set([length]))
})

it('draws bytes that cannot be compressed, and base64 that loses only its quarter', () => {
  const payloads = new Payloads(1)
  expect(shrinkageOf(concatBytes(...many(() => payloads.bytes('random', 1_000))))).toBeLessThan(1)
  expect(shrinkageOf(utf8(many(() => payloads.text('random', 1_000)).join('')))).toBeLessThan(4 / 3)
})

it('draws readings of many meters, which compress no better than real ones', () => {
  const payloads = new Payloads(1)
  const readings = many(() => payloads.text('readings', 0))
  const records = readings.map((text) =>
    text
      .split('|', 3)
      .slice(1)
      .map((json) => JSON.parse(json)),
  )
  expect(new Set(records.map(([{ MS }]) => MS)).size).toBeGreaterThan(280)
  expect(new Set(records.map(([, { SD }]) => SD)).size).toBe(300)
  const all = utf8(readings.join(''))
  expect(Math.abs(all.length / readings.length - READING_BYTES)).toBeLessThan(5)
  expect(shrinkageOf(all)).toBeLessThan(5.6)
})

it('draws the same payloads from the same seed only', () => {
  const first = (seed: number): string => new Payloads(seed).text('random', 100)
  expect(first(1)).toBe(first(1))
  expect(first(1)).not.toBe(first(2))
})
