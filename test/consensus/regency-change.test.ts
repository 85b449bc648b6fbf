import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS, type Effect } from '../../src/consensus/index.ts'
import type { Message, Signed } from '../../src/protocol/types/index.ts'
import { markVerified } from '../../src/protocol/types/verified.ts'
import { signedBy, testBatch } from './cluster.ts'
import { all, OneReplica, placeOf, sent } from './specification/one-replica.ts'

/**
 * Requests for another leader, installation and evidence. Replica 2 of four. The test plays its peers. Replica 1 leads
 * regency 1.
 */

const SELF = 2
const THREE = [
  [0, {}],
  [1, {}],
  [3, {}],
] as const
/** Period of STOPs, and the time for which one counts, ms. */
const STOP_MS = 4 * DEFAULT_TIMINGS.resendMs
const FRESH_MS = 3 * STOP_MS

/** The replica requests another leader, because nobody proposes the waiting batch. */
function wishing(): OneReplica {
  const one = new OneReplica(SELF)
  one.giveBatch(1)
  expect(one.waitFor('stop', 5_000)).toBeLessThan(2_000)
  return one
}

it('R2: STOP numbers keep increasing if the consensus core is recreated within the same process', () => {
  const firstStopAfter = (idleMs: number) => {
    const one = new OneReplica(SELF)
    one.wait(idleMs)
    one.giveBatch(1)
    return sent(one.wait(1_100), 'stop')[0] ?? expect.fail('no STOP')
  }
  const [earlier, later] = [firstStopAfter(0), firstStopAfter(2_000)]
  expect(later.start).toBe(earlier.start)
  expect(later.number).toBeGreaterThan(earlier.number)
})

it('a replica releases the batches of abandoned proposals, but keeps the batches that it voted for', () => {
  const one = new OneReplica(SELF)
  const isNamed = (height: number) => one.value(height).batches.every((digest) => one.core.namesBatch(digest))
  one.giveBatch(1)
  one.prepare(1)
  one.propose(3)
  one.stops(one.others, 2)
  expect([1, 3].map(isNamed)).toEqual([true, true])
  expect(sent(one.stops(one.others, 3), 'stop-data')).toMatchObject([{ locks: [{ height: 1 }] }])
  expect([1, 3].map(isNamed)).toEqual([true, false])
})

describe('R1: leader changes:', () => {
  it('a replica that has sent a STOP keeps voting in the current regency', () => {
    const one = wishing()
    expect(sent(one.propose(1), 'write')).toMatchObject([{ regency: 1 }])
    expect(sent(one.writes(1), 'accept')).toMatchObject([{ regency: 1 }])
    expect(all(one.accepts(1), 'final')).toHaveLength(1)
  })

  it("a replica reports whether a leader change was caused by its own timeout, its peers' requests or the leader's resignation", () => {
    const change = (effects: readonly Effect[]) => all(effects, 'regency-installed')[0]
    const one = wishing()
    expect(change(one.stops(one.others, 2))).toMatchObject({ regency: 2, leader: 2, cause: 'turn' })
    const other = new OneReplica(SELF)
    expect(change(other.stops(other.others, 2))).toMatchObject({ cause: 'join' })
    const third = new OneReplica(SELF)
    expect(change(third.others.flatMap((id) => third.stop(id, 2, id === 1 ? 'resign' : 'unserved')))).toMatchObject({
      cause: 'resign',
    })
  })

  it('after a quorum of STOPs, a replica sends STOPDATA and no longer votes in the old regency', () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    expect(sent(one.stops([0, 1], 2), 'stop-data')).toEqual([])
    expect(one.core.status()).toMatchObject({ regency: 1, phase: 'normal' })
    expect(sent(one.stop(3, 2), 'stop-data')).toHaveLength(1)
    expect(one.core.status()).toMatchObject({ regency: 2, phase: 'syncing' })
    expect(sent([...one.propose(1), ...one.writes(1)], 'write')).toEqual([])
    expect(sent(one.writes(1), 'accept')).toEqual([])
  })

  it('a quorum of ACCEPTs from the previous regency still makes a block final', () => {
    const one = new OneReplica(SELF)
    one.prepare(1)
    one.stops(one.others, 2)
    expect(all(one.accepts(1), 'final')).toHaveLength(1)
  })

  it('a STOP is logged before it is sent, as T2 requires', () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    const effects = one.wait(1_100)
    expect(placeOf(effects, 'stop', 'record')).toBeLessThan(placeOf(effects, 'stop', 'message'))
  })
})

