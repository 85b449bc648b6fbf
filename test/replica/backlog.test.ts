import { describe, expect, it, onTestFinished } from 'vitest'
import { BACKLOG_BYTES_MAX, Backlog } from '../../src/replica/intake/backlog.ts'
import { FairQueue } from '../../src/replica/intake/fair-queue.ts'
import { BACKLOG_MS_MAX } from '../../src/replica/intake/timing.ts'
import { InProcessNetwork } from '../support/in-process.ts'

describe('a fair queue', () => {
  it("alternates between clients, and between each client's connections", () => {
    const queue = new FairQueue(1_000)
    for (const item of ['a1x', 'a1y', 'a1z', 'a2x', 'a3x', 'b1x', 'b1y']) queue.push(item[0], Number(item[1]), item, 1)
    expect([queue.take(3), queue.take(9)]).toEqual([
      ['a1x', 'b1x', 'a2x'],
      ['b1y', 'a3x', 'a1y', 'a1z'],
    ])
  })

  it('gives one connection at most a third of its space and one client at most half, and reuses freed space', () => {
    const queue = new FairQueue(900)
    const fill = (client, connection) =>
      Array.from({ length: 1_000 }).filter(() => queue.push(client, connection, 0, 1)).length
    expect([fill('a', 0), fill('a', 1)]).toEqual([300, 100])
    for (let connection = 2; connection < 20; connection++) fill('a', connection)
    expect([queue.size, fill('b', 0)]).toEqual([449, 150])
    for (let client = 0; client < 30; client++) fill(`${client}`, 0)
    expect(queue.takeWhile(() => true)).toHaveLength(898)
    expect(fill('a', 0)).toBe(300)
  })
})

describe('the backlog', () => {
  function backlogOf(capacity, capacityBytes = Infinity) {
    const seen = { nowMs: 0, granted: [], denied: [], warnings: [], soon: [], last: undefined }
    const modules = {
      clock: { monotonicMs: () => seen.nowMs, soon: (callback) => seen.soon.push(callback) },
      counters: { add: () => undefined },
      ordering: { uplink: { capacityBytes } },
      logger: { warn: (fields) => seen.warnings.push(fields) },
    }
    const backlog = new Backlog(modules, { capacity }, (all, turn) => {
      seen[turn].push(...all.map((it) => it.position))
      seen.last = all.at(-1)
    })
    const add = (positions, submitter = { address: 'a' }, bytes = new Uint8Array(1_000).subarray(0, 10)) =>
      backlog.add(positions.map((position) => ({ position, bytes, submitter, sinceMs: seen.nowMs })))
    return { backlog, seen, add }
  }

  it('L9: admits transactions until their bytes exceed what the uplink can send', () => {
    const { backlog, seen, add } = backlogOf(100, 25)
    add([1, 2, 3, 4, 5, 6])
    expect(seen.granted).toEqual([1, 2, 3])
    backlog.release(10)
    seen.soon.pop()()
    expect([seen.granted, seen.denied]).toEqual([[1, 2, 3, 4], []])
  })

  it('gives a free slot to the transaction that has waited longest, not to a new one', () => {
    const { backlog, seen, add } = backlogOf(2)
    add([1, 2, 3, 4])
    backlog.release(10)
    add([5])
    seen.soon.shift()()
    expect([seen.granted, seen.denied, backlog.size]).toEqual([[1, 2, 3], [], 2])
    expect(seen.last.bytes.buffer.byteLength).toBe(10)
  })

  it('identifies clients by name, or by address if they have no name', () => {
    const { backlog, seen, add } = backlogOf(3)
    add([0, 0, 0, 1], { client: 'x', address: 'a' })
    add([2], { client: 'x', address: 'b' })
    add([3, 4], { address: 'a' })
    add([5], { address: 'b' })
    for (let i = 0; i < 3; i++) backlog.release(10)
    seen.soon.shift()()
    expect(seen.granted.slice(3)).toEqual([1, 3, 5])
  })

  it('refuses transactions that have waited too long, and warns once', () => {
    const { backlog, seen, add } = backlogOf(0)
    add([1])
    seen.nowMs = BACKLOG_MS_MAX - 1
    add([2])
    backlog.sweep()
    expect(seen.denied).toEqual([])
    seen.nowMs += 1
    backlog.sweep()
    expect([seen.denied, seen.warnings]).toEqual([[1], [{ queued: 2 }]])
  })

  it('refuses even an empty transaction once its connection has used up its share of the backlog', () => {
    const { backlog, seen, add } = backlogOf(0)
    const fitting = Math.floor(BACKLOG_BYTES_MAX / 3 / 1_024)
    add([...Array(fitting + 1).keys()], undefined, new Uint8Array(0))
    expect([backlog.size, seen.denied]).toEqual([fitting, [fitting]])
  })
})

describe('an overloaded replica', () => {
  async function overloaded(count) {
    const network = await InProcessNetwork.start(1)
    onTestFinished(() => network.close())
    const { replica } = network.get(0)
    const encode = (client, payload = '') =>
      network.encode({ organization: 'org0', client }, 'logbook', 'append', { category: 'c', subject: 's', payload })
    const submit = ({ bytes }, submitter) => new Promise((resolve) => replica.submit(bytes, submitter, resolve))
    const many = await Promise.all(Array.from({ length: count }, () => encode('flood')))
    const flood = (it) => submit(it, { client: 'flood', address: 'a' })
    return { network, replica, encode, submit, many, flood, outcomes: Promise.all(many.map(flood)) }
  }
  const placeOf = ({ block, index }) => block.sealed.header.height * 10_000 + index

  it("keeps one client's burst in order, and lets other clients overtake the burst", async () => {
    const { replica, encode, submit, outcomes } = await overloaded(1_100)
    expect(replica.status()).toMatchObject({ waiting: 1_024, queued: 76 })
    const queued = submit(await encode('other'), { client: 'other', address: 'a' })
    const direct = submit(await encode('embedded'), { client: 'embedded' })
    const places = (await outcomes).map(placeOf)
    expect(places).toEqual(places.toSorted((a, b) => a - b))
    expect(placeOf(await queued)).toBeLessThan(places[1_025])
    expect(placeOf(await direct)).toBeLessThan(places[1_024])
    expect(replica.status()).not.toHaveProperty('queued')
  })

  it('refuses a new transaction when the queue is full, but still responds to a resubmitted transaction', async () => {
    const { encode, many, flood } = await overloaded(1_024)
    for (const length of [60_000, 0]) for (let i = 0; i < 400; i++) void flood({ bytes: new Uint8Array(length) })
    const outcomes = [flood(await encode('flood')), flood(many[0])]
    expect(await Promise.all(outcomes)).toMatchObject([{ code: 'replica/busy', retryAfterMs: 250 }, { kind: 'final' }])
  })

  it('responds to all queued transactions when it stops', async () => {
    const { network, outcomes } = await overloaded(3_000)
    await network.stop(0)
    expect((await outcomes).at(-1)).toMatchObject({ code: 'replica/stopping' })
  })
})
