import { expect, it } from 'vitest'
import { AUTHOR_LIES } from '../../../src/sim/adversary/false-author.ts'
import type { Strategy } from '../../../src/sim/adversary/strategies.ts'
import type { Fault } from '../../../src/sim/faults/fault.ts'
import type { HistoryResult } from '../../../src/sim/history.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'
import { makePlan, type Plan } from '../../../src/sim/search/plan.ts'
import { runSeed } from '../../../src/sim/search/run-seed.ts'

const HOURS = 0.02
const ROUND_MS = 12_000
const SPREAD = ['uplink-modes.compressed', 'uplink-modes.spread', 'spreading.batches-restored']

async function run(seed: number, plan: Plan): Promise<HistoryResult['counts']> {
  const { result } = await runSeed(seed, HOURS, plan)
  expect(result.violations, `seed ${seed}`).toEqual([])
  return result.counts
}

/** Runs one round in which replica 0 fills its uplink. */
function upload(plan: Partial<Plan>, ...others: readonly Fault[]): Promise<HistoryResult['counts']> {
  const parameters = { upMbit: 0.5, uploadMs: ROUND_MS }
  const faults = [{ kind: 'congestion', at: 0, until: ROUND_MS, targets: [0], parameters } as const, ...others]
  return run(1, { n: 4, link: GOOD_LINK, rounds: [{ lastsMs: ROUND_MS, restMs: 0, faults }], ...plan })
}

it('L11: random histories with limited links reach both modes, also with liars', async () => {
  const missing = new Set([...SPREAD, 'spreading.pieces-dropped', 'adversary.false-pieces'])
  for (let seed = 1; seed <= 200 && missing.size > 0; seed++) {
    const plan = makePlan(seed, HOURS, { dense: true, limitedLinks: true })
    if (!plan.rounds[0]?.faults.some(({ parameters }) => parameters.uploadMs)) continue
    for (const name of (await run(seed, plan)).keys()) missing.delete(name)
  }
  expect([...missing]).toEqual([])
})

it('L11: a false author tells every one of its lies, and gets no correct member punished', async () => {
  const missing = new Set(AUTHOR_LIES.map((name) => `false-author.${name}`))
  for (let seed = 1; seed <= 8 && missing.size > 0; seed++) {
    for (const name of (await run(seed, makePlan(seed, HOURS, { dense: true, strategy: 'false-author' }))).keys())
      missing.delete(name)
  }
  expect([...missing]).toEqual([])
})

it.each<Strategy>(['mute-forwarder', 'false-pieces', 'fickle-status', 'withhold', 'acknowledge-early', 'censor-lane'])(
  'L11: an author spreads although the leader is Byzantine: %s',
  async (strategy) => {
    const counts = await upload({ adversaries: [{ target: 1, strategy }] })
    expect([...SPREAD, `adversary.${strategy}`].filter((name) => !counts.has(name))).toEqual([])
  },
)

it.each([
  ['restart', 0],
  ['restart', 2],
  ['disconnect', 2],
  ['one-way', 2],
] as const)('L11: spreading survives the fault `%s` at replica %i, beside a mute forwarder', async (kind, target) => {
  const fault = { kind, at: 8_000, until: 10_000, targets: [target], parameters: {} }
  const counts = await upload({ adversaries: [{ target: 3, strategy: 'mute-forwarder' }] }, fault)
  expect(counts.get('uplink-modes.spread')).toBeGreaterThan(0)
})

it('L11: spreading survives view changes', async () => {
  const counts = await upload({ organizations: 5, changePauseMs: 3_000 })
  expect(counts.get('uplink-modes.spread')).toBeGreaterThan(0)
  expect(counts.get('views-begun')).toBeGreaterThan(0)
})
