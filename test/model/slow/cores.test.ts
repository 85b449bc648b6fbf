import { describe, expect, it } from 'vitest'
import { CORE_VARIANTS, driveCores } from '../searches.ts'

describe('real consensus cores', () => {
  it.each(CORE_VARIANTS)('vote and decide as the model does: $name', ({ walk }) => {
    const runs = walk.beginning === undefined ? 60 : 4
    const counts = driveCores(walk, { first: 1, runs })
    expect(counts.accept).toBeGreaterThanOrEqual(runs)
    if (walk.beginning === undefined) expect(Math.min(...Object.values(counts))).toBeGreaterThan(runs / 2)
  })

  it.each([
    ['write-quorum', 'no lock on'],
    ['highest-lock-only', 'the model sends another STOPDATA'],
    ['sync-ignores-locks', 'the model forbids {"kind":"write"'],
  ] as const)('disagree with a model that has the bug %s', (plant, difference) => {
    const walk = { scope: { change: 0, w: 2, plant }, progress: false, only: 'none' } as const
    expect(() => driveCores(walk, { first: 1, runs: 300 })).toThrow(difference)
  })
})