describe('R2: leader change requests', () => {
  const isJoined = (effects: readonly Effect[], regency = 2) =>
    sent(effects, 'stop').some((stop) => stop.regency === regency)

  it('make a replica send its own STOP only once they come from f + 1 distinct peers', () => {
    const one = new OneReplica(SELF)
    expect(isJoined([...one.stop(0, 2), ...one.stop(0, 2), ...one.wait(100)])).toBe(false)
    expect(isJoined(one.stop(3, 2))).toBe(true)
  })

  it('expire unless they are repeated', () => {
    const one = new OneReplica(SELF)
    one.stop(0, 2)
    one.wait(FRESH_MS + 50)
    expect(isJoined(one.stop(3, 2))).toBe(false)
    expect(isJoined(one.stop(0, 2))).toBe(true)
  })

  it('have no effect once withdrawn, and cannot be revived by a replay', () => {
    const one = new OneReplica(SELF)
    const stop = (regency: number, number: number, start = 1): Message => {
      return { kind: 'stop', regency, reason: 'unserved', start, number }
    }
    one.give(0, stop(2, 1))
    one.give(0, stop(0, 2))
    expect(isJoined(one.give(3, stop(2, 1)))).toBe(false)
    expect(isJoined(one.give(0, stop(2, 1)))).toBe(false)
    // After a restart, the sender counts from 1 again.
    expect(isJoined(one.give(0, stop(2, 1, 2)))).toBe(true)
  })

  it("are ignored if they predate their sender's latest restart, even if they have a higher sequence number", () => {
    const one = new OneReplica(SELF)
    one.give(0, { kind: 'stop', regency: 0, reason: 'unserved', start: 2, number: 1 })
    one.give(0, { kind: 'stop', regency: 2, reason: 'unserved', start: 1, number: 99 })
    expect(isJoined(one.stop(3, 2))).toBe(false)
  })

  it('have increasing sequence numbers, and are repeated while their cause persists', () => {
    const one = wishing()
    const again = sent(one.wait(3 * STOP_MS), 'stop')
    expect(again.map(({ regency }) => regency)).toEqual([2, 2, 2])
    const numbers = again.map(({ number }) => number)
    expect(numbers).toEqual([...numbers].sort((a, b) => a - b))
    expect(new Set(numbers).size).toBe(3)
  })

  it('are withdrawn by a STOP for regency 0 once a proposal removes their cause', () => {
    const one = wishing()
    expect(sent([...one.propose(1), ...one.wait(100)], 'stop')).toMatchObject([{ regency: 0 }])
    expect(sent(one.wait(500), 'stop')).toEqual([])
  })

  it('that a replica sent only to join its peers are withdrawn as soon as those peers withdraw theirs', () => {
    const one = new OneReplica(SELF)
    expect(isJoined(one.stops([0, 3], 2))).toBe(true)
    expect(sent([...one.stops([0, 3], 0), ...one.wait(50)], 'stop')).toMatchObject([{ regency: 0 }])
  })

  it('make a replica skip ahead only to a regency that f + 1 peers have requested or exceeded', () => {
    const one = new OneReplica(SELF)
    expect(isJoined(one.stop(0, 9), 9)).toBe(false)
    const effects = one.stop(3, 7)
    expect([7, 9].map((regency) => isJoined(effects, regency))).toEqual([true, false])
  })

  it('also count for lower regencies, so requests for regencies 2, 3 and 4 install regency 2', () => {
    const one = new OneReplica(SELF)
    one.stop(0, 4)
    one.stop(1, 3)
    one.stop(3, 2)
    expect(one.core.status()).toMatchObject({ regency: 2, phase: 'syncing' })
  })

  it('make a replica send its own STOP at once if the leader resigns, or if so many peers are barred that no quorum can vote (D3, D4)', () => {
    expect(isJoined(new OneReplica(SELF).stop(1, 2, 'resign'))).toBe(true)
    expect(isJoined(new OneReplica(SELF).stop(0, 2, 'resign'))).toBe(false)
    const one = new OneReplica(SELF)
    expect(isJoined(one.stop(0, 2, 'barred'))).toBe(false)
    expect(isJoined(one.stop(3, 2, 'barred'))).toBe(true)
  })
})

