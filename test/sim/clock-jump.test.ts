import { describe, expect, it } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../src/base/units.ts'
import { Workload } from '../../src/sim/clients/workload.ts'
import { GOOD_LINK } from '../../src/sim/network.ts'
import { EPOCH_MS } from '../../src/sim/process.ts'
import { World } from '../../src/sim/world.ts'

const YEAR_MS = 365 * DAY_MS

async function started(n: number) {
  const random = new Random(1)
  const world = new World({ n, random, link: GOOD_LINK, skipsCostlyChecks: true })
  const workload = new Workload(world, random, () => undefined)
  const { machines, scheduler } = world
  /** The error of each final block's time, rounded to days. */
  const errors = new Set<number>()
  world.events = {
    ...world.events,
    final: (_, { sealed }) => errors.add(Math.round((sealed.header.timeMs - EPOCH_MS) / DAY_MS) || 0),
  }
  const pass = (ms: number) => scheduler.runUntil(scheduler.nowMs + ms)
  for (const machine of machines) scheduler.after(0, () => world.start(machine))
  await pass(3_000)
  expect(machines.every(({ running }) => running?.replica.network().quorum === 'present')).toBe(true)
  return {
    world,
    errors,
    pass,
    setClocks(errorMs: number, addresses = machines.map(({ address }) => address)) {
      for (const address of addresses) world.machine(address).clockErrorMs = errorMs
    },
    send: (address: number, clockErrorMs = 0) => workload.serve(world.machine(address), clockErrorMs),
    problems: () => machines.map(({ running }) => running?.replica.status().problem),
  }
}

describe.each([1, 4])('L7: a network of %i', (n) => {
  it('misdates no block and loses no transaction if all clocks are a year ahead for four seconds', async () => {
    const { world, errors, pass, problems, send, setClocks } = await started(n)
    const before = send(0)
    setClocks(YEAR_MS)
    const [right, wrong] = [send(0), send(0, YEAR_MS)]
    await pass(4_000)
    for (const problem of problems()) expect(problem).toMatch(/^replica\/clock-wrong: .* jumped 365.0 days ahead/)
    expect(world.counts.get('clock-wrong')).toBe(n)
    expect(world.machine(0).running?.replica.status().clockAheadMs).toBeCloseTo(YEAR_MS, -3)
    setClocks(0)
    await pass(8_000)
    expect([before, right, wrong].map(({ outcome }) => outcome)).toEqual(['final', 'final', 'refused'])
    expect([...errors]).toEqual([0])
    expect(new Set(problems())).toEqual(new Set([undefined]))
    expect(world.violations).toEqual([])
  })

  it('resumes unaided ten minutes after a pause of two days, and dates no block with the old time', async () => {
    const { world, errors, pass, problems, send, setClocks } = await started(n)
    setClocks(2 * DAY_MS)
    // The SDK adopts its replica's time, so such transactions arrive too.
    send(0)
    await pass(10 * MINUTE_MS - 20_000)
    send(0)
    await pass(19_000)
    expect([...errors]).toEqual([])
    await pass(3_000)
    const served = send(0, 2 * DAY_MS)
    await pass(5_000)
    expect(served.outcome).toBe('final')
    expect([...errors]).toEqual([2])
    expect(new Set(problems())).toEqual(new Set([undefined]))
    expect(world.violations).toEqual([])
  })
})

it('L7: replicas whose clocks have jumped keep voting for a leader with the old time', async () => {
  const { errors, pass, send, setClocks } = await started(4)
  setClocks(YEAR_MS, [0, 1, 3])
  const served = send(0)
  await pass(10_000)
  expect([served.outcome, ...errors]).toEqual(['final', 0])
})

it('L7: replicas whose clocks have jumped reject the new time from a leader that started with it', async () => {
  const { world, errors, pass, send, setClocks } = await started(4)
  setClocks(YEAR_MS)
  world.kill(world.machine(2))
  world.start(world.machine(2))
  send(0)
  await pass(20_000)
  expect(world.machine(0).running?.replica.status().regency).toBeGreaterThan(2)
  expect([...errors]).toEqual([])
})

it('L7: a clock that was a year behind is believed as soon as it is corrected, although no block is made', async () => {
  const { pass, problems, send, setClocks, world } = await started(4)
  setClocks(-YEAR_MS, [1])
  await pass(11 * MINUTE_MS)
  setClocks(0, [1])
  await pass(200)
  expect(problems()).toEqual([undefined, undefined, undefined, undefined])
  const { regency } = world.machine(1).running.replica.status()
  const served = send(1)
  await pass(1_000)
  expect([served.outcome, world.machine(1).running.replica.status().regency]).toEqual(['final', regency])
})

it('L7: one voter with the new time does not end the doubt', async () => {
  const { pass, problems, setClocks, world } = await started(4)
  setClocks(14 * HOUR_MS)
  world.kill(world.machine(2))
  world.start(world.machine(2))
  await pass(5_000)
  expect(problems()[0]).toMatch(/jumped 14.0 hours ahead/)
})

it('L7: voters that are in doubt themselves do not end the doubt', async () => {
  const { pass, problems, setClocks } = await started(4)
  setClocks(-HOUR_MS, [0])
  await pass(11 * MINUTE_MS)
  setClocks(YEAR_MS, [1, 2, 3])
  await pass(5_000)
  setClocks(0, [0])
  await pass(5_000)
  expect(problems()[0]).toMatch(/jumped 1.0 hours ahead/)
})
