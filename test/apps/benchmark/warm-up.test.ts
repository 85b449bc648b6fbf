import { expect, it } from 'vitest'
import { settleMs } from '../../../src/apps/benchmark/run.ts'

it.each([
  ['no warm-up', 0, 1, 0],
  ['a very short warm-up', 500, 1, 500],
  ['a fixed warm-up', 60_000, 58_300, 2_000],
  ['a warm-up that reached a steady state shortly before its time limit', 45_000, 40_000, 5_000],
  ['a warm-up that reached a steady state early', 900_000, 40_000, 10_000],
])(
  'the benchmark computes how long to run at the target load before it starts measuring, given %s',
  (_, warmUpMs, passedMs, expected) => {
    expect(settleMs(warmUpMs, passedMs)).toBe(expected)
  },
)
