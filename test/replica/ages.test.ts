import { expect, it } from 'vitest'
import { Ages } from '../../src/replica/status/ages.ts'

it('the ages of the current view and consensus key are unknown until backfill has fetched the relevant headers', () => {
  const headers = new Map()
  const context = { self: 0, views: { current: { from: 21 }, keySince: () => 11 } }
  const ages = new Ages(context, { ledger: { header: (height) => headers.get(height) } })
  expect([ages.keySinceMs, ages.viewSinceMs]).toEqual([undefined, undefined])
  headers.set(10, { header: { timeMs: 1_000 } }).set(20, { header: { timeMs: 2_000 } })
  expect([ages.keySinceMs, ages.viewSinceMs]).toEqual([1_000, 2_000])
})
