import { describe, expect, it } from 'vitest'
import { digestOf, headerOf } from './cluster.ts'
import { all, finality, kinds, OneReplica, placeOf, sent } from './specification/one-replica.ts'

/** From prepared to final: tests of replica 2 of four. The test plays its peers. Replica 1 leads regency 1. */

const SELF = 2

describe('N3: a replica', () => {
  it('considers a value prepared only after a quorum of distinct replicas send WRITEs for the same digest and regency', () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    one.propose(1)
    const { digest } = one.value(1)
    one.giveFrom([0, 0, 0], { kind: 'write', height: 1, regency: 1, digest })
    one.give(1, { kind: 'write', height: 1, regency: 1, digest: one.value(1, 3).digest })
    expect(sent(one.give(3, { kind: 'write', height: 1, regency: 1, digest }), 'accept')).toEqual([])
    const late = new OneReplica(SELF)
    late.giveBatch(1)
    late.propose(1)
    late.giveFrom([0, 1], { kind: 'write', height: 1, regency: 1, digest })
    expect(sent(late.give(3, { kind: 'write', height: 1, regency: 2, digest }), 'accept')).toEqual([])
    expect(sent(late.give(3, { kind: 'write', height: 1, regency: 1, digest }), 'accept')).toHaveLength(1)
  })

  it('reports a peer that sends two conflicting WRITEs', () => {
    const one = new OneReplica(SELF)
    one.give(0, { kind: 'write', height: 1, regency: 1, digest: one.value(1).digest })
    const effects = one.give(0, { kind: 'write', height: 1, regency: 1, digest: one.value(2).digest })
    expect(effects).toMatchObject([{ kind: 'misbehaviour', evidence: { replica: 0, reason: 'equivocation' } }])
  })
})

describe('N4: speculative execution', () => {
  it('begins after the WRITE has been sent', () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    const effects = one.propose(1)
    expect(kinds(effects).indexOf('execute')).toBeGreaterThan(placeOf(effects, 'write', 'message'))
  })

  it('runs in height order, even if higher heights are prepared first', () => {
    const one = new OneReplica(SELF)
    expect(all([...one.prepare(3), ...one.prepare(2)], 'execute')).toEqual([])
    expect(all(one.prepare(1), 'execute').map(({ height }) => height)).toEqual([1, 2, 3])
  })

  it('is not repeated after a leader change that keeps the same values', () => {
    const one = new OneReplica(SELF)
    one.prepare(1)
    one.prepare(2)
    const locks = [1, 2].map((height) => ({ height, regency: 1, digest: one.value(height).digest }))
    const effects = one.changeTo(3, [
      [0, {}],
      [1, { locks }],
      [3, {}],
    ])
    expect(sent(effects, 'write').map(({ height }) => height)).toEqual([1, 2])
    expect(all(effects, 'execute')).toEqual([])
    expect(sent([...one.writes(1, one.value(1), 3), ...one.writes(2, one.value(2), 3)], 'accept')).toMatchObject([
      { height: 1, regency: 3 },
      { height: 2, regency: 3 },
    ])
  })

  it('restarts from the height whose value a new leader replaces', () => {
    const one = new OneReplica(SELF)
    one.prepare(1)
    one.prepare(2)
    one.giveBatch(1, 3)
    one.changeTo(3, [
      [0, {}],
      [1, {}],
      [3, {}],
    ])
    const first = one.propose(1, one.value(1, 3), 3)
    expect(all(first, 'execute').map(({ height, value }) => [height, value.digest])).toEqual([
      [1, one.value(1, 3).digest],
    ])
    const second = one.propose(2, one.value(1), 3)
    expect(all(second, 'execute').map(({ height }) => height)).toEqual([2])
  })

  it('ignores a late result for a value that a new leader has replaced', () => {
    const one = new OneReplica(SELF)
    one.executes = false
    one.prepare(1)
    const [old] = one.executions
    one.giveBatch(1, 3)
    one.changeTo(3, [
      [0, {}],
      [1, {}],
      [3, {}],
    ])
    one.propose(1, one.value(1, 3), 3)
    one.writes(1, one.value(1, 3), 3)
    expect(one.execute(old ?? expect.fail())).toEqual([])
    const current = one.executions.at(-1) ?? expect.fail()
    expect(sent(one.execute(current), 'accept')).toMatchObject([{ digest: one.value(1, 3).digest }])
  })
})

