import { describe, expect, it } from 'vitest'
import { FIRST_RUN, NOT_FOUND } from '../first-runs.ts'
import { HISTORIES } from '../histories.ts'
import { PLANT_NAMES } from '../plants.ts'
import { walkMany, walkWith } from '../searches.ts'
import { modelOf } from '../state.ts'
import { VARIANTS } from '../variants.ts'
import { replay, walkOnce } from '../walk.ts'

describe('the scripted history', () => {
  it.each(HISTORIES)(
    '$name is safe with all rules, and unsafe if one rule is removed ($plant)',
    ({ scope, actions, plant, broken }) => {
      expect(replay(modelOf(scope, 4), actions)).toBe('')
      expect(replay(modelOf({ ...scope, plant }, 4), actions, broken)).toContain(broken)
    },
  )
})

describe('the planted bug', () => {
  it.each(PLANT_NAMES.filter((name) => !NOT_FOUND.includes(name)))('%s is detected', (name) => {
    const run = FIRST_RUN[name] ?? expect.fail('first-runs.ts names no run')
    expect(walkOnce(walkWith(name), run).broken).not.toBe('')
  })
})

describe('random walks through the model without a planted bug', () => {
  it.each(VARIANTS)('find no violation: $name', ({ walk }) => {
    const runs = walk.beginning === undefined ? 500 : 60
    // The search must reach decisions to be meaningful.
    expect(walkMany(walk, { first: 1, runs })).toBeGreaterThan(runs / 2)
  })
})
