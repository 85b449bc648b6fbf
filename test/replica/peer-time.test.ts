import { expect, it } from 'vitest'
import { FirstTimes } from '../../src/replica/intake/first-times.js'
import { PeerTime } from '../../src/replica/intake/peer-time.js'
import { testBatch } from '../consensus/cluster.js'
import { silent } from '../support/in-process.js'

it('P3: tasks run early only while their author can pay, and a deposit returns once', () => {
  const clock = { monotonicMs: () => 0, after: () => () => undefined }
  const time = new PeerTime({ clock, logger: silent, counters: { add: () => undefined } })
  const pay = (number: number, lane = 1): boolean => time.payTasks(testBatch(lane, number), 20_000)
  expect([pay(1), pay(1), pay(2), pay(1, 2)]).toEqual([true, true, false, true])
  for (let i = 0; i < 2; i++) time.refund([testBatch(1, 1).digest])
  expect([pay(2), pay(3)]).toEqual([true, false])
})

it('P3: each part of a snapshot is free once', () => {
  const first = new FirstTimes()
  const requests = [['a', 7], ['b'], ['c', 'a'], ['d', 'd'], []]
  expect(requests.map((parts) => first.parts(10, parts))).toEqual([true, true, false, false, false])
  expect(first.parts(20, ['a'])).toBe(true)
})
