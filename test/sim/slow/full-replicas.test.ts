import { expect, it } from 'vitest'
import { History } from '../../../src/sim/history.ts'
import { makePlan, type Plan } from '../../../src/sim/search/plan.ts'

/** Its clients send enough transactions for pruning to begin. */
const SEED = 21

/** Replica 2 is away for so long that the others can prune the blocks that it lacks. */
const away = {
  lastsMs: 160_000,
  restMs: 20_000,
  faults: [{ kind: 'kill' as const, at: 10_000, until: 159_000, targets: [2], parameters: {} }],
}

async function run(pruneWaitMs: number) {
  const snapshots = { everyBlocks: 2, retainBlocks: 1, careMs: 5_000, full: [2], pruneWaitMs }
  const plan: Plan = { n: 4, link: makePlan(1, 0.03).link, rounds: [away], snapshots, parameters: { window: 2 } }
  const history = new History(SEED, plan)
  const { violations, counts } = await history.run(away.lastsMs + away.restMs)
  expect(violations).toEqual([])
  return { counts, machine: history.world.machine(2) }
}

it('rule H1: a full replica keeps its blocks when the others prune past its tip', async () => {
  const { counts, machine } = await run(0)
  expect(counts.get('snapshot.installed')).toBeGreaterThan(0)
  expect(counts.get('history.pruned-in-spite')).toBeGreaterThan(0)
  expect(machine.held).toMatchObject([{ from: 1 }, {}])
})

it('rule H3: a full replica misses no block while offline if the others postpone pruning until it returns', async () => {
  const { counts, machine } = await run(86_400_000)
  expect(counts.get('blocks-pruned')).toBeGreaterThan(0)
  expect(counts.get('history.pruned-in-spite')).toBeUndefined()
  expect(machine.held).toMatchObject([{ from: 1 }])
})
