import { afterEach, expect, it, vi } from 'vitest'
import { LedgerAudit } from '../../../src/apps/evidence/ledger-audit.ts'
import { DeploymentHistory } from '../../../src/contracts/governance/code/deployment-history.ts'
import { BUILT_IN_CONTRACTS, createRuntime } from '../../../src/contracts/index.ts'
import { Memory } from '../../../src/contracts/sandbox/memory.ts'
import type { Fault } from '../../../src/sim/faults/fault.ts'
import { History } from '../../../src/sim/history.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'
import { makePlan } from '../../../src/sim/search/plan.ts'
import type { World } from '../../../src/sim/world.ts'

afterEach(() => vi.restoreAllMocks())

async function run(n: number, lastsMs: number, faults: readonly Fault[]) {
  const history = new History(4, { n, link: GOOD_LINK, deploysCode: true, rounds: [{ lastsMs, restMs: 0, faults }] })
  return { ...(await history.run(lastsMs)), world: history.world }
}

/** Audits the ledger of the first replica as `etalon ledger verify` does. */
function audited(world: World, replays: boolean) {
  const { genesis, crypto } = world
  const { ledger } = world.machine(0).running ?? expect.fail('the replica is down')
  const runtime = createRuntime({ contracts: BUILT_IN_CONTRACTS, suite: crypto.suite, genesis })
  const audit = new LedgerAudit(genesis, ledger.header(0)?.hash ?? '', runtime, replays, crypto.suite)
  audit.useState(ledger)
  const problems: string[] = []
  for (let height = 1; height <= ledger.tip().header.height; height++) {
    const record = ledger.record(height) ?? expect.fail(`block ${height} is missing`)
    const problem = audit.bodyProblem(record, ledger.receipts(height) ?? [])
    if (problem !== undefined) problems.push(problem)
  }
  return { problems, lacksContracts: audit.lacksContracts }
}

it('some generated plans deploy contract code', () => {
  const plans = Array.from({ length: 40 }, (_, seed) => makePlan(seed, 0.01))
  expect(plans.filter((plan) => plan.deploysCode).length).toBeGreaterThan(2)
})

it('code is deployed, called and queried without a violation, despite rollbacks and a power failure', async () => {
  const ambush = (at: number, target: number): Fault => {
    return { kind: 'ambush', at, until: at + 9_000, targets: [target], parameters: { accept: 0, holdMs: 100 } }
  }
  const power: Fault = { kind: 'power-all', at: 36_000, until: 36_500, targets: [0, 1, 2, 3], parameters: {} }
  const { violations, counts } = await run(4, 60_000, [ambush(15_000, 1), ambush(25_000, 2), power])
  expect(violations).toEqual([])
  for (const name of ['code.deployed', 'code.done', 'code.refused', 'code.queries', 'rollbacks'])
    expect(counts.get(name), name).toBeGreaterThan(1)
})

it('a ledger passes its audit after code was deployed, replaced and retired', async () => {
  const { violations, counts, world } = await run(1, 90_000, [])
  expect(violations).toEqual([])
  for (const name of ['code.replaced', 'code.retired', 'code.done']) expect(counts.get(name), name).toBeGreaterThan(2)
  for (const replays of [false, true]) expect(audited(world, replays)).toEqual({ problems: [], lacksContracts: false })
})

it('the check at the end of a run detects a header whose contract-set hash does not match the active contracts', async () => {
  vi.spyOn(DeploymentHistory.prototype, 'at').mockImplementation(() => new Map())
  const { violations } = await run(1, 15_000, [])
  expect(violations[0]?.detail).toMatch(/^block \d+ names contracts that were not in force$/)
})

it('the simulator detects, through a contract query, a sandbox that leaks a variable between calls', async () => {
  const { restore } = Memory.prototype
  const images = new Map<Memory, unknown>()
  vi.spyOn(Memory.prototype, 'restore').mockImplementation(function (this: Memory, image) {
    if (image.size === 0 || image !== images.get(this)) restore.call(this, image)
    images.set(this, image)
  })
  // A single replica agrees with itself, so only the query can tell.
  const { violations } = await run(1, 30_000, [])
  expect(violations[0]?.kind).toBe('code')
})
