import { expect, it } from 'vitest'
import { median } from '../../src/base/median.js'

it.each([
  [[], 0],
  [[7], 7],
  [[100, 9, 20], 20],
  [[4, -1, 10, 1], 2.5],
])('the median of %j is %d', (values, expected) => {
  expect(median(Object.freeze(values))).toBe(expected)
})
