import { expect, it } from 'vitest'
import { FAULT_KINDS, LASTING } from '../../src/sim/faults/fault.ts'
import { makePlan, type Plan } from '../../src/sim/search/plan.ts'
import { ddmin, SHRINK_RUNS_MAX, shrinkPlan } from '../../src/sim/search/shrink.ts'

it('delta debugging (ddmin) keeps only the elements that are needed to reproduce a failure', async () => {
  const items = Array.from({ length: 40 }, (_, i) => i)
  const needs = (needed: readonly number[]) => async (some: readonly number[]) => needed.every((i) => some.includes(i))
  expect(await ddmin(items, needs([7]))).toEqual([7])
  expect(await ddmin(items, needs([3, 21, 39]))).toEqual([3, 21, 39])
  expect(await ddmin(items, needs([]))).toEqual([])
})

it('shrinking reduces a failing plan to the fault that causes the failure, within a limited number of runs', async () => {
  const plan = makePlan(8, 1, { dense: true, voters: 4 })
  const [wanted] = plan.rounds.flatMap(({ faults }) => faults.filter(({ kind }) => kind === 'power-all'))
  expect(wanted).toBeDefined()
  let runs = 0
  const stillFails = async (smaller: Plan): Promise<boolean> => {
    runs += 1
    return smaller.rounds.some(({ faults }) => faults.some(({ kind, at }) => kind === 'power-all' && at === wanted?.at))
  }
  const small = await shrinkPlan(plan, stillFails)
  const faults = small.rounds.flatMap((round) => round.faults)
  expect(faults).toMatchObject([{ kind: 'power-all', at: wanted?.at }])
  expect(faults[0]?.until).toBeLessThan(wanted?.until ?? 0)
  expect(small.rounds).toHaveLength(1)
  expect(runs).toBeLessThanOrEqual(SHRINK_RUNS_MAX)
})

it('generated plans are valid and contain every kind of fault', () => {
  const kinds = new Set<string>()
  for (let seed = 1; seed <= 200; seed++) {
    const plan = makePlan(seed, 1, { dense: true, limitedLinks: seed % 4 === 0 })
    const f = Math.floor((plan.n - 1) / 3)
    const faults = plan.rounds.flatMap((round) => round.faults.map((fault) => ({ ...fault, lastsMs: round.lastsMs })))
    const bad = new Set<number>()
    for (const { kind, at, until, targets, lastsMs } of faults) {
      kinds.add(kind)
      if (at >= until || until > lastsMs || targets.length === 0) expect.fail(`seed ${seed}: ${kind} at ${at}`)
      if (LASTING.includes(kind)) for (const target of targets) bad.add(target)
    }
    expect(bad.size).toBeLessThanOrEqual(f)
  }
  expect([...kinds].sort()).toEqual([...FAULT_KINDS].sort())
})
