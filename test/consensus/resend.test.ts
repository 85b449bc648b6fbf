import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS } from '../../src/consensus/index.ts'
import type { MessageKind } from '../../src/protocol/types/index.ts'
import { Cluster } from './cluster.ts'
import { all, OneReplica, sent } from './specification/one-replica.ts'

/** L6: lost messages are sent again, and votes for final heights are answered with the certificate. */

const { resendMs, tickMs } = DEFAULT_TIMINGS

describe('L6: retransmission', () => {
  it('repeats the WRITE for a stalled height, with backoff', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.propose(1)
    expect(sent(one.wait(resendMs - tickMs), 'write')).toEqual([])
    expect(sent(one.wait(tickMs), 'write')).toHaveLength(1)
    expect(sent(one.wait(1_000), 'write').length).toBeLessThanOrEqual(4)
  })

  it('waits at least two round trips', () => {
    const one = new OneReplica(2)
    one.step({ kind: 'measured', roundTripMs: 300, proposalMs: 0 })
    for (const id of one.others) one.hear(id, { roundTripMs: 300 })
    one.giveBatch(1)
    one.propose(1)
    expect(sent(one.wait(550), 'write')).toEqual([])
    expect(sent(one.wait(100), 'write')).toHaveLength(1)
  })

  it("includes the leader's proposal", () => {
    const leader = new OneReplica(1)
    leader.giveBatch(1)
    expect(sent(leader.wait(200), 'propose')).toMatchObject([{ height: 1 }])
  })

  it("includes the prepared certificate and other replicas' ACCEPTs if the lowest height is stuck", () => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.accepts(1, one.value(1), 1, [0])
    const effects = one.wait(600)
    expect(all(effects, 'send-certificate')[0]).toMatchObject({
      to: [0, 1, 3],
      certificate: { kind: 'write', cid: 1 },
    })
    expect(all(effects, 'relay')[0]).toMatchObject({
      to: [0, 1, 3],
      message: { sender: 0, message: { kind: 'accept' } },
    })
  })

  it('lets a replica send ACCEPT based on a forwarded WRITE certificate from the current regency', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.propose(1)
    const { digest } = one.value(1)
    const certificate = { ...new OneReplica(0).certificateOf(1), kind: 'write' as const, digest }
    expect(sent(one.learn(certificate), 'accept')).toMatchObject([{ height: 1, regency: 1 }])
    const other = new OneReplica(2)
    other.giveBatch(1)
    other.propose(1)
    other.learn({ ...certificate, regency: 2 })
    expect(sent(other.stops(other.others, 3), 'stop-data')[0]?.locks).toEqual([])
  })

  it('skips a WRITE whose height is beyond the window after a graceful restart, until the window advances (N2)', () => {
    const one = new OneReplica(2)
    const top = 1 + one.options.window
    one.decide(1)
    for (let height = 2; height <= top; height++) {
      one.giveBatch(height)
      expect(sent(one.propose(height), 'write')).toMatchObject([{ height }])
    }
    // Block 1 is final, but does not reach the ledger before the stop.
    one.stopAndRestart(0)
    const resentHeights = () => sent(one.wait(2_000), 'write').map(({ height }) => height)
    expect(Math.max(...resentHeights())).toBe(top - 1)
    one.decide(1)
    expect(resentHeights()).toContain(top)
  })

  it('ends when the height is final', () => {
    const one = new OneReplica(2)
    one.decide(1)
    expect(one.wait(2_000).filter(({ kind }) => kind === 'send')).toEqual([])
  })
})

describe('L6: responses to resent messages', () => {
  it('contain the certificate if the height has been final for a while, and are rate-limited per peer', () => {
    const one = new OneReplica(2)
    one.decide(1)
    expect(one.step({ kind: 'outdated', from: 3, height: 1 })).toEqual([])
    one.wait(200)
    const answer = { kind: 'send-certificate', to: [3], certificate: one.written }
    expect(one.step({ kind: 'outdated', from: 3, height: 1 })).toEqual([answer])
    expect(one.step({ kind: 'outdated', from: 3, height: 1 })).toEqual([])
    expect(one.step({ kind: 'outdated', from: 0, height: 1 })).toHaveLength(1)
    one.wait(200)
    expect(one.step({ kind: 'outdated', from: 3, height: 1 })).toEqual([answer])
  })

  it('are sent for a final block even before it is written to the ledger, but not for a height that is not final', () => {
    const one = new OneReplica(2)
    expect(one.step({ kind: 'outdated', from: 3, height: 1 })).toEqual([])
    one.decide(1)
    one.wait(200)
    expect(one.step({ kind: 'outdated', from: 3, height: 1 })).toHaveLength(1)
    expect(one.step({ kind: 'outdated', from: 3, height: 2 })).toEqual([])
  })
})

describe('L6: the network recovers quickly, without a leader change,', () => {
  const kinds: readonly MessageKind[] = ['propose', 'write', 'accept']
  // The leader, replica 1, receives no proposal over the network.
  const receiversOf = (kind: MessageKind) => (kind === 'propose' ? [0, 2, 3] : [0, 1, 2, 3])
  const cases = kinds.flatMap((kind) => receiversOf(kind).map((to) => [kind, to] as const))

  it.each(cases)('if the first %s message sent to replica %i is lost', (kind, to) => {
    const cluster = new Cluster(4, to)
    // Replica 3 is down, or 2 if the messages to 3 are lost. So every vote is needed.
    cluster.crash(to === 3 ? 2 : 3)
    const ids = [0, 1, 2, 3].filter((id) => id !== (to === 3 ? 2 : 3))
    let lost = 0
    cluster.passes = (_from, receiver, message) => {
      if (message?.kind !== kind || receiver !== to || lost > 0) return true
      lost += 1
      return false
    }
    const digest = cluster.submit(0)
    const done = () => ids.every((id) => cluster.isFinal(id, digest))
    expect(cluster.run(600, done)).toBe(true)
    expect(lost).toBe(1)
    expect(ids.every((id) => cluster.node(id).regencies === 1)).toBe(true)
  })

  it('if three in ten proposals are lost under load', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const cluster = new Cluster(4, seed)
      cluster.passes = (from, _to, message) => message?.kind !== 'propose' || from !== 1 || !cluster.random.chance(0.3)
      const digests: string[] = []
      for (let i = 0; i < 40; i++) {
        digests.push(cluster.submit(i % 2))
        cluster.run(15)
      }
      const done = () => [0, 1, 2, 3].every((id) => digests.every((digest) => cluster.isFinal(id, digest)))
      expect(cluster.run(3_000, done), `seed ${seed}`).toBe(true)
      expect(
        cluster.nodes.map(({ regencies }) => regencies),
        `seed ${seed}`,
      ).toEqual([1, 1, 1, 1])
    }
  })
})
