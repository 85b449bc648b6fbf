import { expect, it } from 'vitest'
import { rowsOf } from '../../../src/apps/export/tables/rows.ts'
import { blockAt } from '../../support/recorded.ts'

it('the export has one row for an instrument with two keys, so that joins do not duplicate readings', () => {
  const events = [1, 2].map((number) => ({ name: 'pki/proposed', data: { instrument: 'meter-1', number } }))
  const transaction = { id: 'a', status: 'done', code: '', detail: '', result: null, events } as const
  const { instruments, instrument_history: history } = rowsOf({ ...blockAt(1), transactions: [transaction] })
  expect([instruments.length, history.length]).toEqual([1, 2])
})
