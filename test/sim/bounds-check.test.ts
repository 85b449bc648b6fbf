import { expect, it } from 'vitest'
import { utf8 } from '../../src/base/bytes.ts'
import { governanceKeys } from '../../src/contracts/index.ts'
import type { Batch, Transaction } from '../../src/protocol/types/index.ts'
import { ProposalBoundsCheck } from '../../src/sim/checks/bounds-check.ts'

/** Rule N1, as the simulator checks it. */

const transactions = (count: number) => Array.from({ length: count }, (_, i) => ({ id: `${i}` }) as Transaction)
const batch = { digest: '', lane: 0, incarnation: 1, number: 1, bytes: new Uint8Array() }
const batches = (...sizes: readonly number[]): readonly Batch[] =>
  sizes.map((size) => ({ ...batch, transactions: transactions(size) }))

const check = new ProposalBoundsCheck()
const views = [
  { id: 0, from: 1, bounds: { transactionsMax: 100, costMax: 50 } },
  { id: 1, from: 20, bounds: { transactionsMax: 100, costMax: 3 } },
]
const rows = new Map(views.map((view) => [governanceKeys.view(view.id), utf8(JSON.stringify(view))]))
check.learn({ get: (key) => rows.get(key) })

it('the bounds check detects a proposal that exceeds the limits of the view at its height', () => {
  expect(check.problem(19, batches(2, 2), transactions(4))).toBeUndefined()
  expect(check.problem(20, batches(2, 2), transactions(3))).toContain('block 20 was proposed with 4 transactions')
  expect(check.problem(20, batches(2, 1), transactions(3))).toBeUndefined()
})

it('the bounds check allows a single batch above the block cost limit, but detects execution beyond that limit', () => {
  expect(check.problem(20, batches(4), transactions(3))).toBeUndefined()
  expect(check.problem(20, batches(4), transactions(4))).toContain('block 20 executed 4 transactions')
})
