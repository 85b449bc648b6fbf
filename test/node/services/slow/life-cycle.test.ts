import { randomInt } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { shortOrLong } from '../../../support/search.ts'
import { SAVE_STYLES } from '../life-cycle/database.ts'
import { runHistory } from '../life-cycle/history.ts'
import { CHUNK_KINDS, drawPlan, ENDINGS, type Kind, OBSERVER, type Step } from '../life-cycle/plan.ts'
import { KINDS } from '../life-cycle/steps.ts'

/** `ETALON_SEEDS` sets the number of histories, and `ETALON_FIRST_SEED` the seed of the first. */

const seedsFrom = (first: number, count: number): number[] => Array.from({ length: count }, (_, i) => first + i)

const SAMPLE = { first: 8, count: 16 }
const FIRST_SEED = Number(process.env.ETALON_FIRST_SEED ?? shortOrLong(SAMPLE.first, randomInt(1_000, 2 ** 31)))
const COUNT = Number(process.env.ETALON_SEEDS ?? shortOrLong(SAMPLE.count, 200))

it.each(seedsFrom(FIRST_SEED, COUNT))(
  'services equal the model, and only diverged ones halt: seed %i',
  async (seed) => {
    await expect(runHistory(seed)).resolves.toBeUndefined()
  },
)

describe('the fixed sample', () => {
  const plans = seedsFrom(SAMPLE.first, SAMPLE.count).map(drawPlan)
  const steps = plans.flatMap((plan) => plan.steps)

  it('has every kind of step', () => {
    expect(new Set(steps.map(({ kind }) => kind))).toEqual(new Set(KINDS))
  })

  it('has every way to save, to end a service, and to damage a checkpoint', () => {
    expect(new Set(plans.map(({ styles }) => styles[0]))).toEqual(new Set(SAVE_STYLES))
    expect(new Set(steps.flatMap((step) => (step.kind === 'restart' ? step.how : [])))).toEqual(new Set(ENDINGS))
    const damages = steps.flatMap((step) => (step.kind === 'damage' ? `${step.how} ${step.file}` : []))
    expect(new Set(damages)).toEqual(new Set(CHUNK_KINDS.flatMap((file) => [`flip ${file}`, `delete ${file}`])))
  })

  it('strikes the observer too', () => {
    const kinds = steps.filter((step) => 'node' in step && step.node === OBSERVER).map(({ kind }) => kind)
    expect(kinds).toEqual(expect.arrayContaining(['restart', 'wipe', 'damage', 'diverge', 'repair']))
  })

  it.each<Kind[]>([
    ['prune', 'backup', 'restore'],
    ['prune', 'backup', 'restore-all'],
    ['diverge', 'checkpoint', 'restart'],
    ['checkpoint', 'checkpoint', 'repair'],
  ])('has a history with %s, then %s, then %s', (...kinds) => {
    const countInOrder = (history: readonly Step[]): number =>
      history.reduce((found, { kind }) => found + Number(kind === kinds[found]), 0)
    expect(plans.map((plan) => countInOrder(plan.steps))).toContain(kinds.length)
  })
})
