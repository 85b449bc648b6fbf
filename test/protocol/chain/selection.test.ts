import { describe, expect, it } from 'vitest'
import { selectTransactions } from '../../../src/protocol/chain/index.ts'
import type { Transaction } from '../../../src/protocol/types/index.ts'

const TIME_MS = 1_000
const WINDOW_MS = 500

const transaction = (id: string, validUntilMs = TIME_MS): Transaction => ({
  id,
  organization: 'org0',
  authentication: { mode: 'vouched', client: 'meter' },
  contract: 'logbook',
  method: 'append',
  args: new Uint8Array(),
  validUntilMs,
  bytes: new Uint8Array(),
  signature: new Uint8Array(),
})

function select(candidates: readonly Transaction[], costMax = 10, costs: Readonly<Record<string, number>> = {}) {
  const { transactions, skipped } = selectTransactions(candidates, {
    timeMs: TIME_MS,
    dedupWindowMs: WINDOW_MS,
    costMax,
    costOf: ({ id }) => costs[id] ?? 1,
    isExecuted: (id) => id === 'old',
  })
  return [transactions.map(({ id }) => id), skipped.map(({ id, reason }) => `${id}: ${reason}`)]
}

describe('N1: transaction selection for a block', () => {
  it("includes only transactions that are valid at the block's time, with both bounds inclusive", () => {
    const latest = TIME_MS + WINDOW_MS
    const all = [
      transaction('a', TIME_MS - 1),
      transaction('b'),
      transaction('c', latest),
      transaction('d', latest + 1),
    ]
    expect(select(all)).toEqual([
      ['b', 'c'],
      ['a: expired', 'd: valid-too-long'],
    ])
  })

  it('skips duplicates within the block and from earlier blocks', () => {
    expect(select([transaction('a'), transaction('old'), transaction('a')])).toEqual([
      ['a'],
      ['old: duplicate', 'a: duplicate'],
    ])
  })

  it("skips the first transaction that exceeds the block's cost limit and all later ones, even if they would fit", () => {
    const all = ['a', 'b', 'c', 'd'].map((id) => transaction(id))
    for (const costMax of [5, 6])
      expect(select(all, costMax, { b: 4, c: 2 })).toEqual([
        ['a', 'b'],
        ['c: over-cost', 'd: over-cost'],
      ])
  })
})
