import { describe, expect, it } from 'vitest'
import { chooseForRegency, isProven, stopDataProblem } from '../../../src/consensus/regency-choice.ts'
import { statementBytes } from '../../../src/protocol/codec/statements.ts'
import type { Certificate, Lock, StopData } from '../../../src/protocol/types/index.ts'
import { digestOf, testBatch } from '../cluster.ts'
import { baseAt, finality, kinds, lock, OneReplica, prepared, proofsOf, sent, stopDataOf } from './one-replica.ts'

/**
 * Pitfalls of protocols that derive from Mod-SMaRt. Each test fails without the rule that avoids the pitfall. Those that
 * need several replicas are in pitfalls-network.test.ts.
 */

const WINDOW = 4
const REGENCY = 5

const NONE = [
  [0, {}],
  [1, {}],
  [3, {}],
] as const

const problem = (message: StopData): string | undefined => stopDataProblem(message, { window: WINDOW, firstHeight: 1 })

describe('R7: a lock from the first regency', () => {
  it('forces the new leader to keep the locked value if two replicas report the lock and a third reports none', () => {
    const locks = [lock(1, 1, digestOf('decided'))]
    const reports = [{ locks }, { locks }, {}].map((changes) => stopDataOf(REGENCY, changes))
    for (const order of [reports, [...reports].reverse()]) {
      const choice = chooseForRegency(order, order.flatMap(proofsOf), 1)
      expect(typeof choice === 'string' ? choice : choice.bindings.get(1)).toBe(digestOf('decided'))
    }
  })

  it('restricts voting to the locked value, even if only one replica reports the lock', () => {
    const replica = new OneReplica(2)
    replica.giveBatch(1)
    replica.giveBatch(1, 3)
    replica.propose(1)
    const locks = [lock(1, 1, replica.value(1).digest)]
    const effects = replica.changeTo(3, [
      [0, {}],
      [1, { locks }],
      [3, {}],
    ])
    const other = replica.propose(1, replica.value(1, 3), 3)
    const digests = sent([...effects, ...other], 'write').map(({ digest }) => digest)
    expect(digests).toEqual([replica.value(1).digest])
  })
})

describe('R4, R6: the base in a STOPDATA', () => {
  it('must be proven by a certificate with the same height and header', () => {
    const base = baseAt(7)
    const claim = stopDataOf(REGENCY, { base })
    const proof = finality(7, 1, base.digest, base.header)
    expect(isProven(claim, [], 1)).toBe(false)
    expect(isProven(claim, [{ ...proof, cid: 6 }], 1)).toBe(false)
    expect(isProven(claim, [{ ...proof, header: digestOf('another') }], 1)).toBe(false)
    expect(isProven(claim, [proof], 1)).toBe(true)
    expect(chooseForRegency([claim, stopDataOf(REGENCY)], [], 1)).toContain('not proven')
  })

  it('cannot block a regency change if it is unproven, because the leader uses the other STOPDATA messages', () => {
    const leader = new OneReplica(2)
    leader.stops([0, 1, 3], 2)
    expect(leader.give(0, stopDataOf(2, { base: baseAt(7) }))).toEqual([])
    const effects = leader.giveFrom([1, 2, 3], stopDataOf(2))
    expect(sent(effects, 'sync').map(({ stopData }) => stopData.map(({ sender }) => sender))).toEqual([[1, 2, 3]])
  })
})

describe('R6: lock validation:', () => {
  const claimed = lock(3, 4, digestOf('a'))
  const good = prepared(3, 4, digestOf('a'))

  it.each<[string, Certificate]>([
    ['kind', { ...good, kind: 'accept', header: digestOf('h') }],
    ['height', { ...good, cid: 2 }],
    ['regency', { ...good, regency: 3 }],
    ['value', { ...good, digest: digestOf('b') }],
  ])('a certificate for a different %s proves nothing', (_, proof) => {
    const locked = stopDataOf(REGENCY, { locks: [claimed] })
    expect(isProven(locked, [proof], 1)).toBe(false)
    expect(isProven(locked, [good], 1)).toBe(true)
    expect(chooseForRegency([locked], [proof], 1)).toContain('not proven')
  })

  it.each<[string, Lock, string]>([
    ['a height at the base', lock(2, 4), 'ascending'],
    ['a height beyond the window', lock(2 + WINDOW + 1, 1), 'window'],
    ['the regency that is being installed', lock(3, REGENCY), `regency ${REGENCY}`],
    ['regency 0', lock(3, 0), 'regency 0'],
  ])('a lock for %s makes the STOPDATA invalid', (_, wrong, words) => {
    const base = baseAt(2)
    expect(problem(stopDataOf(REGENCY, { base, locks: [wrong] }))).toContain(words)
    expect(problem(stopDataOf(REGENCY, { base, locks: [claimed] }))).toBeUndefined()
  })

  it("a vote's signature covers its height, kind and regency", () => {
    const vote = {
      view: 0,
      kind: 'accept',
      regency: 1,
      height: 1,
      digest: digestOf('a'),
      header: digestOf('h'),
    } as const
    const networkId = new Uint8Array(32)
    const statements = [
      vote,
      { ...vote, view: 1 },
      { view: 0, kind: 'write', regency: 1, height: 1, digest: digestOf('a') } as const,
      { ...vote, regency: 2 },
      { ...vote, height: 2 },
      { ...vote, digest: digestOf('b') },
      { ...vote, header: digestOf('b') },
    ].map((changed) => Buffer.from(statementBytes(networkId, changed)).toString('hex'))
    expect(new Set(statements).size).toBe(statements.length)
  })
})

