import { expect, it } from 'vitest'
import { listRegister } from '../../../src/apps/meters/register-list.ts'
import type { CoreClient } from '../../../src/client/index.ts'
import { register } from '../../../src/contracts/pki/register/queries.ts'

const COUNT = 25_000
const keyOf = (i: number): string => `pki/instruments/office::${String(i).padStart(5, '0')}`

/** Every 5,000th instrument is rejected. */
function entryAt(i: number) {
  const rejection = { event: 'rejected', key: null, by: 'office', height: 1, timeMs: 1, sinceMs: 1, reason: '' }
  const blank = { type: 'pump', approval: null, serial: null, organization: '', operator: '', seals: [], keys: [] }
  const value = {
    ...blank,
    instrument: keyOf(i).split('/')[2],
    registration: { registrar: 'office', make: null },
    history: i % 5_000 === 0 ? [rejection] : [],
  }
  return { key: keyOf(i), value }
}

/** Runs the contract's query on a generated state, and counts the requests. */
async function listed(selection: object) {
  let requests = 0
  const list = async (_prefix: string, limit: number, after?: string) => {
    const first = after === undefined ? 0 : Number(after.split('::')[1]) + 1
    return Array.from({ length: Math.min(limit, COUNT - first) }, (_, i) => entryAt(first + i))
  }
  const query = (_contract: string, _name: string, args: never) => {
    requests += 1
    return register({ listsHolders: true } as never).handler({ list } as never, args)
  }
  return { ...(await listRegister({ query } as unknown as CoreClient, { timeMs: 2, ...selection })), requests }
}

it('needs one request per 10,000 instruments for a short answer', async () => {
  const { instruments, ...rest } = await listed({ onlyDue: true })
  expect([instruments.length, rest]).toMatchObject([5, { requests: 3, due: 5, counts: { unknown: COUNT - 5 } }])
})

it('returns every row of an answer that exceeds a page, and counts beyond a limit', async () => {
  const { instruments, requests } = await listed({})
  expect(new Set(instruments.map((it) => it.instrument)).size).toBe(COUNT)
  expect(requests).toBeGreaterThan(3)
  const few = await listed({ limit: 2 })
  expect([few.instruments.length, few.counts.rejected, few.requests]).toEqual([2, 5, 3])
})