describe('R3: the STOPs for a new regency', () => {
  const stop = (sender: number, regency = 3) =>
    markVerified(signedBy(sender, { kind: 'stop', regency, reason: 'unserved', start: 1, number: 1 } as const))

  it('are forwarded to all peers by the new leader when it installs the regency', () => {
    const one = new OneReplica(SELF)
    const effects = one.stops([0, 1, 3], 2)
    expect(all(effects, 'send-installation')).toMatchObject([{ to: 'view' }])
    expect(
      all(effects, 'send-installation')[0]
        ?.stops.map(({ sender }) => sender)
        .sort(),
    ).toEqual([0, 1, 3])
  })

  it('install the regency if they form a quorum, even if their senders have withdrawn them', () => {
    const one = new OneReplica(SELF)
    one.stops([0, 1, 3], 0)
    one.step({ kind: 'installation', stops: [0, 1, 3].map((sender) => stop(sender)) })
    expect(one.core.status()).toMatchObject({ regency: 3, phase: 'syncing' })
  })

  it('do not install the regency if they are fewer than a quorum, or if one replica is counted twice', () => {
    const one = new OneReplica(SELF)
    one.step({ kind: 'installation', stops: [0, 1, 1, 1].map((sender) => stop(sender)) })
    expect(one.core.status().regency).toBe(1)
    one.step({ kind: 'installation', stops: [stop(0, 3), stop(1, 3), stop(3, 2)] })
    expect(one.core.status().regency).toBe(2)
  })

  it('are sent with the SYNC to a peer that reports a lower regency', () => {
    const one = new OneReplica(SELF)
    one.changeTo(3, THREE)
    // Another member answers the first status (rule L6).
    expect(one.hear(0, { regency: 1 })).toEqual([])
    const effects = one.hear(0, { regency: 1 })
    expect(all(effects, 'send-installation')).toMatchObject([{ to: [0] }])
    expect(all(effects, 'relay')).toMatchObject([{ to: [0], message: { sender: 3, message: { kind: 'sync' } } }])
    expect(all(one.hear(0, { regency: 3, awaitsSync: true }), 'relay')).toHaveLength(1)
    expect(one.hear(0, { regency: 3 })).toEqual([])
  })

  it('are not needed by a replica that receives the SYNC', () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    one.sync(3, THREE)
    expect(one.core.status()).toMatchObject({ regency: 3, phase: 'normal' })
    expect(sent(one.propose(1, one.value(1), 3), 'write')).toMatchObject([{ regency: 3 }])
  })
})

describe('R10: evidence of equivocation', () => {
  const value = new OneReplica(SELF).value(1)
  const proposal = (lane: number, regency = 1): Signed =>
    signedBy(regency % 4, { kind: 'propose', height: 1, regency, value: { ...value, digest: `${lane}` } })
  const evidence = (first: Signed, second: Signed) =>
    ({ kind: 'evidence', first: markVerified(first), second: markVerified(second) }) as const

  it('is broadcast by the replica that detects it, which keeps voting in the current regency', () => {
    const one = new OneReplica(SELF)
    one.take(testBatch(0, 1))
    const effects = [...one.propose(1), ...one.propose(1, one.value(1, 3))]
    expect(all(effects, 'send-evidence')).toHaveLength(1)
    expect(one.core.status()).toMatchObject({ regency: 1, phase: 'normal' })
    expect(sent(one.writes(1), 'accept')).toHaveLength(1)
  })

  it('triggers a STOP when it arrives from a peer, and is forwarded only once', () => {
    const one = new OneReplica(SELF)
    const effects = one.step(evidence(proposal(1), proposal(2)))
    expect(sent(effects, 'stop')).toMatchObject([{ regency: 2 }])
    expect(all(effects, 'send-evidence')).toHaveLength(1)
    expect(one.step(evidence(proposal(1), proposal(2))).filter(({ kind }) => kind === 'send-evidence')).toEqual([])
  })

  it('is ignored if it concerns another regency', () => {
    const one = new OneReplica(SELF)
    one.changeTo(3, THREE)
    expect(one.step(evidence(proposal(1, 1), proposal(2, 1)))).toEqual([])
    expect(one.step(evidence(proposal(1, 7), proposal(2, 7)))).toEqual([])
  })

  it.each<[string, Signed, Signed]>([
    ['the same proposal twice', proposal(1), proposal(1)],
    ['proposals from two different senders', proposal(1), { ...proposal(2), sender: 3 }],
    ['proposals from two different views', proposal(1), { ...proposal(2), view: 1 }],
    [
      'ACCEPTs from two different regencies',
      signedBy(1, { kind: 'accept', height: 1, regency: 1, digest: 'd', header: 'h' }),
      signedBy(1, { kind: 'accept', height: 1, regency: 5, digest: 'd', header: 'g' }),
    ],
    [
      'two STOPDATA messages for one regency',
      signedBy(1, {
        kind: 'stop-data',
        regency: 1,
        base: { height: 0, regency: 0, digest: '', header: '' },
        locks: [],
      }),
      signedBy(1, {
        kind: 'stop-data',
        regency: 1,
        base: { height: 1, regency: 0, digest: '', header: '' },
        locks: [],
      }),
    ],
  ])('cannot consist of %s', (_, first, second) => {
    expect(new OneReplica(SELF).step(evidence(first, second))).toEqual([])
  })
})
