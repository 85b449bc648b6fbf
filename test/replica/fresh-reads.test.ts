import { describe, expect, it, onTestFinished } from 'vitest'
import { decodeFrame } from '../../src/protocol/codec/frame.ts'
import { FreshReads, READ_ROUNDS_PER_SECOND_MAX } from '../../src/replica/intake/fresh-reads.ts'
import { PeerStatuses } from '../../src/replica/peering/peer-statuses.ts'
import { Scheduler } from '../../src/sim/scheduler.ts'
import { InProcessNetwork, until } from '../support/in-process.ts'
import { addObserver, observableNetwork, VOTERS } from '../support/observed-network.ts'

const INSTANCE = 77
const viewOf = (id: number, ids: number[]) => ({ id, replicas: ids.map((member) => ({ id: member })) })

/** Replica 0 at height 5. View 0 ends at height 9, and view 1 has replicas 0, 4, 5 and 6. */
function reader() {
  const scheduler = new Scheduler()
  const [first, second] = [viewOf(0, [0, 1, 2, 3]), viewOf(1, [0, 4, 5, 6])]
  const views = { current: { view: first }, newest: first, at: (height) => ({ view: height > 9 ? second : first }) }
  const chain = { final: 5 }
  const cores = { signer: {}, readIndex: (): number | undefined => chain.final }
  const peers = new PeerStatuses()
  const sent = []
  const clock = {
    monotonicMs: () => scheduler.nowMs,
    after: (ms, run) => scheduler.after(Math.ceil(ms), run),
    soon: (run) => scheduler.after(0, run),
  }
  const transport = {
    connected: () => [1, 2, 3, 4, 5, 6],
    send: (to, _, bytes) => sent.push({ to, ...decodeFrame(undefined, bytes) }) > 0,
  }
  const modules = {
    execution: { chain },
    clock,
    ordering: { cores },
    peering: { peers },
    transport,
    counters: { add() {} },
  }
  const reads = new FreshReads({ ...modules, context: { self: 0, views } }, INSTANCE)
  const wait = (ms = 0) => scheduler.runUntil(scheduler.nowMs + ms)
  const begin = () => {
    const outcomes = []
    return { outcomes, cancel: reads.begin((refusal) => outcomes.push(refusal?.code ?? 'fresh')) }
  }
  const answer = (from: number[], changes = {}) => {
    for (const peer of from) reads.take(peer, { instance: INSTANCE, round: 1, view: 0, height: 5, ...changes })
  }
  const reach = (height: number) => {
    chain.final = height
    reads.check()
  }
  return { reads, views, second, cores, peers, sent, wait, begin, answer, reach }
}

