import { expect, it } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { MIB } from '../../src/base/units.ts'
import { DEFAULT_LIMITS, OUTBOX_FRAME_OVERHEAD_BYTES } from '../../src/p2p/limits.ts'
import type { TrafficClass } from '../../src/protocol/ports.ts'
import type { LineSpeed } from '../../src/sim/adapters/bandwidth.ts'
import { GOOD_LINK, SimNetwork } from '../../src/sim/network.ts'
import { SimProcess } from '../../src/sim/process.ts'
import { Scheduler } from '../../src/sim/scheduler.ts'

const START_MS = 1_000

/** Connects three machines. 8 Mbit/s carry 1,000 bytes per ms, and the last byte arrives when its ms ends. */
async function connect(...lines: LineSpeed[]) {
  const scheduler = new Scheduler()
  const network = new SimNetwork(scheduler, new Random(1), undefined, { ...GOOD_LINK, delayMs: 1 })
  const names = new Map<Uint8Array, string>()
  const arrivals: Record<string, number> = {}
  const ends = [0, 1, 2].map((id) =>
    network.transport(
      id,
      id,
      new SimProcess(
        scheduler,
        () => 0,
        (error) => expect.fail(String(error)),
      ),
    ),
  )
  for (const [id, line] of lines.entries()) network.bandwidth.limit(id, line)
  for (const end of ends) {
    await end.start((_, __, frame) => {
      arrivals[names.get(frame) as string] = scheduler.nowMs - START_MS
    })
  }
  await scheduler.runUntil(START_MS)
  return {
    network,
    scheduler,
    send(name: string, from: number, to: number, wireBytes: number, traffic: TrafficClass = 'batch') {
      const frame = new Uint8Array(wireBytes - OUTBOX_FRAME_OVERHEAD_BYTES)
      names.set(frame, name)
      return ends[from]?.send(to, traffic, frame)
    },
    async arrivals(untilMs = 60_000) {
      await scheduler.runUntil(START_MS + untilMs)
      return arrivals
    },
  }
}

it('the simulated network shares an uplink equally, and gives an idle connection’s share to the others', async () => {
  const { send, arrivals, network } = await connect({ upMbit: 8 })
  send('short', 0, 1, 10_000)
  send('long', 0, 2, 50_000, 'transfer')
  send('inbound', 1, 0, 50_000)
  expect(await arrivals()).toEqual({ short: 20, long: 60, inbound: 1 })
  expect(network.bandwidth.sentBy(0)).toEqual({ consensus: 0, batch: 10_000, transfer: 50_000 })
})

it('the simulated network shares a downlink equally', async () => {
  const { send, arrivals } = await connect({ downMbit: 8 })
  send('short', 1, 0, 10_000)
  send('long', 2, 0, 50_000)
  expect(await arrivals()).toEqual({ short: 20, long: 60 })
})

it("the simulated network does not let a slow receiver delay the sender's other connections", async () => {
  const { send, arrivals } = await connect({ upMbit: 8 }, { downMbit: 0.8 })
  send('slow', 0, 1, 20_000)
  send('fast', 0, 2, 90_000)
  expect(await arrivals()).toEqual({ slow: 200, fast: 100 })
})

it('the simulated network keeps the correct rate on a link that carries less than one byte per connection per ms', async () => {
  const { send, arrivals } = await connect({ upMbit: 0.01 })
  send('a', 0, 1, 1_000)
  send('b', 0, 2, 1_000)
  const { a, b } = await arrivals()
  expect(a).toBeCloseTo(1_600, -1)
  expect(b).toBe(a)
})

it('the simulated network delivers in order, but lets a vote overtake queued data that does not fit into the stream window', async () => {
  const { send, arrivals } = await connect({ upMbit: 8 })
  send('first', 0, 1, 10_000)
  send('early vote', 0, 1, 1_000, 'consensus')
  send('second', 0, 1, 3_000_000, 'transfer')
  send('third', 0, 1, 1_000)
  send('late vote', 0, 1, 1_000, 'consensus')
  const windowMs = Math.ceil(DEFAULT_LIMITS.streamWindowBytesMax / 1_000)
  expect(await arrivals()).toEqual({
    first: 10,
    'early vote': 11,
    'late vote': windowMs + 2,
    second: 3_012,
    third: 3_013,
  })
})

it('the simulated network refuses only the traffic class whose outbox is full, until that outbox has drained', async () => {
  const { send, arrivals } = await connect({ upMbit: 8_000 })
  const fits = DEFAULT_LIMITS.outboxBytesMax.batch / MIB
  const taken = Array.from({ length: fits + 1 }, () => send('batch', 0, 1, MIB))
  expect(taken.indexOf(false)).toBe(fits)
  expect(send('vote', 0, 1, 100, 'consensus')).toBe(true)
  await arrivals()
  expect(send('batch', 0, 1, MIB)).toBe(true)
})

it('the simulated network discards the queues to and from a dead machine, which frees their share of the bandwidth', async () => {
  const { send, arrivals, network } = await connect({ upMbit: 8 }, { upMbit: 8 })
  send('to the dead', 0, 1, 50_000)
  send('from the dead', 1, 2, 50_000)
  send('between the living', 0, 2, 50_000)
  await arrivals(19)
  network.leaveAt(1)
  expect(await arrivals()).toEqual({ 'between the living': 60 })
})

it('the simulated network applies a new speed to queued frames, and schedules nothing while idle', async () => {
  const { send, arrivals, network, scheduler } = await connect({ upMbit: 8 })
  send('frame', 0, 1, 110_000)
  await arrivals(9)
  network.bandwidth.limit(0, { upMbit: 80 })
  expect(await arrivals(20)).toEqual({ frame: 20 })
  const { events } = scheduler
  await arrivals()
  expect(scheduler.events).toBe(events)
})
