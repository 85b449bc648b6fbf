import { expect, it } from 'vitest'
import { KeyCache } from '../../../src/base/crypto/key-cache.ts'

function cacheOf(size: number) {
  const cache = new KeyCache<string>(size)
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

it('the key cache never reloads a key if all keys fit', () => {
  const round = cacheOf(100)
  expect([round(0, 100), round(0, 100)]).toEqual([0, 100])
})

it.each([1_100, 1_500, 2_000, 4_000, 20_000])(
  'a key cache for 1,000 keys gets 1,000 hits per round instead of thrashing when %i keys are used in turn',
  (fleet) => {
    const round = cacheOf(1_000)
    expect(Array.from({ length: 8 }, () => round(0, fleet))).toEqual([0, ...Array(7).fill(1_000)])
  },
)

it('the key cache evicts old keys when a different set of keys comes into use', () => {
  const round = cacheOf(100)
  round(0, 100)
  expect(Array.from({ length: 100 }, () => round(100, 150)).at(-1)).toBe(50)
})

it('the key cache does not use up a slot for a key that fails to load', () => {
  const cache = new KeyCache<string>(1)
  expect([cache.get('a', () => undefined), cache.get('b', () => 'b'), cache.get('b', () => 'again')]).toEqual([
    undefined,
    'b',
    'b',
  ])
})
