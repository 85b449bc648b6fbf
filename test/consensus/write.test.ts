import { describe, expect, it } from 'vitest'
import type { Batch } from '../../src/protocol/types/index.ts'
import { Cluster, headerOf, testBatch } from './cluster.ts'
import { all, kinds, lock, OneReplica, placeOf, prepared, sent, stopDataOf } from './specification/one-replica.ts'

/**
 * The proposals for which a replica sends WRITE. Replica 2 of four. The test plays its peers. Replica 1 leads regency
 * 1.
 */

const SELF = 2
const THREE = [
  [0, {}],
  [1, {}],
  [3, {}],
] as const

describe('N1: the proposal size limits', () => {
  const bounds = { transactionsMax: 2, bytesMax: 100, costMax: 10 }
  const sized = (number: number, bytes = 0): Batch => ({ ...testBatch(0, number), bytes: new Uint8Array(bytes) })

  it.each([
    ['transactions', [1, 2, 3].map((number) => ({ batch: sized(number), cost: 1 }))],
    ['bytes', [1, 2].map((number) => ({ batch: sized(number, 60), cost: 1 }))],
    ['cost units', [1, 2].map((number) => ({ batch: sized(number), cost: 6 }))],
  ])('make voters reject a proposal with too many %s, and request a leader change', (_, batches) => {
    const one = new OneReplica(SELF, { bounds })
    for (const { batch, cost } of batches) one.take(batch, cost)
    const effects = one.propose(1, one.valueOf(batches.map(({ batch }) => batch.digest)))
    expect(sent(effects, 'write')).toEqual([])
    expect(sent(effects, 'stop')).toMatchObject([{ regency: 2, reason: 'unserved' }])
    const allowed = new OneReplica(SELF, { bounds })
    for (const { batch, cost } of batches) allowed.take(batch, cost)
    const fewer = batches.slice(0, -1).map(({ batch }) => batch.digest)
    expect(sent(allowed.propose(1, allowed.valueOf(fewer)), 'write')).toHaveLength(1)
  })

  it('always permit a proposal with a single batch, even an oversized one', () => {
    const one = new OneReplica(SELF, { bounds })
    one.take(sized(1, 500), 50)
    expect(sent(one.propose(1), 'write')).toHaveLength(1)
  })

  it('are respected by leaders', () => {
    const leader = new OneReplica(1, { bounds })
    for (let number = 1; number <= 6; number++) leader.take(sized(number, 45), 3)
    const named = [...sent(leader.wait(200), 'propose')].map(({ value }) => value.batches.length)
    expect(named).toContain(2)
    expect(named.every((count) => count <= 2)).toBe(true)
  })
})

describe('N2: the window', () => {
  it('does not advance past a certified block until that block is executed', () => {
    const one = new OneReplica(SELF)
    one.executes = false
    for (let height = 1; height <= 5; height++) one.giveBatch(height)
    for (let height = 1; height <= 4; height++) expect(sent(one.propose(height), 'write')).toHaveLength(1)
    expect(sent(one.propose(5), 'write')).toEqual([])
    expect(sent(one.accepts(1), 'write')).toEqual([])
    const [first] = one.executions
    expect(sent(one.execute(first ?? expect.fail()), 'write')).toMatchObject([{ height: 5 }])
  })

  it('starts above the highest certified height, so lower proposals get no WRITE', () => {
    const one = new OneReplica(SELF)
    for (let height = 1; height <= 3; height++) one.giveBatch(height)
    const { digest } = one.value(2)
    one.giveFrom(one.others, { kind: 'accept', height: 2, regency: 1, digest, header: 'whatever' })
    expect(sent([...one.propose(1), ...one.propose(2)], 'write')).toEqual([])
    expect(sent(one.propose(3), 'write')).toHaveLength(1)
  })

  it('makes a replica buffer WRITEs for heights beyond the window, and count them once the window advances', () => {
    const one = new OneReplica(SELF)
    for (let height = 1; height <= 5; height++) one.prepare(height)
    expect(sent(one.stops([0, 1, 3], 2), 'stop-data')[0]?.locks.map(({ height }) => height)).toEqual([1, 2, 3, 4])
    const other = new OneReplica(SELF)
    for (let height = 1; height <= 5; height++) other.prepare(height)
    const effects = [...other.accepts(1), ...other.write()]
    expect(sent(effects, 'accept')).toMatchObject([{ height: 5 }])
  })

  it('delays an ACCEPT for a height beyond it until another block is written to the ledger', () => {
    const one = new OneReplica(SELF)
    one.decide(1)
    for (let height = 2; height <= 4; height++) expect(sent(one.prepare(height), 'accept')).toMatchObject([{ height }])
    const beyond = one.prepare(5)
    expect(sent(beyond, 'write')).toHaveLength(1)
    expect(sent(beyond, 'accept')).toEqual([])
    expect(sent(one.write(), 'accept')).toMatchObject([{ height: 5 }])
  })
})

