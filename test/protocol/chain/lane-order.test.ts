import { describe, expect, it } from 'vitest'
import { isBehind, NO_PLACE, takeInOrder } from '../../../src/protocol/chain/index.ts'

const batch = (lane: number, incarnation: number, number: number) => ({ lane, incarnation, number })

describe('L1: the lane order', () => {
  it("accepts only a lane's next batch number, or batch 1 of a later incarnation", () => {
    const heads = new Map([[1, { incarnation: 2, number: 3 }]])
    const next = [batch(1, 2, 5), batch(1, 2, 4), batch(1, 1, 5), batch(1, 4, 2), batch(1, 4, 1), batch(1, 3, 1)]
    expect(takeInOrder(next, heads)).toEqual([batch(1, 2, 4), batch(1, 4, 1)])
    expect(heads.get(1)).toEqual({ incarnation: 4, number: 1 })
  })

  it('tracks each lane separately, starting from its head in earlier blocks', () => {
    const heads = new Map<number, { incarnation: number; number: number }>()
    const below = (lane: number) => (lane === 1 ? { incarnation: 1, number: 7 } : NO_PLACE)
    const all = [batch(1, 1, 8), batch(2, 1, 1), batch(1, 1, 9), batch(2, 1, 1)]
    expect(takeInOrder(all, heads, below)).toEqual(all.slice(0, 3))
  })

  it("accepts the first batch that it sees in a lane, without checking the batch number, if the lane's head is unknown", () => {
    const heads = new Map<number, { incarnation: number; number: number }>()
    expect(takeInOrder([batch(1, 5, 40), batch(1, 5, 42)], heads, () => undefined)).toEqual([batch(1, 5, 40)])
  })

  it("treats a batch at or below the lane's head as already ordered", () => {
    const head = { incarnation: 2, number: 3 }
    const places = [batch(1, 1, 9), batch(1, 2, 3), batch(1, 2, 4), batch(1, 3, 1)]
    expect(places.map((place) => isBehind(head, place))).toEqual([true, true, false, false])
  })
})
