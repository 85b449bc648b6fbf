import { afterEach, expect, it, vi } from 'vitest'
import { Memory } from '../../src/contracts/sandbox/memory.js'
import type { Fault } from '../../src/sim/fault.js'
import { History } from '../../src/sim/history.js'
import { GOOD_LINK } from '../../src/sim/network.js'
import { makePlan } from '../../src/sim/plan.js'

afterEach(() => vi.restoreAllMocks())

const run = (n: number, lastsMs: number, faults: readonly Fault[]) =>
  new History(4, { n, link: GOOD_LINK, deploysCode: true, rounds: [{ lastsMs, restMs: 0, faults }] }).run(lastsMs)

it('some seeds deploy code', () => {
  const plans = Array.from({ length: 40 }, (_, seed) => makePlan(seed, 0.01))
  expect(plans.filter((plan) => plan.deploysCode).length).toBeGreaterThan(2)
})

it('code is deployed, called, replaced and queried through rollbacks and crashes', async () => {
  const ambush = (at: number, target: number): Fault => {
    return { kind: 'ambush', at, until: at + 9_000, targets: [target], parameters: { accept: 0, holdMs: 100 } }
  }
  const power: Fault = { kind: 'power-all', at: 36_000, until: 36_500, targets: [0, 1, 2, 3], parameters: {} }
  const { violations, counts } = await run(4, 60_000, [ambush(15_000, 1), ambush(25_000, 2), power])
  expect(violations).toEqual([])
  for (const name of ['code.deployed', 'code.done', 'code.refused', 'code.queries', 'rollbacks'])
    expect(counts.get(name), name).toBeGreaterThan(1)
})

it('a query reveals a sandbox that keeps a variable between calls', async () => {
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