describe('N2a: WRITE', () => {
  it('is sent once for a proposal whose batches are available', () => {
    const one = new OneReplica(SELF)
    expect(sent(one.propose(1), 'write')).toEqual([])
    const { digest } = one.value(1)
    expect(sent(one.giveBatch(1), 'write')).toEqual([{ kind: 'write', height: 1, regency: 1, digest }])
    expect(sent(one.propose(1), 'write')).toEqual([])
  })

  it("waits for a proposal's last missing batch", () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    const value = one.valueOf([...one.value(1).batches, ...one.value(1, 3).batches])
    expect(sent(one.propose(1, value), 'write')).toEqual([])
    expect(sent(one.giveBatch(1, 3), 'write')).toHaveLength(1)
  })

  it('needs no disk write, except to log the regency before the first WRITE', () => {
    const one = new OneReplica(SELF)
    for (let height = 1; height <= 2; height++) one.giveBatch(height)
    const first = one.propose(1)
    expect(placeOf(first, 'regency', 'record')).toBeLessThan(placeOf(first, 'write', 'message'))
    expect(kinds(one.propose(2))).not.toContain('persist')
  })

  it("is not sent for a proposal from a replica that is not the regency's leader", () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    const value = one.value(1)
    expect(one.give(3, { kind: 'propose', height: 1, regency: 1, value })).toEqual([])
    expect(one.give(0, { kind: 'propose', height: 1, regency: 2, value })).toEqual([])
  })

  it('is not sent for a second, conflicting proposal, which is reported and triggers a STOP', () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    one.giveBatch(1, 3)
    one.propose(1)
    const effects = one.propose(1, one.value(1, 3))
    expect(sent(effects, 'write')).toEqual([])
    expect(effects).toContainEqual(
      expect.objectContaining({ evidence: expect.objectContaining({ replica: 1, reason: 'equivocation' }) }),
    )
    expect(sent(effects, 'stop')).toMatchObject([{ regency: 2 }])
  })

  it("is sent in a new regency only after that regency's SYNC", () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    one.stops(one.others, 3)
    expect(sent(one.propose(1, one.value(1), 3), 'write')).toEqual([])
    expect(sent(one.sync(3, THREE), 'write')).toMatchObject([{ height: 1, regency: 3 }])
  })

  it('is never sent for a value that conflicts with a certified one', () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    one.giveFrom(one.others, {
      kind: 'accept',
      height: 1,
      regency: 1,
      digest: one.value(1, 3).digest,
      header: headerOf('', one.value(1, 3).digest),
    })
    expect(sent(one.propose(1), 'write')).toEqual([])
  })
})

describe("L7: a proposal's timestamp", () => {
  const { clockDriftMsMax } = new OneReplica(SELF).options

  /** A proposal whose time is so far ahead of this replica's clock. */
  function proposed(one: OneReplica, aheadMs: number, regency = 1) {
    one.giveBatch(1)
    return one.propose(1, one.valueOf(one.value(1).batches, one.wallMs + aheadMs), regency)
  }

  it('may differ from the local clock by at most the allowed clock drift plus the round-trip time', () => {
    for (const sign of [1, -1]) {
      expect(sent(proposed(new OneReplica(SELF), sign * clockDriftMsMax), 'write')).toHaveLength(1)
      expect(sent(proposed(new OneReplica(SELF), sign * (clockDriftMsMax + 1)), 'write')).toEqual([])
    }
    const far = new OneReplica(SELF)
    far.step({ kind: 'measured', roundTripMs: 300, proposalMs: 0 })
    for (const id of far.others) far.hear(id, { roundTripMs: 300 })
    expect(sent(proposed(far, clockDriftMsMax + 300), 'write')).toHaveLength(1)
  })

  it('may differ more from the local clock after repeated failed regencies, but by at most a minute', () => {
    const one = new OneReplica(SELF)
    one.changeTo(3, THREE)
    one.changeTo(5, THREE)
    expect(sent(proposed(one, 2 * clockDriftMsMax + 1, 5), 'write')).toEqual([])
    const other = new OneReplica(SELF)
    for (const regency of [3, 5, 7, 9, 11, 13]) other.changeTo(regency, THREE)
    expect(sent(proposed(other, 60_000, 13), 'write')).toHaveLength(1)
    for (const regency of [15, 17, 19]) other.changeTo(regency, THREE)
    expect(sent(proposed(other, 60_001, 19), 'write')).toEqual([])
  })

  it('is not checked if a quorum has sent WRITE, or if a SYNC has bound the value', () => {
    const one = new OneReplica(SELF)
    const value = one.valueOf(one.value(1).batches, one.wallMs + 10 * clockDriftMsMax)
    one.giveBatch(1)
    expect(sent(one.propose(1, value), 'write')).toEqual([])
    expect(sent(one.writes(1, value), 'write')).toMatchObject([{ height: 1, digest: value.digest }])
    const bound = new OneReplica(SELF)
    bound.giveBatch(1)
    bound.propose(1, value)
    const locks = [{ height: 1, regency: 1, digest: value.digest }]
    expect(
      sent(
        bound.changeTo(3, [
          [0, {}],
          [1, { locks }],
          [3, {}],
        ]),
        'write',
      ),
    ).toHaveLength(1)
  })

  it('is checked again when the proposal is resent, so the replica votes after a clock correction', () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    one.wallMs -= 600_000
    expect(sent(one.propose(1), 'write')).toEqual([])
    one.wallMs += 600_000
    expect(sent(one.propose(1), 'write')).toHaveLength(1)
  })

  it('does not stall the network for long if two of four clocks briefly jump ten minutes ahead', () => {
    for (let seed = 1; seed <= 5; seed++) {
      const cluster = new Cluster(4, seed)
      for (const id of [1, 2]) cluster.clockErrorMs.set(id, 600_000)
      cluster.submit(0)
      cluster.run(4_000)
      cluster.clockErrorMs.clear()
      const digests = [0, 1, 2, 3].map((lane) => cluster.submit(lane))
      const done = () => [0, 1, 2, 3].every((id) => digests.every((digest) => cluster.isFinal(id, digest)))
      expect(cluster.run(20_000, done), `seed ${seed}`).toBe(true)
      cluster.checkAgreement()
    }
  })
})

