import { afterEach, describe, expect, it, vi } from 'vitest'
import { LightClient } from '../../../src/client/light-client.ts'
import type { Round } from '../../../src/sim/faults/fault.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'
import { makePlan, type Plan, SCENARIO_SEEDS, SCENARIOS } from '../../../src/sim/search/plan.ts'
import { runSeed } from '../../../src/sim/search/run-seed.ts'

async function run(plan: Partial<Plan>, round: Partial<Round> = {}) {
  const rounds = [{ lastsMs: 1_000, restMs: 0, faults: [], ...round }]
  return (await runSeed(1, 1, { n: 4, link: GOOD_LINK, rounds, ...plan })).result
}

afterEach(() => vi.restoreAllMocks())

it("without `--dense`, every scenario has a seed assigned, and in both modes a seed's plan uses its assigned scenario", () => {
  expect(Object.values(SCENARIO_SEEDS.plain).sort()).toEqual([...SCENARIOS].sort())
  for (const dense of [false, true]) {
    const scenarios = SCENARIO_SEEDS[dense ? 'dense' : 'plain']
    for (let seed = 20; seed < 40; seed++) {
      const plan = JSON.stringify(makePlan(seed, 0.1, { dense }))
      const same = SCENARIOS.filter((scenario) => JSON.stringify(makePlan(seed, 0.1, { dense, scenario })) === plan)
      if (scenarios[seed - 20] !== undefined) expect(same).toContain(scenarios[seed - 20])
      else expect(same).toEqual([])
    }
  }
})

it('R7: two colluding leaders in a row, among seven replicas, cannot overturn a decided value by hiding their votes', async () => {
  const adversaries = [1, 2].map((target) => ({ target, strategy: 'collude' as const }))
  const { violations, counts } = await run({ n: 7, adversaries })
  expect(violations).toEqual([])
  expect(counts.get('coalition.hidden-votes')).toBeGreaterThan(0)
  expect(counts.get('coalition.syncs')).toBeGreaterThan(0)
})

it.each([
  ['restart', undefined],
  ['upload', 'acknowledge-early'],
  ['upload', 'feign-catching-up'],
] as const)(
  'L9: flow control copes with a limited link in the case `%s` (Byzantine strategy: %s)',
  async (kind, strategy) => {
    const adversaries = strategy === undefined ? [] : [{ target: 2, strategy }]
    const { violations, counts } = await run({ adversaries }, { loaded: { kind, target: 0, mbit: 1 } })
    expect(violations).toEqual([])
    expect(counts.get(`flow-checked.${kind}`)).toBe(1)
  },
)

it('V3: a view change is safe even if the leader votes in both the old and the new view', async () => {
  const adversaries = [{ target: 1, strategy: 'straddle-views' as const }]
  const { violations, counts } = await run({ organizations: 5, changePauseMs: 500, adversaries })
  expect(violations).toEqual([])
  expect(counts.get('view-borders-attacked')).toBeGreaterThan(0)
  expect(counts.get('rejected.bad-signature')).toBeGreaterThan(0)
})

describe('T3: a recovery that discards final blocks', () => {
  const leftBehind = { survivor: 0, receipts: 4, overlooked: 2, returnsEarly: false, isPublished: true }

  it('halts the replica that holds those blocks, while the SDK keeps reading its own writes', async () => {
    const { violations, counts } = await run({}, { leftBehind })
    expect(violations).toEqual([])
    expect(counts.get('left-behind.blocks')).toBeGreaterThanOrEqual(leftBehind.receipts)
    expect(counts.get('halts.replica/left-behind')).toBe(1)
  })

  it('causes a violation if a client still accepts receipts from those blocks', async () => {
    vi.spyOn(LightClient.prototype, 'headerProblem').mockReturnValue(undefined)
    const { violations } = await run({}, { leftBehind })
    expect(violations[0]).toMatchObject({ kind: 'client', detail: 'the SDK accepts a receipt that was left behind' })
  })
})