describe('N5: ACCEPT', () => {
  it("contains the executed block's header, and is sent only after the lock and the value are logged", () => {
    const one = new OneReplica(SELF)
    const value = one.value(1)
    const effects = one.prepare(1)
    expect(sent(effects, 'accept')).toEqual([
      { kind: 'accept', height: 1, regency: 1, digest: value.digest, header: headerOf('', value.digest) },
    ])
    expect(placeOf(effects, 'accept', 'record')).toBeLessThan(placeOf(effects, 'accept', 'message'))
    expect(one.log.at(-1)).toMatchObject({
      kind: 'accept',
      prepared: { cid: 1, regency: 1, digest: value.digest },
      value: value.bytes,
      header: headerOf('', value.digest),
    })
  })

  it('waits for the block to be executed', () => {
    const one = new OneReplica(SELF)
    one.executes = false
    expect(sent(one.prepare(1), 'accept')).toEqual([])
    expect(sent(one.execute(one.executions[0] ?? expect.fail()), 'accept')).toHaveLength(1)
  })

  it('waits for the value and its batches', () => {
    const one = new OneReplica(SELF)
    expect(sent(one.writes(1), 'accept')).toEqual([])
    expect(sent(one.propose(1), 'accept')).toEqual([])
    expect(sent(one.giveBatch(1), 'accept')).toHaveLength(1)
  })

  it('waits until all lower open heights are prepared', () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1)
    one.propose(1)
    expect(sent(one.prepare(2), 'accept')).toEqual([])
    expect(sent(one.writes(1), 'accept')).toMatchObject([{ height: 2 }])
  })

  it('is cumulative: it is sent only for the highest of several heights, but all of them are logged', () => {
    const one = new OneReplica(SELF)
    for (const height of [3, 2]) one.prepare(height)
    expect(sent(one.prepare(1), 'accept').map(({ height }) => height)).toEqual([3])
    const logged = one.log.flatMap((record) => (record.kind === 'accept' ? [record.prepared.cid] : []))
    expect(logged).toEqual([1, 2, 3])
  })

  it('is resent for each open height, not only the highest, if no block becomes final', () => {
    const one = new OneReplica(SELF)
    one.prepare(2)
    one.prepare(1)
    const again = sent(one.wait(300), 'accept').map(({ height }) => height)
    expect(again).toContain(1)
    expect(again).toContain(2)
  })

  it('needs a lock from the current regency, not from an older one', () => {
    const one = new OneReplica(SELF)
    one.prepare(1)
    const { digest } = one.value(1)
    const locks = [{ height: 1, regency: 1, digest }]
    expect(
      sent(
        one.changeTo(3, [
          [0, {}],
          [1, { locks }],
          [3, {}],
        ]),
        'accept',
      ),
    ).toEqual([])
    expect(sent(one.writes(1, one.value(1), 3), 'accept')).toMatchObject([{ height: 1, regency: 3, digest }])
  })

  it('is sent at most one window above the last block on disk, even if later blocks are final in memory', () => {
    const one = new OneReplica(2, { window: 2 })
    one.decide(1)
    one.decide(2)
    expect(sent(one.prepare(3), 'accept')).toEqual([])
    expect(sent(one.write(), 'accept')).toMatchObject([{ height: 3 }])
  })

  it('is not sent if a known certificate has a different header for that height', () => {
    const one = new OneReplica(SELF)
    one.learn(finality(1, 1, one.value(1).digest, digestOf('another header')))
    expect(sent(one.prepare(1), 'accept')).toEqual([])
  })
})

describe('N6: a certificate', () => {
  it('is a quorum of identical ACCEPTs, and makes the block final', () => {
    const one = new OneReplica(SELF)
    one.prepare(1)
    const { digest } = one.value(1)
    const accept = { kind: 'accept', height: 1, regency: 1, digest, header: one.header(1) } as const
    one.give(0, accept)
    one.give(1, { ...accept, header: digestOf('another header') })
    expect(kinds(one.give(3, { ...accept, regency: 2 }))).not.toContain('final')
    expect(all(one.give(2, accept), 'final')).toEqual([])
    expect(all(one.give(3, { ...accept, regency: 1 }), 'final')).toMatchObject([
      { certificate: { cid: 1, header: one.header(1) } },
    ])
  })

  it('also decides all lower heights', () => {
    const one = new OneReplica(SELF)
    one.prepare(1)
    one.prepare(2)
    expect(all(one.accepts(2), 'final').map(({ certificate }) => certificate.cid)).toEqual([2])
    expect(one.core.status().finalized).toBe(2)
  })

  it("makes a block final only once the block's value and batches have arrived", () => {
    const one = new OneReplica(SELF)
    const value = one.value(1)
    const certificate = finality(1, 1, value.digest, headerOf('', value.digest))
    expect(all(one.learn(certificate), 'final')).toEqual([])
    one.giveBatch(1)
    expect(all(one.step({ kind: 'value', value }), 'final')).toMatchObject([{ certificate }])
  })

  it('for a different value makes the replica discard its executed block and execute the certified value', () => {
    const one = new OneReplica(SELF)
    one.giveBatch(1, 3)
    one.prepare(1)
    const other = one.value(1, 3)
    one.learn(finality(1, 3, other.digest, headerOf('', other.digest)))
    const effects = one.step({ kind: 'value', value: other })
    expect(all(effects, 'execute')).toMatchObject([{ height: 1, value: { digest: other.digest } }])
    expect(all(effects, 'final')).toHaveLength(1)
  })

  it('proves that its regency was installed, so the replica stops voting in the old regency and remembers the new one after a restart', () => {
    const one = new OneReplica(SELF)
    one.prepare(1)
    const effects = one.learn(one.certificateOf(1, 3))
    expect(one.core.status()).toMatchObject({ regency: 3, phase: 'syncing', finalized: 1 })
    expect(placeOf(effects, 'regency', 'record')).toBeGreaterThanOrEqual(0)
    expect(sent(one.prepare(2), 'write')).toEqual([])
    one.restart()
    expect(one.core.status().regency).toBe(3)
  })

  it("for the ledger's last block restores the regency after a restart, even if the log has no record of that regency", () => {
    const one = new OneReplica(SELF)
    one.decide(1)
    one.log = []
    const restored = { height: 1, heads: [], records: [], certificate: one.certificateOf(1, 4) }
    const next = new OneReplica(SELF, {}, 4, restored)
    expect(next.core.status()).toMatchObject({ regency: 4, phase: 'syncing' })
    next.giveBatch(2)
    expect(sent(next.propose(2), 'write')).toEqual([])
  })

  it('never combines votes from different regencies', () => {
    const one = new OneReplica(SELF)
    one.prepare(1)
    one.accepts(1, one.value(1), 1, [0, 1])
    expect(kinds(one.accepts(1, one.value(1), 2, [3]))).not.toContain('final')
  })
})
