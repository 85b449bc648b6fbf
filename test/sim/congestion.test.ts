import { expect, it } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { Workload } from '../../src/sim/clients/workload.ts'
import { Congestion } from '../../src/sim/faults/congestion.ts'
import { GOOD_LINK } from '../../src/sim/network.ts'
import { makePlan, type PlanOptions } from '../../src/sim/search/plan.ts'
import { World } from '../../src/sim/world.ts'

it('some ordinary fault plans limit bandwidth, but `--dense` plans do so only with `--limited-links`', () => {
  const limited = (options: PlanOptions): number =>
    Array.from({ length: 40 }, (_, seed) => makePlan(seed, 0.01, options)).filter(({ lines }) => lines).length
  expect(limited({})).toBeGreaterThan(4)
  expect(limited({})).toBeLessThan(20)
  expect(limited({ dense: true })).toBe(0)
  expect(limited({ dense: true, limitedLinks: true })).toBe(40)
})

it('adding congestion without an upload leaves the rest of a plan unchanged', () => {
  const { lines: _, rounds, ...rest } = makePlan(4, 0.2, { dense: true, limitedLinks: true })
  const others = rounds.map((round) => ({ ...round, faults: round.faults.filter(({ kind }) => kind !== 'congestion') }))
  expect({ ...rest, rounds: others }).toEqual(makePlan(4, 0.2, { dense: true }))
})

it('the congestion fault delays uploaded transactions until it is healed', async () => {
  const random = new Random(1)
  const world = new World({ n: 2, random, link: GOOD_LINK })
  const workload = new Workload(world, random, () => undefined)
  const congestion = new Congestion(world, workload, [{ upMbit: 10 }])
  for (const machine of world.machines) world.start(machine)
  world.scheduler.after(1, () => undefined)
  await world.scheduler.runUntil(7_000)
  congestion.begin({ kind: 'congestion', at: 0, until: 500, targets: [0], parameters: { upMbit: 0.05, uploads: 5 } })
  await world.scheduler.runUntil(7_500)
  expect(workload.acknowledged.size).toBe(0)
  congestion.heal()
  await world.scheduler.runUntil(8_000)
  expect(workload.acknowledged.size).toBe(5)
})