describe('F2: a fresh read', () => {
  it('completes only when a quorum of distinct voters has reported heights that this replica has finalized', async () => {
    const { reads, begin, wait, answer, reach } = reader()
    const read = begin()
    await wait()
    answer([1, 1, 4])
    answer([2], { height: 7 })
    answer([3], { height: Number.MAX_SAFE_INTEGER })
    reach(6)
    expect(read.outcomes).toEqual([])
    expect(reads.problem).toMatch(/^2 of 4 voters .* \(3 needed\): replica 2 reports height 7, replica 3 reports/)
    reach(7)
    expect(read.outcomes).toEqual(['fresh'])
  })

  it('ignores responses for another round or process, and responses from another view', async () => {
    const { begin, wait, answer } = reader()
    const read = begin()
    await wait()
    for (const changes of [{ round: 0 }, { round: 2 }, { instance: INSTANCE + 1 }, { view: 1 }]) answer([1, 2], changes)
    expect(read.outcomes).toEqual([])
    answer([1, 2])
    expect(read.outcomes).toEqual(['fresh'])
  })

  it('shares a round with concurrent reads, but never joins a round that has already begun', async () => {
    const { begin, wait, answer, sent } = reader()
    const early = [begin(), begin()]
    await wait()
    const late = [begin(), begin()]
    answer([1, 2])
    await wait()
    answer([1, 2, 3])
    expect([...early, ...late].map(({ outcomes }) => outcomes)).toEqual([['fresh'], ['fresh'], [], []])
    answer([1, 2], { round: 2 })
    expect(late.map(({ outcomes }) => outcomes)).toEqual([['fresh'], ['fresh']])
    expect(sent.map(({ to, round }) => `${round}:${to}`)).toEqual(['1:1', '1:2', '1:3', '2:1', '2:2', '2:3'])
  })

  it("needs the next view's quorum once the last block of a view is final", async () => {
    const { begin, wait, answer, reach, sent, views, second } = reader()
    const read = begin()
    await wait()
    answer([1, 2, 3], { height: 9 })
    reach(9)
    await wait(100)
    expect(sent.slice(3).map(({ to }) => to)).toEqual([4, 5, 6])
    // Its own answer is from the old view too, so these two are not enough.
    answer([4, 5], { view: 1, height: 9 })
    expect(read.outcomes).toEqual([])
    views.current = { view: second }
    await wait(100)
    expect(read.outcomes).toEqual(['fresh'])
  })

  it('does not complete with a quorum from the current view if the replica knows of a newer view', async () => {
    const { reads, begin, wait, answer, views, second } = reader()
    views.newest = second
    const read = begin()
    await wait()
    answer([1, 2, 3])
    expect([read.outcomes, reads.problem]).toEqual([[], 'this replica is still catching up with view 1'])
  })

  it('waits while a snapshot replaces the ledger', async () => {
    const { begin, wait, answer, cores } = reader()
    const read = begin()
    await wait()
    cores.changing = 'snapshot'
    answer([1, 2, 3])
    expect(read.outcomes).toEqual([])
    cores.changing = undefined
    await wait(100)
    expect(read.outcomes).toEqual(['fresh'])
  })

  it('does not count this replica towards the quorum while the replica does not know its own earlier votes', async () => {
    const { reads, begin, wait, answer, cores } = reader()
    cores.readIndex = () => undefined
    const read = begin()
    await wait()
    answer([1, 2])
    expect([read.outcomes, reads.answer(1, { instance: 1, round: 1 })]).toEqual([[], 0])
    answer([3])
    expect(read.outcomes).toEqual(['fresh'])
  })

  it('repeats its request to unresponsive peers until it is cancelled', async () => {
    const { reads, begin, wait, answer, sent } = reader()
    const read = begin()
    await wait()
    answer([1])
    await wait(250)
    expect(reads.problem).toMatch(/replica 2 has not answered, replica 3 has not answered$/)
    read.cancel()
    await wait(1_000)
    expect([sent.map(({ to }) => to), read.outcomes]).toEqual([[1, 2, 3, 2, 3, 2, 3], []])
  })

  it('is refused exactly once when the replica stops', async () => {
    const { reads, begin, wait } = reader()
    const all = [begin()]
    await wait()
    all.push(begin())
    reads.stop({ code: 'replica/stopping', detail: '' })
    all.push(begin())
    await wait(1_000)
    expect(all.map(({ outcomes }) => outcomes)).toEqual(Array(3).fill(['replica/stopping']))
  })

  it.each([
    ['a voter', {}, 1],
    ['an observer', undefined, 10],
  ])('starts rounds at a limited rate on %s', async (_, signer, divisor) => {
    const { reads, wait, views, cores } = reader()
    views.at = () => ({ view: viewOf(0, [0]) })
    cores.signer = signer
    let rounds = 0
    const again = () => reads.begin(() => ++rounds < 10_000 && again())
    again()
    await wait(1_000)
    expect(rounds / ((3 * READ_ROUNDS_PER_SECOND_MAX) / divisor)).toBeCloseTo(1, 1)
  })
})

describe('F2: with real replicas, a fresh read', () => {
  const heightOf = (network: InProcessNetwork, id: number) => {
    const { replica } = network.get(id)
    const read = { height: undefined }
    replica.awaitFresh(() => (read.height = replica.status().finalized))
    return read
  }

  it('waits while its replica is cut off, and then sees the block that the replica missed', async () => {
    const network = await InProcessNetwork.start(4)
    onTestFinished(() => network.close())
    await network.append(0, 'before')
    for (const other of [0, 1, 2]) network.network.disconnect(3, other)
    const { block } = await network.append(0, 'missed')
    const [cutOff, connected] = [heightOf(network, 3), heightOf(network, 2)]
    await until(() => connected.height !== undefined, 'a connected replica has read')
    expect(cutOff.height).toBeUndefined()
    for (const other of [0, 1, 2]) network.network.reconnect(3, other)
    await until(() => cutOff.height !== undefined, 'the other has read')
    expect([connected.height, cutOff.height]).toEqual(Array(2).fill(block.sealed.header.height))
  })

  it('works on an observer', async () => {
    const network = observableNetwork()
    onTestFinished(() => network.close())
    await Promise.all(VOTERS.map((id) => network.start(id)))
    await network.changeView([addObserver(4)], VOTERS)
    const { block } = await network.append(0, 'missed')
    await network.start(4, { observer: {} })
    const read = heightOf(network, 4)
    await until(() => read.height !== undefined, 'the observer has read')
    expect(read.height).toBeGreaterThanOrEqual(block.sealed.header.height)
  })
})
