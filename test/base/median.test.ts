import { expect, it } from 'vitest'
import { median, upperMedian } from '../../src/base/median.ts'

it.each([
  [[], 0],
  [[7], 7],
  [[100, 9, 20], 20],
  [[4, -1, 10, 1], 2.5],
])('the median of %j is %d', (values, expected) => {
  expect(median(Object.freeze(values))).toBe(expected)
})

it.each([
  [[], undefined],
  [[7], 7],
  [[100, 9, 20], 20],
  [[4, -1, 10, 1], 4],
])('the upper median of %j is %s', (values, expected) => {
  expect(upperMedian(Object.freeze(values))).toBe(expected)
})
