import { beforeEach, describe, expect, it } from 'vitest'
import { Admission, WAITING_MAX } from '../../src/replica/intake/admission.ts'

let nowMs: number
let admission: Admission

beforeEach(() => {
  nowMs = 0
  admission = new Admission({ monotonicMs: () => nowMs })
})

/** Finishes transactions at a constant speed for a while. */
function work(perSecond: number, seconds = 10): void {
  for (let i = 0; i < seconds * 10; i++) {
    nowMs += 100
    admission.finished(perSecond / 10)
  }
}

/** Returns the length at which the queue is full. */
function lengthMax(): number {
  let length = 0
  while (admission.refusal('new', length) === undefined) length += 1
  return length
}

describe("a replica's admission queue", () => {
  it('also holds the transactions that are on their way over a slow line', () => {
    admission = new Admission({ monotonicMs: () => nowMs }, () => 500)
    work(5_000)
    expect(lengthMax()).toBeCloseTo(5_000, -2)
  })

  it('holds half a second of transactions at the current throughput', () => {
    work(5_000)
    expect(lengthMax()).toBeCloseTo(2_500, -2)
    work(10_000)
    expect(lengthMax()).toBeCloseTo(5_000, -2)
  })

  it('converges to the same size on every replica when the network is overloaded', () => {
    const replicas = [3_000, 3_000, 4_000, 10_000].map((perSecond) => ({
      perSecond,
      queue: new Admission({ monotonicMs: () => nowMs }),
    }))
    for (let period = 0; period < 40; period++) {
      nowMs += 500
      for (const { queue, perSecond } of replicas) queue.finished(perSecond / 2, 2_500)
      const accepted = replicas.reduce((sum, { queue }) => sum + queue.capacity, 0)
      for (const replica of replicas) replica.perSecond = (20_000 * replica.queue.capacity) / accepted
    }
    for (const { queue } of replicas) expect(queue.capacity).toBeCloseTo(2_500, -2)
  })

  it("grows beyond an equal share of the network's capacity while other replicas have no clients", () => {
    for (let period = 0; period < 20; period++) {
      nowMs += 500
      admission.finished(8_000, 2_000)
    }
    expect(admission.capacity).toBeCloseTo(8_000, -2)
  })

  it('holds 1,024 transactions at startup, and also at only ten transactions per second', () => {
    expect(lengthMax()).toBe(1_024)
    work(10)
    expect(lengthMax()).toBe(1_024)
  })

  it('is capped at WAITING_MAX, even at a million transactions per second', () => {
    work(1_000_000)
    expect(lengthMax()).toBe(WAITING_MAX)
  })

  it('reserves some capacity for retries of refused transactions', () => {
    expect(admission.refusal('first', 1_024)).toBe(250)
    expect([admission.refusal('new', 512), admission.refusal('new', 511)]).toEqual([250, undefined])
    expect(admission.refusal('first', 1_023)).toBeUndefined()
    expect(admission.refusal('new', 1_023)).toBeUndefined()
  })

  it('releases the capacity reserved for retries if the refused clients do not come back', () => {
    admission.refusal('first', 1_024)
    work(10, 1)
    expect(admission.refusal('new', 1_023)).toBeUndefined()
  })

  it('lengthens the retry delay while many clients are being refused', () => {
    const retryAfter = (refused: number) => {
      for (let i = 1; i < refused; i++) admission.refusal(`${i}`, 1_024)
      const retryMs = admission.refusal('last', 1_024)
      nowMs += 500
      admission.finished(100)
      return retryMs
    }
    expect(Array.from({ length: 5 }, () => retryAfter(90))).toEqual([250, 500, 1_000, 2_000, 2_000])
    expect(Array.from({ length: 4 }, () => retryAfter(5))).toEqual([2_000, 1_000, 500, 250])
  })
})
