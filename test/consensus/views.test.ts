import { describe, expect, it } from 'vitest'
import type { CoreOptions, Effect } from '../../src/consensus/index.ts'
import { stopDataProblem } from '../../src/consensus/regency-choice.ts'
import type { Base } from '../../src/protocol/types/index.ts'
import { digestOf } from './cluster.ts'
import { all, baseAt, finality, OneReplica, sent, stopDataOf } from './specification/one-replica.ts'

/** A view that begins above the heights of other views, and one that ends. */

const FIRST = 6
const BELOW = FIRST - 1
const ZERO: Base = baseAt(BELOW, 0)

function start(self: number, changes: Partial<CoreOptions> = {}): OneReplica {
  const certificate = { ...finality(BELOW, 3, digestOf('value'), digestOf('header')), view: 7 }
  const restored = { height: BELOW, heads: [], records: [], certificate }
  return new OneReplica(self, { firstHeight: FIRST, ...changes }, 4, restored)
}

const cids = (effects: readonly Effect[], kind: 'propose' | 'write') => sent(effects, kind).map(({ height }) => height)

describe("V3: the previous view's last height", () => {
  it('needs no certificate when it is the base of a STOPDATA', () => {
    const follower = start(0)
    expect(follower.core.status().regency).toBe(1)
    const effects = follower.stops([1, 2, 3], 2)
    const [stopData] = sent(effects, 'stop-data')
    expect(stopData).toMatchObject({ regency: 2, base: { height: BELOW, regency: 0 }, locks: [] })
    expect(all(effects, 'send').find(({ message }) => message.kind === 'stop-data')?.proofs).toEqual([])
    const leader = start(2)
    leader.stops([0, 1, 3], 2)
    const sync = [0, 1, 2].flatMap((sender) => leader.give(sender, stopData ?? expect.fail()))
    expect(sent(sync, 'sync')).toHaveLength(1)
  })

  it('is the lowest possible base for a STOPDATA', () => {
    const rules = { window: 4, firstHeight: FIRST }
    const problem = (base: Base) => stopDataProblem(stopDataOf(2, { base }), rules)
    expect(problem(ZERO)).toBeUndefined()
    expect(problem(baseAt(BELOW - 1))).toMatch(/below the view/)
    expect(problem(baseAt(0, 0))).toMatch(/below the view/)
    expect(problem(baseAt(FIRST, 0))).toMatch(/regency/)
    expect(problem(baseAt(FIRST, 1))).toBeUndefined()
  })
})

describe("V3: a view's first leader", () => {
  it('proposes a block immediately, even if the block is empty', () => {
    const leader = start(1)
    const [first] = sent(leader.wait(50), 'propose')
    expect(first).toMatchObject({ height: FIRST, value: { batches: [] } })
    expect(sent(leader.wait(1_000), 'propose').every(({ height }) => height === FIRST)).toBe(true)
  })

  it('does not propose an empty first block in the genesis view', () => {
    expect(sent(new OneReplica(1).wait(1_000), 'propose')).toEqual([])
  })

  it('makes a follower request a leader change if it fails to propose the first block', () => {
    expect(start(0).waitFor('stop', 5_000)).toBeLessThan(2_000)
  })
})

describe('V1: when a view is ending,', () => {
  const ends = { lastHeight: FIRST + 1 }

  it("the leader proposes empty blocks up to the view's last height, and no further", () => {
    const leader = start(1, ends)
    const effects = [...leader.wait(300), ...leader.giveBatch(1), ...leader.wait(300)]
    expect(new Set(cids(effects, 'propose'))).toEqual(new Set([FIRST, FIRST + 1]))
    expect(sent(effects, 'propose').every(({ value }) => value.batches.length === 0)).toBe(true)
  })

  it('the leader proposes the remaining blocks once the block that sets the last height is final', () => {
    const leader = new OneReplica(1)
    leader.giveBatch(1)
    leader.executes = false
    const value = leader.value(1)
    leader.writes(1, value, 1, [0, 2, 3])
    const { token } = leader.executions[0] ?? expect.fail()
    const header = digestOf('h')
    const block = {
      height: 1,
      digest: value.digest,
      header,
      heads: [{ lane: 0, incarnation: 1, number: 1 }],
      lastHeight: 3,
    }
    leader.step({ kind: 'executed', token, block })
    const effects = leader.learn(finality(1, 1, value.digest, header))
    expect(cids([...effects, ...leader.wait(300)], 'propose').filter((height) => height > 1)).toEqual(
      expect.arrayContaining([2, 3]),
    )
    expect(cids(leader.wait(1_000), 'propose').filter((height) => height > 3)).toEqual([])
  })

  it("a replica sends no WRITE or ACCEPT, and reports no lock, above the view's last height", () => {
    const one = start(0, ends)
    const empty = one.valueOf([])
    const effects = [FIRST, FIRST + 1, FIRST + 2].flatMap((height) => [
      ...one.propose(height, empty),
      ...one.writes(height, empty),
    ])
    expect(cids(effects, 'write')).toEqual([FIRST, FIRST + 1])
    expect(sent(effects, 'accept').map(({ height }) => height)).toEqual([FIRST, FIRST + 1])
    expect(sent(one.stops([1, 2, 3], 2), 'stop-data')[0]?.locks.map(({ height }) => height)).toEqual([FIRST, FIRST + 1])
  })

  it('the last height takes effect only once the block that sets it is final (V2)', () => {
    const one = new OneReplica(2)
    one.executes = false
    one.prepare(1)
    const { token, value } = one.executions[0] ?? expect.fail()
    const header = digestOf('h')
    const heads = [{ lane: 0, incarnation: 1, number: 1 }]
    one.step({ kind: 'executed', token, block: { height: 1, digest: value.digest, header, heads, lastHeight: 2 } })
    for (const height of [2, 3]) one.giveBatch(height)
    expect(cids([...one.propose(2), ...one.propose(3)], 'write')).toEqual([2, 3])
    one.learn(finality(1, 1, value.digest, header))
    one.giveBatch(4)
    expect(cids(one.propose(4), 'write')).toEqual([])
  })

  it("a replica requests a leader change if none of the view's blocks are proposed", () => {
    expect(start(0, ends).waitFor('stop', 5_000)).toBeLessThan(2_000)
  })
})

describe('a non-voting replica', () => {
  it('sends no consensus messages, but learns which heights are final', () => {
    const one = new OneReplica(9, { votes: false })
    const effects = [...one.decide(1), ...one.write(), ...one.stops([0, 1, 2], 2), ...one.wait(60_000)]
    expect(effects.filter(({ kind }) => kind === 'send')).toEqual([])
    expect(one.log.filter(({ kind }) => kind !== 'regency')).toEqual([])
    expect(one.core.status()).toMatchObject({ silent: 'following', regency: 2, finalized: 1 })
  })
})

describe('a certificate from another view', () => {
  it('has no effect', () => {
    const one = start(2)
    const certificate = { ...finality(FIRST, 9, digestOf('v'), digestOf('h')), view: 7 }
    expect(one.learn(certificate)).toEqual([])
    expect(one.core.status()).toMatchObject({ regency: 1, finalized: BELOW })
  })
})
