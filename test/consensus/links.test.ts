import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS } from '../../src/consensus/index.ts'
import { testBatch } from './cluster.ts'
import { all, OneReplica, sent } from './specification/one-replica.ts'

const { finishMs, statusMs, tickMs } = DEFAULT_TIMINGS
const INTACT = { links: { broken: [] } }
const broken = (...pairs) => ({ links: { broken: pairs.map(([replica, via]) => ({ replica, via })) } })

/** Lets status periods pass in which only these peers are heard. Returns the broken links that the replica last reported. */
function hearOnly(one, peers, periods, status = () => INTACT) {
  const effects = Array.from({ length: periods }, () => {
    for (const peer of peers) one.hear(peer, status(peer))
    return one.wait(statusMs)
  })
  return all(effects.flat(), 'send-status').at(-1).status.links.broken
}

describe('L10: if a member goes silent, a replica', () => {
  it("asks one connected peer to relay that member's messages until the link is restored", () => {
    const one = new OneReplica(0)
    const status = (peer) => (peer === 2 ? broken([1, 1]) : INTACT)
    expect(hearOnly(one, [2, 3], 2, status)).toEqual([])
    expect(hearOnly(one, [2, 3], 1, status)).toEqual([{ replica: 1, via: 3 }])
    expect(hearOnly(one, [1, 2, 3], 1)).toEqual([])
  })

  it("keeps a relay that forwards the member's messages, and replaces a relay that does not", () => {
    const one = new OneReplica(0)
    hearOnly(one, [2, 3], 3)
    for (let number = 1; number <= 6; number++) {
      one.take(testBatch(1, number), 1, { from: 2 })
      expect(hearOnly(one, [2, 3], 1)).toEqual([{ replica: 1, via: 2 }])
    }
    expect(hearOnly(one, [2, 3], 3)).toEqual([{ replica: 1, via: 3 }])
  })
})

describe('L10: a relay', () => {
  it("forwards a member's batches, proposals and votes immediately, and only once, to a peer whose link to that member is broken", () => {
    const one = new OneReplica(2)
    one.hear(0, broken([1, 2]))
    expect(all(one.take(testBatch(1, 1), 1, { from: 1 }), 'send-batch')).toMatchObject([{ to: [0] }])
    const deliver = () => all([...one.propose(1), ...one.writes(1, one.value(1), 1, [1, 3])], 'relay')
    expect(deliver().map(({ to, message }) => [to, message.sender, message.message.kind])).toEqual([
      [[0], 1, 'propose'],
      [[0], 1, 'write'],
    ])
    expect(deliver()).toEqual([])
  })

  it("forwards at most one member's messages to each peer, and stops when that peer goes silent", () => {
    const one = new OneReplica(2)
    one.hear(0, broken([1, 2], [3, 2]))
    expect(all(one.writes(1), 'relay')).toHaveLength(1)
    hearOnly(one, [1, 3], 3)
    expect(all(one.writes(2), 'relay')).toEqual([])
  })
})

describe('L4: a leader that appears to be offline', () => {
  /** Replica 0 of seven installs regency 2. Returns how long it waits for the SYNC of replica 2. */
  function waitMs(heard, stopping = [1, 3, 4, 5, 6]) {
    const one = new OneReplica(0, {}, 7)
    hearOnly(one, heard, 3)
    expect(sent(one.stops(stopping, 2), 'stop-data')).toHaveLength(1)
    return one.waitFor('stop', 10_000)
  }

  it('is skipped at the next timer tick, without waiting for a timeout', () =>
    expect(waitMs([3, 4, 5, 6])).toBe(tickMs))

  it.each([
    ['its messages have been arriving', [2, 3, 4, 5, 6], undefined],
    ['it has requested the regency itself', [3, 4, 5, 6], [2, 3, 4, 5, 6]],
    ['more than f members are silent', [4, 5, 6], undefined],
  ])('gets the normal timeout if %s', (_, heard, stopping) => expect(waitMs(heard, stopping)).toBe(finishMs))

  it("does not increase the next leader's timeouts", () => {
    const one = new OneReplica(0, {}, 7)
    hearOnly(one, [1, 4, 5, 6], 3)
    for (const regency of [2, 3, 4]) one.stops([0, 1, 4, 5, 6], regency)
    one.hear(4, INTACT)
    expect(one.waitFor('stop', 10_000)).toBe(finishMs)
  })
})

describe('L6: to limit duplicate messages,', () => {
  const HOLDS = { ...INTACT, lanes: [{ lane: 0, incarnation: 1, number: 1 }] }
  const replicas = (ids) => ids.map((id) => new OneReplica(id, {}, 7))
  const senders = (ones, kind, act) => ones.filter((one) => all(act(one), kind).length > 0).length

  it('one member sends the leader a missing batch, and others join in gradually until the batch arrives', () => {
    const ones = replicas([2, 3, 4, 5, 6])
    for (const one of ones) {
      one.giveBatch(1)
      for (const peer of one.others) one.hear(peer, peer === 1 ? INTACT : HOLDS)
    }
    const after = (ms) => senders(ones, 'send-batch', (one) => one.wait(ms))
    expect([500, 100, 100].map(after)).toEqual([1, 1, 2])
    for (const one of ones) one.hear(1, HOLDS)
    expect(after(5_000)).toBe(0)
  })

  it("members resend a regency's STOPs in stages, starting with one sender (R3)", () => {
    const expected = [1, 2, 4, 6]
    const ones = replicas([1, 2, 3, 4, 5, 6])
    for (const one of ones) one.stops(one.others, 2)
    expect(expected.map(() => senders(ones, 'send-installation', (one) => one.hear(0, INTACT)))).toEqual(expected)
  })

  it("only the new leader forwards a regency's STOPs to a peer that has no broken links (R3)", () => {
    const targets = replicas([2, 3]).map((one) => {
      hearOnly(one, one.others, 1, (peer) => (peer === 6 ? broken([0, 4]) : INTACT))
      return all(one.stops(one.others, 2), 'send-installation')[0].to
    })
    expect(targets).toEqual(['view', [2, 6]])
  })

  it('the leader resends its proposal only to members that have not voted', () => {
    const leader = new OneReplica(1)
    const [{ value }] = sent(leader.giveBatch(1), 'propose')
    leader.writes(1, value, 1, [3])
    expect(all(leader.wait(100), 'send')[0]).toMatchObject({ to: [0, 2], message: { kind: 'propose' } })
  })
})

describe('L6: a replica fetches a missing batch', () => {
  it('only once a round trip has passed since the proposal', () => {
    const one = new OneReplica(2)
    for (const peer of one.others) one.hear(peer, { roundTripMs: 300 })
    one.propose(1)
    expect([300, 50, 550, 50].map((ms) => all(one.wait(ms), 'fetch').length)).toEqual([0, 1, 0, 1])
  })

  it.each([
    [
      "after a delay if the proposal's other batches are still arriving and the replica's vote is not needed",
      [0, 1, 3],
      11,
    ],
    ["at once if the replica's vote is needed, even though the proposal's other batches are still arriving", [1], 1],
  ])('%s', (_, voters, tick) => {
    const one = new OneReplica(2)
    const batches = Array.from({ length: 15 }, (_, i) => testBatch(0, i + 1))
    const value = one.valueOf(batches.map(({ digest }) => digest))
    one.propose(1, value)
    one.writes(1, value, 1, voters)
    const fetches = batches.map((batch) => all([...one.take(batch, 1, { from: 0 }), ...one.wait(tickMs)], 'fetch'))
    expect(fetches.findIndex(({ length }) => length > 0) + 1).toBe(tick)
  })
})
