import { expect, it } from 'vitest'
import { Random } from '../../src/base/random.js'
import { KeyCache } from '../../src/crypto/key-cache.js'

function cacheOf(size: number) {
  const random = new Random(1)
  const cache = new KeyCache<string>(size, () => random.below(1_000) / 1_000)
  /** Uses the keys in turn, and returns how many were kept. */
  return (from: number, to: number): number => {
    let kept = to - from
    for (let key = from; key < to; key++) {
      const load = () => {
        kept -= 1
        return `key ${key}`
      }
      if (cache.get(`${key}`, load) !== `key ${key}`) expect.fail(`another key for ${key}`)
    }
    return kept
  }
}

it('keeps a fleet that fits', () => {
  const round = cacheOf(100)
  expect([round(0, 100), round(0, 100)]).toEqual([0, 100])
})

it('keeps nearly as many keys as it has room for, and no more, if a larger fleet sends in turn', () => {
  const round = cacheOf(1_000)
  const kept = Array.from({ length: 12 }, () => round(0, 4_000)).slice(1)
  expect(Math.min(...kept)).toBeGreaterThan(750)
  expect(Math.max(...kept)).toBeLessThanOrEqual(1_000)
})

it('turns to another fleet', () => {
  const round = cacheOf(100)
  round(0, 100)
  expect(Array.from({ length: 100 }, () => round(100, 150)).at(-1)).toBeGreaterThan(45)
})

it('keeps no invalid key', () => {
  const cache = new KeyCache<string>(1)
  expect([cache.get('a', () => undefined), cache.get('b', () => 'b'), cache.get('b', () => 'again')]).toEqual([
    undefined,
    'b',
    'b',
  ])
})
