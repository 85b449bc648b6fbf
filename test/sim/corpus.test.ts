import { expect, it } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { LASTING } from '../../src/sim/faults/fault.ts'
import { Corpus, mutatePlan } from '../../src/sim/search/corpus.ts'
import { makePlan, type Plan } from '../../src/sim/search/plan.ts'

const lastingOf = ({ rounds }: Plan): readonly string[] =>
  rounds
    .flatMap(({ faults }) => faults.filter(({ kind }) => LASTING.includes(kind)))
    .map(({ kind, targets }) => `${kind} ${targets}`)
    .sort()

it('a mutated plan is valid: it has no additional permanent failures, and every fault lies within its round', () => {
  const random = new Random(5)
  let changed = 0
  for (let seed = 1; seed <= 300; seed++) {
    const plan = makePlan(seed, 0.5, { dense: true })
    const mutated = mutatePlan(plan, makePlan(seed + 1, 0.5, { dense: true }), random)
    expect(lastingOf(plan)).toEqual(lastingOf(mutated))
    if (JSON.stringify(mutated) !== JSON.stringify(plan)) changed += 1
    for (const { faults, lastsMs } of mutated.rounds) {
      const isValid = faults.every(
        ({ at, until, targets }) => at >= 0 && until <= lastsMs && targets.every((target) => target < plan.n),
      )
      expect(isValid, `seed ${seed}`).toBe(true)
    }
  }
  expect(changed).toBeGreaterThan(250)
})

it('the fuzzing corpus counts the new states that each plan reaches, and proposes the same mutated plan for the same seed', () => {
  const corpus = new Corpus()
  expect(corpus.propose(1)).toBeUndefined()
  expect(corpus.learn(makePlan(1, 0.1), ['a', 'b'])).toBe(2)
  expect(corpus.learn(makePlan(2, 0.1), ['b'])).toBe(0)
  expect(corpus.propose(7)).toEqual(corpus.propose(7))
  expect([...corpus.states]).toEqual([
    ['a', 1],
    ['b', 2],
  ])
})
