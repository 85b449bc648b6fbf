import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS } from '../../src/consensus/index.ts'
import { testBatch } from './cluster.ts'
import { OneReplica, sent } from './specification/one-replica.ts'

/** Replica 1 leads regency 1. Voters price each of these batches at 1. */

const { finishMs, turnMs, tickMs } = DEFAULT_TIMINGS
const bounds = { transactionsMax: 2_048, bytesMax: 2 ** 21, costMax: 4_000 }
const ofCode = (cost: number) => ({ expectedCost: cost, codeCost: cost })
/** Returns the number of batches that is proposed for each height. A proposal may be sent again. */
const batchesOf = (effects: Parameters<typeof sent>[0]) =>
  Object.fromEntries(sent(effects, 'propose').map(({ height, value }) => [height, value.batches.length]))

describe('the cost of deployed code', () => {
  it('is estimated by the leader to keep a proposal within the cost limit, but voters do not check that estimate (N1)', () => {
    const leader = new OneReplica(1, { bounds })
    leader.giveBatch(1, 3)
    leader.take(testBatch(0, 1), 1, { expectedCost: 2_500 })
    leader.take(testBatch(2, 1), 1, { expectedCost: 2_500 })
    expect(batchesOf(leader.wait(200))).toEqual({ 1: 1, 2: 1, 3: 1 })

    const voter = new OneReplica(2, { bounds })
    const batches = [testBatch(0, 1), testBatch(3, 1)]
    for (const batch of batches) voter.take(batch, 1, ofCode(2_500))
    expect(sent(voter.propose(1, voter.valueOf(batches.map(({ digest }) => digest))), 'write')).toHaveLength(1)
  })

  it("delays the next proposal while unfinalized blocks use more than half of a block's cost limit (L4)", () => {
    const leader = new OneReplica(1, { bounds })
    const [first] = sent(leader.take(testBatch(0, 1), 1, ofCode(2_001)), 'propose')
    expect(batchesOf([...leader.giveBatch(2), ...leader.wait(300)])).toEqual({ 1: 1 })
    leader.writes(1, first?.value)
    expect(batchesOf([...leader.accepts(1, first?.value), ...leader.wait(100)])).toEqual({ 2: 1 })
  })

  it('suspends the proposal timeout while the leader must wait for costly blocks, and extends the finality timeout by 1 ms per cost unit, up to the cost limit (L4)', () => {
    const waitedMs = (cost: number, hasMoreWork: boolean): number => {
      const one = new OneReplica(2, { bounds: { ...bounds, costMax: 400 } })
      one.take(testBatch(0, 1), 1, ofCode(cost))
      one.propose(1)
      if (hasMoreWork) one.giveBatch(2)
      return one.waitFor('stop', 20_000)
    }
    expect(waitedMs(200, true)).toBeLessThanOrEqual(turnMs + 2 * tickMs)
    expect(waitedMs(201, true)).toBeGreaterThan(finishMs)
    expect(waitedMs(100, false) - waitedMs(0, false)).toBe(100)
    expect(waitedMs(1e6, false) - waitedMs(0, false)).toBe(400)
  })
})
