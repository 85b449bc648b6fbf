import { describe, expect, it } from 'vitest'
import { stopDataProblem } from '../../src/consensus/regency-choice.ts'
import { lock, OneReplica, sent, stopDataOf } from './specification/one-replica.ts'

/**
 * WRITEs of a regency that a replica has not entered yet. If they made a lock, the STOPDATA of a lower regency would
 * name it, and its leader would accuse a correct replica (rule N3).
 */

/** A follower with the batch and the value, in regency 1. */
function follower() {
  const one = new OneReplica(0)
  one.giveBatch(1)
  one.propose(1)
  return one
}

const writes = (one: OneReplica, regency: number) => one.writes(1, one.value(1), regency)

describe('N3: WRITEs from a later regency', () => {
  it('do not appear as a lock in a STOPDATA for an earlier regency', () => {
    const one = follower()
    writes(one, 3)
    const [stopData] = sent(one.stops(one.others, 2), 'stop-data')
    expect(stopData?.locks).toEqual([])
    expect(stopDataProblem(stopData ?? stopDataOf(2), one.options)).toBeUndefined()
  })

  it('do not displace the existing lock', () => {
    const one = follower()
    writes(one, 1)
    writes(one, 3)
    expect(sent(one.stops(one.others, 2), 'stop-data')[0]?.locks).toMatchObject([{ height: 1, regency: 1 }])
  })

  it("lead to a lock and an ACCEPT only after that regency's SYNC has arrived", () => {
    const one = follower()
    const { digest } = one.value(1)
    one.stops(one.others, 2)
    writes(one, 2)
    const said = sent(one.wait(900), 'stop-data')
    expect(said.length).toBeGreaterThan(0)
    expect(said.every(({ locks }) => locks.length === 0)).toBe(true)
    const effects = one.changeTo(2, [
      [1, { locks: [lock(1, 1, digest)] }],
      [2, {}],
      [3, {}],
    ])
    expect(sent(effects, 'accept')).toMatchObject([{ height: 1, regency: 2, digest }])
  })

  it('do not lead to an ACCEPT if the replica skips that regency', () => {
    const one = follower()
    const { digest } = one.value(1)
    writes(one, 3)
    const effects = one.changeTo(5, [
      [1, { locks: [lock(1, 3, digest)] }],
      [2, {}],
      [3, {}],
    ])
    expect(sent(effects, 'accept')).toEqual([])
    expect(sent(effects, 'write')).toEqual([{ kind: 'write', height: 1, regency: 5, digest }])
  })
})
