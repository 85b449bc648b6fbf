import { afterEach, describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { decodeFrame, encodeFrame } from '../../../src/protocol/codec/frame.ts'
import { type InProcessNetwork, statusOf, testReplica, until } from '../../support/in-process.ts'
import {
  addObserver,
  isLevel,
  numberOf,
  observableNetwork,
  observedNetwork,
  removeObserver,
  VOTERS,
} from '../../support/observed-network.ts'
import { skippingClock } from '../../support/skipping-clock.ts'

let network: InProcessNetwork
afterEach(() => network.close())

const status = (id: number) => network.get(id).replica.status()
const advice = (id: number) => network.get(id).replica.network().advice ?? ''
const health = async (id: number) => {
  const response = await fetch(`${await network.serve(id)}/v1/health`)
  return { status: response.status, ...((await response.json()) as object) }
}
const isAlone = (id: number) => until(() => status(id).connected.length === 0, `replica ${id} is disconnected`)
async function wait(ms: number) {
  const endMs = skippingClock.monotonicMs() + ms
  await until(() => skippingClock.monotonicMs() >= endMs, `${ms} ms have passed`)
}

/** Connects to the voters with the transport key of an organization, and collects what they send. */
async function impersonate(id: number) {
  const { peerId } = testReplica(id)
  const transport = network.network.transport({ self: id, peerId, networkId: 'test', peers: network.genesis.replicas })
  const received = []
  await transport.start((from, _traffic, bytes) => {
    received.push({ from, ...decodeFrame(nativeSuite.sha256, bytes) })
  })
  await until(() => transport.connected().length === VOTERS.length, 'it is connected')
  const send = (frame, to = 0) => transport.send(to, 'transfer', encodeFrame(frame))
  const fetchBlocks = (fromHeight: number, toHeight = fromHeight + 63) =>
    send({ kind: 'fetch', request: { batches: [], values: [], held: [], fromHeight, toHeight } })
  const heights = () => received.flatMap(({ reply }) => reply?.blocks.map(({ sealed }) => sealed.header.height) ?? [])
  return { transport, received, send, fetchBlocks, heights }
}

describe('an observer', () => {
  it('receives nothing until it is admitted by vote, and then executes every block and is healthy', async () => {
    network = observableNetwork()
    await Promise.all(VOTERS.map((id) => network.start(id)))
    await network.start(4, { observer: {} })
    await network.changeView([addObserver(4)], VOTERS, async () => {
      await wait(3_000)
      expect(status(4)).toMatchObject({ finalized: 0, connected: [], observer: {} })
      expect(await health(4)).toMatchObject({ status: 503, advice: expect.stringContaining('add-observer') })
    })
    await network.append(1, 'after the vote')
    await network.settled(VOTERS)
    await isLevel(network, 4)
    expect(network.get(4).ledger.tip().hash).toBe(network.get(0).ledger.tip().hash)
    expect(network.get(4).counters.get('blocks-executed')).toBe(status(4).finalized)
    expect(status(4).observer?.executedFrom).toBe(1)
    expect(network.get(4).counters.get('signatures-made')).toBe(0)
    expect(await health(4)).toMatchObject({ status: 200, voting: 4, observer: { lagMs: 0 } })
    expect(status(0).connected.toSorted()).toEqual([1, 2, 3])
    expect(status(0).observers).toMatchObject([{ replica: numberOf(4), organization: 'org4', connected: true }])
  })

  it('does not count towards the quorum when voters are missing', async () => {
    network = await observedNetwork()
    await Promise.all([network.stop(2), network.stop(3)])
    await until(() => network.get(0).replica.network().voting === 2, 'two voters are missed')
    expect(network.get(0).replica.network()).toMatchObject({ needed: 3, quorum: 'forming' })
    await until(() => network.get(4).replica.network().voting === 2, 'the observer misses them too')
    expect(await health(4)).toMatchObject({ status: 503 })
  })

  it('is unhealthy while it lags', async () => {
    network = await observedNetwork()
    const { transport } = network.get(4)
    const send = transport.send.bind(transport)
    transport.send = (to, traffic, frame) =>
      decodeFrame(nativeSuite.sha256, frame)?.kind === 'fetch' || send(to, traffic, frame)
    await network.append(0, 'not fetched')
    await until(() => advice(4).includes('catching up'), 'the lag is noticed')
    expect(status(4).observer?.lagMs).toBeGreaterThan(5_000)
    expect(await health(4)).toMatchObject({ status: 503, behind: 1 })
    transport.send = send
    await isLevel(network, 4)
  })

  it('O1: cannot make a voter fetch blocks from it by claiming a higher height', async () => {
    network = await observedNetwork()
    await network.stop(4)
    const liar = await impersonate(4)
    liar.send({ kind: 'status', status: statusOf({ final: 1_000_000, snapshot: 900_000, oldest: 1 }) })
    liar.send({ kind: 'ask', view: 0 })
    await wait(3_000)
    expect(new Set(liar.received.map(({ kind }) => kind))).toEqual(new Set(['status']))
    expect(network.get(0).counters.get('rejected.malformed-frame')).toBe(1)
    await liar.transport.stop()
  })

  it('O2: is notified of a new block immediately by the voter that it last fetched from', async () => {
    network = observableNetwork()
    await Promise.all(VOTERS.map((id) => network.start(id, { timings: { ...network.timings, statusMs: 1e6 } })))
    await network.changeView([addObserver(4)], VOTERS)
    const final = await network.settled(VOTERS)
    const peer = await impersonate(4)
    peer.fetchBlocks(1)
    await until(() => peer.heights().includes(final), 'the blocks arrive')
    await network.append(0, 'news')
    await until(() => peer.received.some((it) => it.status?.final > final), 'it is told', 20_000)
    expect(peer.received.filter(({ kind }) => kind === 'status').map(({ from }) => from)).toEqual([0])
    await peer.transport.stop()
  })

  it('O3: is charged to the non-voter CPU budget for fetching blocks, while a voter is not', async () => {
    network = await observedNetwork()
    await network.stop(4)
    const paid = () => network.get(0).counters.get('non-voter-seconds')
    const before = paid()
    await network.stop(3)
    for (let i = 0; i < 20; i++) await network.append(0, 'x'.repeat(4_000))
    await network.start(3)
    await network.written([0, 3])
    expect(paid()).toBe(before)
    const peer = await impersonate(4)
    peer.fetchBlocks(1)
    await until(() => peer.heights().length > 20, 'the blocks arrive')
    expect(paid() - before).toBeGreaterThan(0.000_3)
    await peer.transport.stop()
  })

  it('uses a snapshot to skip pruned blocks only if its operator allows snapshots', async () => {
    network = observableNetwork()
    Object.assign(network.genesis.parameters, { dedupWindowMs: 10_000 })
    network.snapshots = { everyBlocks: 4, retainBlocks: 1, pruneWaitMs: 0 }
    await Promise.all(VOTERS.map((id) => network.start(id)))
    await network.changeView([addObserver(4)], VOTERS)
    while (VOTERS.some((id) => status(id).oldest === 1)) {
      await wait(2_000)
      await network.append(0, 'fills the ledger')
    }
    network.snapshots = {}
    await network.start(4, { observer: {} })
    await until(() => advice(4).includes('needs block 1, which the voters have pruned'), 'it says why it waits')
    await wait(5_000)
    expect(status(4).finalized).toBe(0)
    await network.stop(4)
    await network.start(4, { observer: { allowSnapshots: true } })
    await isLevel(network, 4)
    expect(network.get(4).counters.get('snapshot.installed')).toBe(1)
    const executedFrom = status(4).finalized - network.get(4).counters.get('blocks-executed') + 1
    expect(executedFrom).toBeGreaterThan(4)
    expect(status(4).observer?.executedFrom).toBe(executedFrom)
    await network.stop(4)
    await network.start(4, { observer: {} })
    expect(status(4).observer?.executedFrom).toBe(executedFrom)
    expect(status(0).oldest).toBeGreaterThan(1)
    expect(network.get(0).ledger.executedFrom()).toBe(1)
  })
})

describe('O1: a governance vote', () => {
  it.each([
    ['removes an observer', removeObserver(4), 'removed as an observer'],
    ['expels its organization', { kind: 'expel', organization: 'org4' }, 'org4 was expelled'],
  ])('disconnects an observer, which learns the reason, if the vote %s', async (_, change, reason) => {
    network = await observedNetwork()
    await network.changeView([change], VOTERS)
    await network.written(VOTERS)
    const { block } = await network.append(0, 'not for the observer')
    await isAlone(4)
    expect(status(4).finalized).toBeLessThan(block.sealed.header.height)
    expect(advice(4)).toContain(reason)
    expect(status(0).observers).toEqual([])
  })

  it('can disconnect a former voter', async () => {
    network = await observedNetwork()
    await network.changeView([{ kind: 'remove', replica: 3 }], VOTERS)
    await until(() => status(3).view === 1, 'the view changes')
    await network.append(0, 'still followed')
    await network.written([0, 3])
    await network.changeView([removeObserver(3)], [0, 1, 2])
    await isAlone(3)
    expect(advice(3)).toContain('removed as an observer')
  })

  it.each([
    ['its proposer is expelled', { kind: 'expel', organization: 'org4' }],
    ['its key is removed as an observer', removeObserver(4)],
  ])('disconnects a candidate replica if %s', async (_, change) => {
    network = await observedNetwork()
    const changes = [{ kind: 'add', ...testReplica(4), organization: 'org5' }]
    const proposal = { title: 'under another name', changes, expiresMs: Date.now() + 3_600_000 }
    expect((await network.call(0, network.identity(4, 'admin'), 'governance', 'propose', proposal)).code).toBe('')

    await network.changeView([change], VOTERS)
    await isAlone(4)
    expect(status(0).connected.toSorted()).toEqual([1, 2, 3])
  })

  it("disconnects an expelled organization's voter when its view ends", async () => {
    network = await observedNetwork()
    await network.changeView(
      [
        { kind: 'expel', organization: 'org3' },
        { kind: 'remove', replica: 3 },
      ],
      VOTERS,
    )
    await isAlone(3)
    expect(advice(3)).toContain('org3 was expelled')
  })

  it('promotes an observer and demotes a voter, and both keep their ledgers', async () => {
    network = await observedNetwork()
    const kept = status(4).finalized
    await network.changeView([{ kind: 'add', ...testReplica(4) }], VOTERS, async () => {
      await network.stop(4)
      await network.start(4)
      expect(status(4).finalized).toBeGreaterThanOrEqual(kept)
    })
    await until(() => network.get(0).replica.network().voting === 5, 'five replicas vote')
    expect(status(4).observer).toBeUndefined()
    expect(status(0).observers).toEqual([])

    await network.stop(4)
    await network.start(4, { observer: {} })
    await until(() => advice(4).includes('was promoted. Set "replica": 4'), 'the old config is noticed')
    await network.stop(4)
    await network.start(4)
    await until(() => network.get(0).replica.network().voting === 5, 'five replicas vote again')

    await network.changeView([{ kind: 'remove', replica: 1 }, addObserver(1)], [0, 1, 2, 3, 4])
    await until(() => status(1).view === 2 && status(0).view === 2, 'the view changes')
    await network.append(4, 'after the demotion')
    await network.written([4, 0])
    await isLevel(network, 1)
    expect(await health(1)).toMatchObject({ status: 200, voting: 4, observer: { lagMs: 0 } })
    expect(status(0).observers).toMatchObject([{ replica: 1, connected: true }])
  })
})