describe('L1: a proposal', () => {
  it.each([
    ['was executed before', 1],
    ['leaves a gap', 3],
  ])('is rejected and triggers a STOP if its only batch %s', (_, number) => {
    const one = new OneReplica(SELF)
    one.decide(1)
    for (const known of [1, 2, 3]) one.giveBatch(known)
    const effects = one.propose(2, one.value(number))
    expect(sent(effects, 'write')).toEqual([])
    expect(sent(effects, 'stop')).toMatchObject([{ regency: 2 }])
  })

  it('is accepted if it has at least one valid batch, or is empty', () => {
    const one = new OneReplica(SELF)
    one.decide(1)
    one.giveBatch(1)
    one.giveBatch(2)
    const both = one.valueOf([testBatch(0, 1).digest, testBatch(0, 2).digest])
    expect(sent(one.propose(2, both), 'write')).toHaveLength(1)
    expect(sent(one.propose(3, one.valueOf([])), 'write')).toHaveLength(1)
  })

  it("is accepted despite a gap in a lane's batch numbers if the replica has not yet seen the previous proposal", () => {
    const one = new OneReplica(SELF)
    one.giveBatch(2)
    expect(sent(one.propose(2, one.value(2)), 'write')).toHaveLength(1)
  })

  it("may start a lane's new incarnation at batch 1, but may not return to an earlier incarnation", () => {
    const one = new OneReplica(SELF)
    one.decide(1)
    one.giveBatch(1, 0, 2)
    expect(sent(one.propose(2, one.valueOf([testBatch(0, 1, 2).digest])), 'write')).toHaveLength(1)
    one.giveBatch(2)
    expect(sent(one.propose(3, one.value(2)), 'write')).toEqual([])
  })
})

describe("N1a: a proposal's batches", () => {
  const options = { bounds: { transactionsMax: 4, bytesMax: 100, costMax: 100 }, laneBatchesMax: 1 }
  const lane = (length: number): Batch[] => Array.from({ length }, (_, i) => testBatch(1, i + 1))
  const held = (one: OneReplica): number => lane(64).filter(({ digest }) => one.core.holdsBatch(digest)).length

  function proposed(length: number, regency = 1) {
    const one = new OneReplica(SELF, options)
    const value = one.valueOf(lane(length).map(({ digest }) => digest))
    one.propose(1, value, regency)
    const deliver = () => lane(length).flatMap((batch) => one.take(batch))
    return { one, value, deliver, effects: deliver() }
  }

  it("are accepted beyond their lane's buffer limit, as long as the proposal is within its size limits", () => {
    expect(sent(proposed(4).effects, 'write')).toHaveLength(1)
  })

  it.each([1, 3])(
    "are no longer fetched, or kept beyond their lane's buffer limit, once they exceed the proposal size limits (regency %i)",
    (regency) => {
      const { one, deliver, effects } = proposed(64, regency)
      expect(held(one)).toBe(5)
      expect(sent(effects, 'stop')).toHaveLength(regency === 1 ? 1 : 0)
      expect(all(one.wait(1_000), 'fetch')).toEqual([])
      deliver()
      expect(held(one)).toBe(1)
    },
  )

  it.each<[string, (one: OneReplica, digest: string) => unknown]>([
    ['a lock', (one, digest) => one.learn(prepared(1, 1, digest))],
    [
      'a SYNC',
      (one, digest) =>
        one.changeTo(3, [
          [0, { locks: [lock(1, 1, digest)] }],
          [1, {}],
          [3, {}],
        ]),
    ],
    [
      'a STOPDATA',
      (one, digest) => one.give(0, stopDataOf(2, { locks: [lock(1, 1, digest)] }), [prepared(1, 1, digest)]),
    ],
  ])('are all kept, despite the size limits, if %s shows that a quorum voted for the proposal', (_, show) => {
    const { one, value, deliver } = proposed(8)
    show(one, value.digest)
    deliver()
    expect(held(one)).toBe(8)
  })
})
