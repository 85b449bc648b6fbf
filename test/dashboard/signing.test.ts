import { expect, test } from 'vitest'
import { leaderOf, shareOf } from '../../dashboard/src/signing.ts'

/** Replica 3 joined with view 1, and replica 0 left with view 2. */
const VIEWS = [
  [0, 1, 2],
  [0, 1, 2, 3],
  [1, 2, 3],
]
const block = (view: number, regency: number, ...signers: readonly number[]) => ({ view, regency, signers })

test("the dashboard derives a block's leader from the members of that block's view", () => {
  const leaders = [block(0, 4), block(1, 1), block(1, 4), block(2, 1)].map((it) => leaderOf(it, VIEWS))
  expect(leaders).toEqual([1, 1, 0, 2])
  expect(leaderOf(block(3, 1), VIEWS)).toBeUndefined()
})

test('the dashboard counts only the views that a replica belonged to when it computes the share of blocks that the replica signed', () => {
  const blocks = [block(0, 1, 0, 1), block(0, 1, 0, 2), block(1, 1, 0, 1, 3), block(1, 1, 0, 1, 2)]
  expect([0, 1, 3].map((replica) => shareOf(replica, blocks, VIEWS))).toEqual([1, 0.75, 0.5])
  expect(shareOf(3, blocks.slice(0, 2), VIEWS)).toBeUndefined()
})
