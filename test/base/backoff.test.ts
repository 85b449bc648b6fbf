import { expect, it } from 'vitest'
import { backoff, nextBackoff } from '../../src/base/backoff.ts'

it('doubles the wait with each failure, up to the limit', () => {
  expect([0, 1, 2, 3, 4].map((failures) => backoff(50, failures, 300))).toEqual([50, 100, 200, 300, 300])
})

it('applies a limit that is below the first wait', () => {
  expect(backoff(50, 0, 20)).toBe(20)
})

it('stays at the limit after so many failures that the power overflows', () => {
  expect(backoff(50, 5_000, 300)).toBe(300)
})

it('has no limit by default, and does not round', () => {
  expect(backoff(0.75, 40)).toBe(824_633_720_832)
  expect(nextBackoff(0.75)).toBe(1.5)
})

it('gives the same waits to a caller that stores its wait as to one that counts failures', () => {
  let waitMs = 33.3
  for (let failures = 1; failures <= 10; failures++) {
    waitMs = nextBackoff(waitMs, 5_000)
    expect(waitMs).toBe(backoff(33.3, failures, 5_000))
  }
  expect(waitMs).toBe(5_000)
})
