import { describe, expect, it } from 'vitest'
import type { Lock, StopData } from '../../src/protocol/types/index.ts'
import { digestOf, headerOf, testBatch } from './cluster.ts'
import {
  all,
  baseAt,
  kinds,
  lock,
  OneReplica,
  placeOf,
  prepared,
  proofsOf,
  sent,
  stopDataOf,
} from './specification/one-replica.ts'

/** STOPDATA and SYNC. Replica 2 of four leads regency 2. Replica 3 leads regency 3. */

const NONE = [
  [0, {}],
  [1, {}],
  [3, {}],
] as const

const lockOn = (one: OneReplica, height: number, regency = 1): Lock => lock(height, regency, one.value(height).digest)

describe('R4: STOPDATA', () => {
  it('reports the last block on disk as its base, and the lock for every height above it, with their certificates', () => {
    const one = new OneReplica(2)
    one.decide(1)
    one.write()
    one.prepare(2)
    one.prepare(3)
    const effects = one.stops(one.others, 3)
    expect(sent(effects, 'stop-data')).toEqual([
      {
        kind: 'stop-data',
        regency: 3,
        base: { height: 1, regency: 1, digest: one.value(1).digest, header: one.header(1) },
        locks: [lockOn(one, 2), lockOn(one, 3)],
      },
    ])
    const proofs = all(effects, 'send').find(({ message }) => message.kind === 'stop-data')?.proofs ?? []
    expect(proofs.map(({ kind, cid: height }) => `${kind} ${height}`)).toEqual(['accept 1', 'write 2', 'write 3'])
    expect(placeOf(effects, 'regency', 'record')).toBeLessThan(placeOf(effects, 'stop-data', 'message'))
  })

  it('uses the durable height as its base, and still reports locks for blocks that are final only in memory (D1)', () => {
    const one = new OneReplica(2)
    one.decide(1)
    one.prepare(2)
    const [message] = sent(one.stops(one.others, 3), 'stop-data')
    expect(message).toMatchObject({ base: { height: 0, regency: 0 }, locks: [{ height: 1 }, { height: 2 }] })
  })

  it('reports only locks within one window of the base, even if higher heights are prepared', () => {
    const one = new OneReplica(2)
    for (let height = 1; height <= 2; height++) one.decide(height)
    for (let height = 3; height <= 6; height++) one.prepare(height)
    const [message] = sent(one.stops(one.others, 3), 'stop-data')
    expect(message?.locks.map(({ height }) => height)).toEqual([1, 2, 3, 4])
  })

  it('reports only the most recent lock for each height', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.changeTo(3, [
      [0, { locks: [lockOn(one, 1)] }],
      [1, {}],
      [3, {}],
    ])
    one.writes(1, one.value(1), 3)
    expect(sent(one.stops(one.others, 4), 'stop-data')[0]?.locks).toEqual([lockOn(one, 1, 3)])
  })

  it('is resent while the replica waits for a SYNC', () => {
    const one = new OneReplica(2)
    one.stops(one.others, 3)
    expect(sent(one.wait(1_200), 'stop-data').length).toBeGreaterThanOrEqual(2)
  })
})

/** Replica 2, which leads regency 2, after its installation and its own STOPDATA. */
function gathering(before: (leader: OneReplica) => void = () => undefined): OneReplica {
  const leader = new OneReplica(2)
  before(leader)
  const [own] = sent(leader.stops([0, 1, 3], 2), 'stop-data')
  leader.give(2, own ?? expect.fail('no STOPDATA of its own'))
  return leader
}

const say = (leader: OneReplica, sender: number, changes: Partial<StopData> = {}, proofs = proofsOf(changes)) =>
  leader.give(sender, stopDataOf(2, changes), proofs)

