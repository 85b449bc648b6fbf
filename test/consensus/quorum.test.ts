import { describe, expect, it } from 'vitest'
import { quorumOf } from '../../src/consensus/index.ts'
import { leaderOf } from '../../src/consensus/quorum.ts'
import { testView } from './cluster.ts'

describe('for 1 to 100 replicas, quorums', () => {
  const all = Array.from({ length: 100 }, (_, i) => quorumOf(i + 1))

  it('tolerate f = floor((n - 1) / 3) faulty replicas', () => {
    for (const { n, f } of all) expect(3 * f + 1 <= n && n <= 3 * f + 3).toBe(true)
  })

  it('always have a correct replica in common with each other', () => {
    for (const { n, f, votes } of all) expect(2 * votes - n).toBeGreaterThanOrEqual(f + 1)
  })

  it('are no larger than necessary', () => {
    for (const { n, f, votes } of all) expect(2 * (votes - 1) - n).toBeLessThan(f + 1)
  })

  it('can be reached without the faulty replicas', () => {
    for (const { n, f, votes } of all) expect(n - f).toBeGreaterThanOrEqual(votes)
  })

  it("always have a correct replica in common with the senders of a SYNC's STOPDATA messages", () => {
    for (const { n, f, votes, stopData } of all) expect(votes + stopData - n).toBeGreaterThanOrEqual(f + 1)
  })

  it('come with a threshold of f + 1 STOPs for joining a leader change, which the correct replicas alone can reach', () => {
    for (const { n, f, join } of all) {
      expect(join).toBe(f + 1)
      expect(join).toBeLessThanOrEqual(n - f)
    }
  })
})

it("leadership rotates through the view's members, one per regency", () => {
  const view = testView(4)
  expect([1, 2, 3, 4, 5].map((regency) => leaderOf(view, regency))).toEqual([1, 2, 3, 0, 1])
})
