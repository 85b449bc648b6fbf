import { describe, expect, it } from 'vitest'
import { exhaust } from '../exhaust.js'
import { FIRST_RUN, NOT_FOUND } from '../first-runs.js'
import { HISTORIES } from '../histories.js'
import { PLANT_NAMES } from '../plants.js'
import { bounds, walkMany, walkWith } from '../searches.js'
import { modelOf } from '../state.js'
import { VARIANTS } from '../variants.js'
import { replay, walkOnce } from '../walk.js'

describe('written histories', () => {
  it.each(HISTORIES)(
    '$name is safe under the rules, and not without one ($plant)',
    ({ scope, actions, plant, broken }) => {
      expect(replay(modelOf(scope, 4), actions)).toBe('')
      expect(replay(modelOf({ ...scope, plant }, 4), actions, broken)).toContain(broken)
    },
  )
})

describe('planted bugs', () => {
  it.each(PLANT_NAMES.filter((name) => !NOT_FOUND.includes(name)))('%s is detected', (name) => {
    const run = FIRST_RUN[name] ?? expect.fail('first-runs.ts names no run')
    expect(walkOnce(walkWith(name), run).broken).not.toBe('')
  })
})

describe('random walks under the rules', () => {
  it.each(VARIANTS)('find no violation: $name', ({ walk }) => {
    const runs = walk.beginning === undefined ? 500 : 60
    // The search must reach decisions to be meaningful.
    expect(walkMany(walk, { first: 1, runs })).toBeGreaterThan(runs / 2)
  })
})

describe('an exhaustive search within bounds', () => {
  it('finds no violation with one height, two values and two regencies', () => {
    const found = exhaust(bounds({}, 0, 4_000_000))
    expect(found.broken).toBe('')
    expect(found.exhausted).toBe(true)
    expect(found.certificates).toBeGreaterThan(1000)
  })

  it.each([
    ['no-bar', 1],
    ['lock-unsynced', 0],
    ['values-unsynced', 0],
    ['accept-quorum', 0],
    ['write-before-regency', 1],
  ] as const)('shows %s', (plant, crashes) => {
    expect(exhaust(bounds({ plant, byz: 2 }, crashes, 60_000)).broken).not.toBe('')
  })
})