describe('R5: data availability:', () => {
  it('a replica reports only the locks for which it has the value and the batches', () => {
    const one = new OneReplica(2)
    one.propose(1)
    one.writes(1)
    expect(sent(one.stops(one.others, 3), 'stop-data')[0]?.locks).toEqual([])
    const other = new OneReplica(2)
    other.writes(1)
    other.giveBatch(1)
    expect(sent(other.stops(other.others, 3), 'stop-data')[0]?.locks).toEqual([])
  })

  it('a replica reports its older lock for a height if it lacks the batches for a newer one', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.changeTo(3, NONE)
    const other = one.value(1, 3)
    one.propose(1, other, 3)
    one.writes(1, other, 3)
    expect(sent(one.stops(one.others, 4), 'stop-data')[0]?.locks).toEqual([lockOn(one, 1)])
  })

  it('a leader counts a STOPDATA only after fetching the values and batches of its locks', () => {
    const leader = gathering()
    const value = leader.value(1)
    say(leader, 0)
    expect(sent(say(leader, 1, { locks: [lockOn(leader, 1)] }), 'sync')).toEqual([])
    const fetched = leader.wait(50)
    expect(all(fetched, 'fetch')[0]?.what).toMatchObject({ values: [value.digest] })
    expect(leader.core.namesValue(value.digest)).toBe(true)
    expect(sent(leader.step({ kind: 'value', value }), 'sync')).toEqual([])
    expect(all(leader.wait(50), 'fetch')[0]?.what).toMatchObject({ batches: value.batches })
    const [sync] = sent(leader.giveBatch(1), 'sync')
    expect(sync?.stopData.map(({ sender }) => sender)).toEqual([0, 1, 2])
  })

  it('a leader uses other STOPDATA messages if nobody supplies the data for a reported lock', () => {
    const leader = gathering()
    say(leader, 1, { locks: [lockOn(leader, 1)] })
    say(leader, 0)
    const [sync] = sent(say(leader, 3), 'sync')
    expect(sync?.stopData.map(({ sender }) => sender)).toEqual([0, 2, 3])
  })
})

describe('R6: SYNC', () => {
  it('contains n - f STOPDATA messages, and one certificate per height from the base upwards', () => {
    const leader = gathering((one) => {
      for (const height of [1, 2, 3]) one.giveBatch(height)
      for (const height of [1, 2, 3]) one.propose(height)
    })
    const base = baseAt(1)
    expect(leader.log).toContainEqual({ kind: 'regency', regency: 2 })
    say(leader, 0, { base, locks: [lockOn(leader, 2)] })
    const effects = say(leader, 3, { locks: [lockOn(leader, 1), lockOn(leader, 2), lockOn(leader, 3)] })
    const [sync] = sent(effects, 'sync')
    expect(sync?.stopData.map(({ sender }) => sender)).toEqual([0, 2, 3])
    expect(sync?.proofs.map(({ kind, cid: height }) => `${kind} ${height}`)).toEqual(['accept 1', 'write 2', 'write 3'])
  })

  it('omits a STOPDATA with an unproven base or lock, so that a false claim cannot block the leader change', () => {
    const leader = gathering()
    expect(say(leader, 0, { base: baseAt(7) }, [])).toEqual([])
    expect(say(leader, 0, { locks: [lock(1, 1)] }, [prepared(2, 1)])).toEqual([])
    say(leader, 1)
    expect(sent(say(leader, 3), 'sync')[0]?.stopData.map(({ sender }) => sender)).toEqual([1, 2, 3])
  })

  it('is resent with the same STOPDATA messages to a replica whose own STOPDATA arrives late', () => {
    const leader = gathering()
    say(leader, 0)
    const [sync] = sent(say(leader, 1), 'sync')
    leader.give(2, sync ?? expect.fail())
    expect(all(say(leader, 3), 'send')).toMatchObject([
      { to: [3], message: { kind: 'sync', stopData: sync?.stopData } },
    ])
  })

  it('is ignored if it does not come from the leader of its regency', () => {
    const one = new OneReplica(2)
    const message = { kind: 'sync', regency: 3, stopData: [], proofs: [] } as const
    expect(one.give(0, message)).toEqual([])
    expect(one.core.status().regency).toBe(1)
  })

  it.each<[string, (one: OneReplica) => ReturnType<OneReplica['sync']>]>([
    [
      'too few STOPDATA messages',
      (one) =>
        one.sync(3, [
          [0, {}],
          [1, {}],
        ]),
    ],
    [
      'too many STOPDATA messages',
      (one) =>
        one.sync(3, [
          [0, {}],
          [1, {}],
          [2, {}],
          [3, {}],
        ]),
    ],
    [
      'a repeated sender',
      (one) =>
        one.sync(3, [
          [0, {}],
          [1, {}],
          [1, {}],
        ]),
    ],
    [
      'senders out of order',
      (one) =>
        one.sync(3, [
          [1, {}],
          [0, {}],
          [3, {}],
        ]),
    ],
    [
      'a STOPDATA of another regency',
      (one) =>
        one.sync(3, [
          [0, {}],
          [1, { regency: 2 }],
          [3, {}],
        ]),
    ],
    [
      'a base without its proof',
      (one) =>
        one.sync(
          3,
          [
            [0, { base: baseAt(2) }],
            [1, {}],
            [3, {}],
          ],
          [],
        ),
    ],
    [
      'a lock without its proof',
      (one) =>
        one.sync(
          3,
          [
            [0, { locks: [lock(1, 1)] }],
            [1, {}],
            [3, {}],
          ],
          [],
        ),
    ],
    [
      'a lock of its own regency',
      (one) =>
        one.sync(3, [
          [0, { locks: [lock(1, 3)] }],
          [1, {}],
          [3, {}],
        ]),
    ],
  ])('is reported as misbehaviour and triggers a STOP if it has %s', (_, sync) => {
    const one = new OneReplica(2)
    one.stops(one.others, 3)
    const effects = [...sync(one), ...one.wait(50)]
    expect(all(effects, 'misbehaviour')).toMatchObject([{ evidence: { replica: 3, reason: 'bad-sync' } }])
    expect(one.core.status()).toMatchObject({ regency: 3, phase: 'syncing' })
    expect(sent(effects, 'stop')).toMatchObject([{ regency: 4 }])
  })

  it('needs no certificate for a superseded lock', () => {
    const one = new OneReplica(2)
    const stale = lock(1, 1, digestOf('old'))
    const newer = lock(1, 2, digestOf('new'))
    one.sync(
      3,
      [
        [0, { locks: [stale] }],
        [1, { locks: [newer] }],
        [3, {}],
      ],
      [prepared(1, 2, digestOf('new'))],
    )
    expect(one.core.status()).toMatchObject({ regency: 3, phase: 'normal' })
  })
})

