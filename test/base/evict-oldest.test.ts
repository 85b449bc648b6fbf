import { expect, it } from 'vitest'
import { evictOldest } from '../../src/base/evict-oldest.ts'

it.each([
  [5, [3, 1, 2]],
  [3, [3, 1, 2]],
  [2, [1, 2]],
  [1, [2]],
  [0, []],
])('keeps the newest %d entries of a set or map', (sizeMax, kept) => {
  for (const entries of [new Set([3, 1, 2]), new Map([3, 1, 2].map((key) => [key, 'value']))]) {
    evictOldest(entries, sizeMax)
    expect([...entries.keys()]).toEqual(kept)
  }
})
