import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Payloads } from '../../../src/base/payloads.ts'
import { Random } from '../../../src/base/random.ts'
import { decodeFrame } from '../../../src/protocol/codec/frame.ts'
import { Flights } from '../../../src/replica/ordering/flow/flights.ts'
import { PeerBudgets } from '../../../src/replica/peering/peer-budgets.ts'
import { createWorld } from '../../../src/sim/wide-area/experiment.ts'
import { Load } from '../../../src/sim/wide-area/load.ts'
import { settingsOf } from '../../../src/sim/wide-area/settings.ts'

/** Starts some of four replicas. `isLost` sees every frame that is sent. */
async function network(settings, started = [0, 1, 2, 3]) {
  const world = createWorld(settingsOf(settings))
  const { scheduler } = world
  const line = { isLost: (_from, _to, _frame) => false }
  world.network.withhold = (from, to, bytes) => line.isLost(from, to, decodeFrame(world.crypto.suite.sha256, bytes))
  for (const id of started) world.start(world.machine(id))
  scheduler.after(1, () => undefined)
  const run = (ms, isDone?) => scheduler.runUntil(scheduler.nowMs + ms, isDone)
  await run(2_000)
  const payloads = new Payloads(1)
  const load = new Load(world, new Random(1), () => payloads.text('random', 4_000))
  return { world, line, run, load, status: (id) => world.machine(id).running.replica.status() }
}

async function spreading() {
  const net = await network({ uplinkMbit: 2 })
  for (let i = 0; i < 30; i++) net.load.closedLoop(0)
  await net.run(4_000)
  expect(net.status(0).uplink.mode).toBe('spread')
  return net
}

describe('L11: an author that spreads', () => {
  it('sends its batches whole within a second if no piece is forwarded, and keeps the leader', async () => {
    const { line, load, run, status } = await spreading()
    let copies = 0
    line.isLost = (from, _, { kind }) => {
      if (from === 0 && kind === 'deflated') copies += 1
      return from !== 0 && kind === 'piece'
    }
    const open = load.calls.filter(({ state }) => state === 'open')
    await run(1_000)
    expect([status(0).uplink.mode, copies > 0]).toEqual(['compressed', true])
    await run(3_000)
    expect(new Set(open.map(({ state }) => state))).toEqual(new Set(['final']))
    expect([status(0).uplink.mode, status(0).regency]).toEqual(['compressed', 1])
  })

  it.each([
    ['a stall of its line', ({ line }) => Object.assign(line, { isLost: (from, to) => from === 0 || to === 0 })],
    ['a leader change', ({ line }) => Object.assign(line, { isLost: (from, to) => from === 1 || to === 1 })],
  ])('spreads again within 20 s of %s', async (_, disturb) => {
    const net = await spreading()
    disturb(net)
    await net.run(3_000)
    net.line.isLost = () => false
    await net.run(15_000)
    const finals = () => net.load.calls.filter(({ state }) => state === 'final').length
    const before = finals()
    await net.run(2_000)
    // Whole batches would carry 22 per second.
    expect([net.status(0).uplink.mode, finals() - before > 2 * 35]).toEqual(['spread', true])
  })

  it('gets the rate of whole batches although a member always claims to lag', async () => {
    const { load, run } = await spreading()
    const lagging = vi.spyOn(Flights.prototype, 'isMemberLagging').mockReturnValue(true)
    onTestFinished(() => lagging.mockRestore())
    const finals = () => load.calls.filter(({ state }) => state === 'final').length
    await run(500)
    const perSecond = []
    for (let second = 0; second < 3; second++) {
      const before = finals()
      await run(1_000)
      perSecond.push(finals() - before)
    }
    // Whole batches carry 22 per second, and spreading about 44.
    expect(
      perSecond.map((it) => it >= 20 && it <= 30),
      `${perSecond}`,
    ).toEqual([true, true, true])
  })

  it('pays for the signatures of its batches, and its forwarders do not', async () => {
    const { run } = await spreading()
    const charges = vi.spyOn(PeerBudgets.prototype, 'chargeFrame')
    await run(1_000)
    const payers = charges.mock.calls.filter(([, of, , checks]) => of === 'batches' && checks > 0).map(([peer]) => peer)
    charges.mockRestore()
    expect(new Set(payers)).toEqual(new Set([0]))
  })
})

describe('L9: a download', () => {
  it.each([
    ['is compressed on a slow line', 5, true],
    ['is not compressed on a fast line', 1_000, false],
  ])('%s', async (_, slowDownlinkMbit, isCompressed) => {
    const lines = { uplinkMbit: 1_000, slow: [3], slowUplinkMbit: 1_000, slowDownlinkMbit }
    const { world, line, load, run, status } = await network(lines, [0, 1, 2])
    load.openLoop([0], 150, 2_000)
    await run(3_000)
    const kinds = new Set()
    line.isLost = (_, to, { kind }) => void (to === 3 && kinds.add(kind))
    world.start(world.machine(3))
    await run(6_000)
    expect([kinds.has('deflated'), status(3).finalized]).toEqual([isCompressed, status(0).finalized])
  })
})