describe('R7: a SYNC', () => {
  it('makes replicas vote for the locked values up to the first height without a lock, and leaves higher heights free for new proposals', () => {
    const one = new OneReplica(2)
    for (const height of [1, 2, 4]) one.prepare(height)
    const locks = [1, 2, 4].map((height) => lockOn(one, height))
    const effects = one.changeTo(3, [
      [0, {}],
      [1, { locks }],
      [3, {}],
    ])
    expect(sent(effects, 'write').map(({ height }) => height)).toEqual([1, 2])
    const free = one.propose(3, one.value(3), 3)
    expect(sent([...one.giveBatch(3), ...free], 'write')).toMatchObject([{ height: 3 }])
  })

  it('that reports a lock prevents a WRITE for any other value at that height', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.giveBatch(1, 3)
    const effects = one.changeTo(3, [
      [0, {}],
      [1, { locks: [lockOn(one, 1)] }],
      [3, {}],
    ])
    const other = one.propose(1, one.value(1, 3), 3)
    expect(sent([...effects, ...other], 'write').map(({ digest }) => digest)).toEqual([one.value(1).digest])
  })

  it('causes no WRITE at or below its base height, and makes the base block final with its certificate', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    const header = headerOf('', one.value(1).digest)
    const base = { height: 1, regency: 1, digest: one.value(1).digest, header }
    const effects = one.changeTo(3, [
      [0, { base }],
      [1, { locks: [lockOn(one, 1)] }],
      [3, {}],
    ])
    expect(sent(effects, 'write')).toEqual([])
    expect(all(effects, 'final')).toMatchObject([{ certificate: { cid: 1 } }])
  })

  it('lets the new leader propose new values above the locked heights', () => {
    const leader = gathering((one) => {
      one.giveBatch(1)
      one.propose(1)
      one.giveBatch(1, 3)
    })
    say(leader, 0)
    const [sync] = sent(say(leader, 1, { locks: [lockOn(leader, 1)] }), 'sync')
    const effects = leader.give(2, sync ?? expect.fail())
    expect(sent(effects, 'write')[0]).toMatchObject({ height: 1, digest: leader.value(1).digest, regency: 2 })
    expect(
      sent([...effects, ...leader.wait(50)], 'propose').map(({ height, value }) => [height, value.batches]),
    ).toEqual([[2, [testBatch(3, 1).digest]]])
  })
})

describe('R8: ACCEPTs from an older regency', () => {
  it('do not count towards a quorum in the current regency', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.accepts(1, one.value(1), 1, [0, 1])
    one.changeTo(3, [
      [0, { locks: [lockOn(one, 1)] }],
      [1, {}],
      [3, {}],
    ])
    one.writes(1, one.value(1), 3)
    expect(kinds(one.accepts(1, one.value(1), 3, [3]))).not.toContain('final')
    expect(kinds(one.accepts(1, one.value(1), 3, [0, 1]))).toContain('final')
  })
})

describe('R9: a replica', () => {
  it("broadcasts its latest certificate if a SYNC's base is below its own final height", () => {
    const one = new OneReplica(2)
    one.decide(1)
    const effects = one.changeTo(3, NONE)
    expect(all(effects, 'send-certificate')).toMatchObject([
      { to: 'view', certificate: { cid: 1, kind: 'accept', header: one.header(1) } },
    ])
  })
})
