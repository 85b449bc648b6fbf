import { describe, expect, it } from 'vitest'
import { all, OneReplica, sent } from './specification/one-replica.ts'

/** Schedules in which a replica could contradict a WRITE that it has forgotten. Replica 2, with a window of 4. */

const WINDOW = 4
const lostOf = (n: number) => new OneReplica(2, {}, n, { height: 0, heads: [], records: [{ kind: 'lost' }] })

/** Returns a certificate for a height whose blocks the replica does not have. */
function certificateAt(height: number) {
  const other = new OneReplica(0)
  other.decide(1)
  return { ...other.certificateOf(1), cid: height }
}

function follow(one: OneReplica, to: number): void {
  for (let height = one.core.status().finalized + 1; height <= to; height++) one.decide(height)
}

/** A Byzantine leader proposes a second value for a height. */
const rivalWrites = (one: OneReplica, height: number) =>
  sent([...one.giveBatch(1, 3), ...one.propose(height, one.value(1, 3))], 'write')

describe('D4: after a graceful restart, a barred replica', () => {
  function barred(): OneReplica {
    const one = new OneReplica(2)
    one.giveBatch(1)
    expect(sent(one.propose(1), 'write')).toHaveLength(1)
    one.restart()
    for (const id of one.others) one.hear(id, {})
    return one
  }

  it.each([
    ['it knows only from a certificate', (one: OneReplica) => one.learn(certificateAt(2 * WINDOW + 1))],
    ['it has executed but not written', (one: OneReplica) => follow(one, 2 * WINDOW + 1)],
  ])('stays barred if the block that would let it vote again is one that %s', (_, pass) => {
    const one = barred()
    pass(one)
    one.stopAndRestart(0)
    expect(rivalWrites(one, 1)).toEqual([])
  })

  it('may vote again if its ledger has advanced by more than two windows since the crash', () => {
    const one = barred()
    follow(one, 2 * WINDOW + 1)
    one.write()
    one.stopAndRestart(2 * WINDOW + 1)
    expect(one.core.status().silent).toBeUndefined()
  })
})

describe('T2: after a disk loss, a replica', () => {
  // Three of seven answer while their own disks are lost, one after the other, and two others lag. There are never more
  // than two faults at once. Before its loss, this replica voted at height 20, which was certified without the two.
  it.each(['lost', 'following', 'twin'] as const)(
    'ignores members that abstain with reason "%s" when it determines from which height it may vote again',
    (abstention) => {
      const one = lostOf(7)
      for (const id of [0, 1, 3]) one.hear(id, { abstention })
      for (const id of [4, 5]) one.hear(id, {})
      one.wait(5_000)
      follow(one, 19)
      expect(rivalWrites(one, 20)).toEqual([])
    },
  )

  it('uses the status of barred members to determine from which height it may vote again, because their logs are intact', () => {
    const one = lostOf(7)
    for (const id of one.others) one.hear(id, { abstention: 'barred' })
    expect(one.core.status().silentUntil).toBe(2 * WINDOW)
  })

  it('keeps abstaining if it learns a certificate for a high enough block but does not have the blocks', () => {
    const one = lostOf(4)
    for (const id of one.others) one.hear(id, {})
    one.learn(certificateAt(2 * WINDOW + 1))
    expect(all(one.wait(2_000), 'send-status').at(-1)?.status).toMatchObject({ final: 0, abstention: 'lost' })
    expect(one.core.readIndex()).toBeUndefined()
  })
})
