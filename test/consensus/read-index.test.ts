import { describe, expect, it } from 'vitest'
import { OneReplica } from './specification/one-replica.ts'

/** Replica 2 of four. Replica 1 leads regency 1. */

describe('F1: the read index', () => {
  it('includes heights for which the replica has sent ACCEPT, but not heights that it has only executed', () => {
    const one = new OneReplica(2)
    one.decide(1)
    expect(one.core.readIndex()).toBe(1)
    one.prepare(2)
    one.giveBatch(3)
    one.propose(3)
    expect([one.core.status().executed, one.core.readIndex()]).toEqual([3, 2])
  })

  it('does not decrease if a crash loses a final but unwritten block', () => {
    const one = new OneReplica(2)
    one.decide(1)
    one.restart(0)
    expect(one.core.status()).toMatchObject({ silent: 'barred', finalized: 0 })
    expect(one.core.readIndex()).toBe(1)
  })

  it.each([
    ['decreases if the SYNC has no lock for the accepted height', false, 0],
    ['stays the same if the SYNC has a lock for the accepted height', true, 1],
  ])('is unchanged during a leader change, and then %s', (_, isBound, index) => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.stops(one.others, 3)
    expect([one.core.status().phase, one.core.readIndex()]).toEqual(['syncing', 1])
    const locks = isBound ? [{ height: 1, regency: 1, digest: one.value(1).digest }] : []
    one.changeTo(3, [
      [0, { locks }],
      [1, {}],
      [3, {}],
    ])
    expect([one.core.status().phase, one.core.readIndex()]).toEqual(['normal', index])
  })

  it('is undefined on a member that has lost its disk or key, or is still asking its peers for its earlier votes', () => {
    const lost = new OneReplica(2, {}, 4, { height: 0, heads: [], records: [{ kind: 'lost' }] })
    const members = [lost, new OneReplica(2, { votes: false }), new OneReplica(2, { ownVotes: 'ask' })]
    const barred = new OneReplica(2)
    barred.prepare(1)
    barred.restart(0, { ownVotes: 'ask' })
    expect([...members, barred].map(({ core }) => core.readIndex())).toEqual(Array(4).fill(undefined))
    expect(new OneReplica(7, { votes: false }).core.readIndex()).toBe(0)
  })
})