describe('R8: after a regency change,', () => {
  function inRegency3(): OneReplica {
    const replica = new OneReplica(2)
    replica.giveBatch(1)
    replica.propose(1)
    replica.writes(1, replica.value(1), 1, [0, 1])
    replica.changeTo(3, NONE)
    return replica
  }

  it('WRITEs from the old and the new regency do not combine into a certificate', () => {
    const replica = inRegency3()
    const value = replica.value(1)
    replica.propose(1, value, 3)
    expect(sent(replica.writes(1, value, 3, [3]), 'accept')).toEqual([])
    const effects = replica.writes(1, value, 3, [0, 1])
    expect(sent(effects, 'accept')).toMatchObject([{ height: 1, regency: 3, digest: value.digest }])
  })

  it('a late quorum of WRITEs from an abandoned regency causes neither an ACCEPT nor a lock', () => {
    const replica = inRegency3()
    const late = replica.writes(1, replica.value(1), 1, [3])
    expect(sent(late, 'accept')).toEqual([])
    expect(sent(replica.stops([0, 1, 3], 4), 'stop-data')).toMatchObject([{ locks: [] }])
  })

  it('ACCEPTs from two regencies do not combine into a decision', () => {
    const replica = inRegency3()
    const value = replica.value(1)
    replica.propose(1, value, 3)
    replica.writes(1, value, 3)
    replica.accepts(1, value, 1, [0, 1])
    expect(kinds(replica.accepts(1, value, 3, [3]))).not.toContain('final')
  })
})

describe('R7, L3: after a regency change, the new leader', () => {
  const named = (effects: readonly ReturnType<typeof sent<'propose'>>[number][]): (readonly [number, string])[] =>
    effects.flatMap(({ height, value }) => value.batches.map((digest) => [height, digest] as const))

  it('re-proposes the batches of discarded proposals above the heights carried over from the previous regency', () => {
    const leader = new OneReplica(2)
    leader.giveBatch(1)
    leader.giveBatch(1, 3)
    leader.propose(1)
    leader.propose(2, leader.value(1, 3))
    // Another value is bound in height 1, so the old values there and above are free again.
    leader.giveBatch(1, 1)
    const other = leader.value(1, 1)
    const effects = leader.changeTo(2, [
      [0, {}],
      [1, {}],
      [3, { locks: [lock(1, 1, other.digest)] }],
    ])
    const all = [...effects, ...leader.step({ kind: 'value', value: other }), ...leader.wait(100)]
    expect(new Set(named(sent(all, 'propose')).map(String))).toEqual(
      new Set([`2,${testBatch(3, 1).digest}`, `2,${testBatch(0, 1).digest}`]),
    )
  })

  it('re-proposes a prepared but undecided batch if the height below it has no lock', () => {
    const leader = new OneReplica(2)
    leader.giveBatch(1)
    leader.giveBatch(2)
    leader.propose(1)
    leader.propose(2)
    const locks = [lock(2, 1, leader.value(2).digest)]
    const effects = leader.changeTo(2, [
      [0, {}],
      [1, {}],
      [3, { locks }],
    ])
    const [first] = sent([...effects, ...leader.wait(100)], 'propose')
    expect(first).toMatchObject({ height: 1, value: { batches: [testBatch(0, 1).digest, testBatch(0, 2).digest] } })
  })

  it('re-proposes a batch from its own earlier proposal if another value has taken that height', () => {
    const leader = new OneReplica(1)
    expect(named(sent(leader.giveBatch(1), 'propose'))).toEqual([[1, testBatch(0, 1).digest]])
    leader.giveBatch(1, 3)
    const other = leader.value(1, 3)
    const effects = leader.changeTo(5, [
      [0, {}],
      [2, { locks: [lock(1, 2, other.digest)] }],
      [3, {}],
    ])
    const all = [...effects, ...leader.step({ kind: 'value', value: other }), ...leader.wait(200)]
    expect(named(sent(all, 'propose'))[0]).toEqual([2, testBatch(0, 1).digest])
  })
})
