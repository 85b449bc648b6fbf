import { expect, it } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { checkBlame } from '../../src/sim/checks/blame-check.ts'
import { GOOD_LINK } from '../../src/sim/network.ts'
import { makePlan } from '../../src/sim/search/plan.ts'
import { runSeed } from '../../src/sim/search/run-seed.ts'
import { World } from '../../src/sim/world.ts'

it('L11: a random history with an upload compresses and spreads, although a forwarder lies', async () => {
  const { result } = await runSeed(5, 0.003, makePlan(5, 0.003, { dense: true, strategy: 'false-pieces' }))
  expect(result.violations).toEqual([])
  const reached = ['uplink-modes.compressed', 'uplink-modes.spread', 'spreading.batches-restored', 'rejected.bad-piece']
  expect(reached.filter((name) => !result.counts.has(name))).toEqual([])
})

it('banning or throttling a correct member is a violation, but punishing a faulty one is not', () => {
  const world = new World({ n: 4, random: new Random(1), link: GOOD_LINK })
  world.machine(3).faulty = true
  for (const peer of [2, 3]) {
    checkBlame(world, world.machine(0), { peer }, 'peer banned')
    checkBlame(world, world.machine(0), { peer, class: 'pieces' }, 'peer paused')
  }
  expect(world.violations.map(({ detail }) => detail)).toEqual([
    'replica 2 is correct, but: peer banned',
    'replica 2 is correct, but: peer paused',
  ])
})
