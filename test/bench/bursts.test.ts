import { expect, it } from 'vitest'
import { changeOf } from '../../bench/report/bursts.ts'

it("the burst benchmark computes the ratio within each before/after pair of bursts, so that changes in the machine's speed cancel out", () => {
  const after = [90, 220, 300, 480, 50]
  const pairs = [100, 200, 300, 400, 500].map((tps, i) => [{ tps }, { tps: after[i] }])
  expect(changeOf(pairs, 'tps')).toEqual({ before: 300, after: 220, ratio: 1, low: 0.9, high: 1.1 })
})
