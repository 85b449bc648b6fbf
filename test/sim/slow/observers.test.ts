import { afterEach, expect, it, vi } from 'vitest'
import type { Fault } from '../../../src/sim/faults/fault.ts'
import { History } from '../../../src/sim/history.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'
import { run } from '../../../src/sim/program.ts'
import { makePlan } from '../../../src/sim/search/plan.ts'

afterEach(() => vi.restoreAllMocks())

const QUIET = { n: 1, observers: 1, link: GOOD_LINK, rounds: [{ lastsMs: 2_000, restMs: 0, faults: [] }] }

it('observers reach the same headers as the voters, despite crashes, a leader change and a view change', async () => {
  const faults: readonly Fault[] = [
    { kind: 'kill', at: 1_000, until: 12_000, targets: [1, 4], parameters: {} },
    { kind: 'power', at: 9_000, until: 28_000, targets: [5], parameters: {} },
    { kind: 'partition', at: 15_000, until: 30_000, targets: [6], parameters: {} },
  ]
  const rounds = [{ lastsMs: 30_000, restMs: 0, faults }]
  const history = new History(1, { ...QUIET, n: 4, observers: 3, organizations: 5, changePauseMs: 10_000, rounds })
  const { violations, counts, height } = await history.run(60_000)
  expect(violations).toEqual([])
  expect(counts.get('regency-changes')).toBeGreaterThan(0)
  expect(counts.get('views-begun')).toBeGreaterThan(0)
  const observers = history.world.machines.filter(({ observer }) => observer !== undefined)
  expect(observers.map(({ starts }) => starts)).toEqual([2, 2, 1])
  const voter = history.world.correct()[0].running
  for (const { running } of observers) {
    expect(running.ledger.header(height).hash).toBe(voter.ledger.header(height).hash)
    expect(running.replica.status().observer).toEqual({ lagMs: 0, executedFrom: 1 })
    expect(running.replica.status().observers ?? []).toEqual([])
  }
})

it('the simulator reports an observer that does not catch up', async () => {
  const history = new History(1, QUIET)
  history.world.network.withhold = (_, to) => to === 1
  expect((await history.run(10_000)).violations).toMatchObject([{ kind: 'stuck' }])
})

it('the simulator reports an observer that sends a consensus message', async () => {
  const history = new History(1, { ...QUIET, n: 2 })
  const { network } = history.world
  const heard = network.onConsensus
  network.onConsensus = (_, frame) => heard(2, frame)
  const [first] = (await history.run(10_000)).violations
  expect(first).toMatchObject({ replica: 2, detail: expect.stringMatching(/^an observer sent/) })
})

it("the planner adds faults for the observers, and leaves the voters' faults unchanged", () => {
  const faultsOf = (options) => makePlan(3, 1, { voters: 7, ...options }).rounds.flatMap(({ faults }) => faults)
  const faults = faultsOf({ observers: 60 })
  const own = faults.filter(({ targets }) => targets.every((address) => address >= 7 && address < 67))
  expect(own.length).toBeGreaterThan(0)
  expect(faults.filter((fault) => !own.includes(fault))).toEqual(faultsOf({}))
})

it.each([
  [['--observers', '65'], 'at most 64'],
  [['--voters', '0'], 'above 0'],
  [['--observers', '2', '--scenario', 'collusion'], 'excludes --observers'],
])('the simulator rejects the arguments %j', async (args, cause) => {
  const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  expect(await run(['--seeds', '1', ...args])).toBe(2)
  expect(written).toHaveBeenCalledWith(expect.stringContaining(cause))
})
