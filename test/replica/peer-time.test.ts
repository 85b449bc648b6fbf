import { expect, it } from 'vitest'
import { HighWaterMark, ServedParts } from '../../src/replica/peering/first-times.ts'
import { PeerTime } from '../../src/replica/peering/peer-time.ts'
import { testBatch } from '../consensus/cluster.ts'
import { silent } from '../support/in-process.ts'

it("P3: a batch's tasks run ahead of time only within its author's CPU budget, and their cost is refunded at most once", () => {
  const clock = { monotonicMs: () => 0, after: () => () => undefined }
  const time = new PeerTime({ clock, logger: silent, counters: { add: () => undefined } })
  const pay = (number: number, lane = 1): boolean => time.payTasks(testBatch(lane, number), 20_000)
  expect([pay(1), pay(1), pay(2), pay(1, 2)]).toEqual([true, true, false, true])
  for (let i = 0; i < 2; i++) time.refund([testBatch(1, 1).digest])
  expect([pay(2), pay(3)]).toEqual([true, false])
})

it('P3: a block fetch counts as new only if the peer has not yet fetched that height or a higher one', () => {
  const mark = new HighWaterMark()
  expect([1, 1, 5, 2, 3].map((height) => mark.advance(height))).toEqual([true, false, true, false, false])
  expect([mark.advance(6, 9), mark.advance(9, 12), mark.advance(12), mark.advance(13)]).toEqual([
    true,
    false,
    false,
    true,
  ])
})

it('P3: a snapshot fetch counts as new only if none of its parts has already been served for that snapshot', () => {
  const served = new ServedParts()
  const requests = [['a', 7], ['b'], ['c', 'a'], ['d', 'd'], []]
  expect(requests.map((parts) => served.add(10, parts))).toEqual([true, true, false, false, false])
  expect(served.add(20, ['a'])).toBe(true)
})

it('O3: overactive non-voters share one CPU budget equally, and delay neither voters nor non-voters with light traffic', () => {
  let nowMs = 0
  const clock = { monotonicMs: () => nowMs, after: () => () => undefined }
  const [voter, modest] = [1, 100]
  const time = new PeerTime({ clock, logger: silent, counters: { add: () => undefined } }, (peer) => peer !== voter)
  const spentMs = Array.from({ length: 10 }, () => 0)
  for (; nowMs < 60_000; nowMs += 10) {
    for (const i of spentMs.keys()) {
      if (time.hold(10 + i, 'pulls') !== undefined) continue
      time.chargeUseful(10 + i, 20)
      spentMs[i] += 20
    }
    time.chargeUseful(voter, 20)
    if (nowMs % 200 === 0) time.charge(modest, 'status', 1)
    expect([time.hold(voter, 'pulls'), time.hold(modest, 'pulls')]).toEqual([undefined, undefined])
  }
  // 80 ms per second, of which the modest peer takes 5.
  for (const ms of spentMs) expect(Math.abs(ms - 450)).toBeLessThanOrEqual(30)
})
