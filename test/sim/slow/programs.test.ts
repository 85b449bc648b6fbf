import { afterEach, expect, it, vi } from 'vitest'
import { ReplicaCore } from '../../../src/consensus/index.ts'
import { OrderedCalls } from '../../../src/replica/intake/ordered-calls.ts'
import type { Fault } from '../../../src/sim/faults/fault.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'
import { runSeed } from '../../../src/sim/search/run-seed.ts'

afterEach(() => vi.restoreAllMocks())

/** Only one replica learns that a block is decided, and it is then cut off. */
const faults = [1, 0, 2].map((target, i): Fault => {
  return {
    kind: 'ambush',
    at: 4_000 * i,
    until: 4_000 * i + 3_500,
    targets: [target],
    parameters: { accept: 1, holdMs: 30 },
  }
})

async function run(changes = {}, seed = 1) {
  const rounds = [{ lastsMs: 12_000, restMs: 0, faults }]
  const adversaries = [{ target: 3, strategy: 'replay' as const }]
  const link = { ...GOOD_LINK, delayMs: 5, jitterMs: 10 }
  return (await runSeed(seed, 1, { n: 4, link, rounds, adversaries, embeds: true, gatheredMax: 4, ...changes })).result
}

it('L8, F2: calls keep their order and reads are fresh, despite a lying replica, leader changes and view changes', async () => {
  const { violations, counts } = await run({ organizations: 5, changePauseMs: 500 }, 5)
  expect(violations).toEqual([])
  for (const name of ['calls', 'withdrawn', 'reads', 'reads-behind', 'lies'])
    expect(counts.get(`programs.${name}`), name).toBeGreaterThan(1)
  for (const name of ['regency-changes', 'views-begun']) expect(counts.get(name), name).toBeGreaterThan(0)
})

it('the checker detects stale reads if voters wrongly report their final height as the read index', async () => {
  vi.spyOn(ReplicaCore.prototype, 'readIndex').mockImplementation(function (this: ReplicaCore) {
    return this.status().finalized
  })
  expect((await run()).violations[0]?.kind).toBe('stale-read')
})

it('the checker detects a call that overtakes earlier calls from the same caller', async () => {
  const { enqueue } = OrderedCalls.prototype
  let count = 0
  vi.spyOn(OrderedCalls.prototype, 'enqueue').mockImplementation(function (this: OrderedCalls, call, onOutcome) {
    return enqueue.call(this, { ...call, caller: `${count++}` }, onOutcome)
  })
  expect((await run()).violations[0]?.kind).toBe('reordered')
})
