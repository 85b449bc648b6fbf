import { expect, it, vi } from 'vitest'
import { readReport } from '../../../src/apps/meters/register-report.ts'
import type { CoreClient } from '../../../src/client/index.ts'
import { report } from '../../../src/contracts/pki/register/report.ts'

it('adds up the pages of a report, and sorts its rows by type, kind, result and status', async () => {
  const visits = (type: string, kind: string | null, passed: boolean, count: number) => ({ type, kind, passed, count })
  const pages = [
    {
      inspections: [visits('scale', null, true, 1), visits('scale', 'periodic', false, 2)],
      statuses: [{ type: 'scale', status: 'verified', count: 3 }],
      next: 'a',
    },
    { inspections: [], statuses: [], next: 'b' },
    {
      inspections: [
        visits('scale', 'periodic', true, 4),
        visits('scale', null, true, 8),
        visits('pump', null, true, 1),
      ],
      statuses: [
        { type: 'scale', status: 'verified', count: 5 },
        { type: 'scale', status: 'rejected', count: 1 },
      ],
      next: null,
    },
  ]
  const requests: unknown[] = []
  const query = async (_contract: string, _name: string, args: object, options: object) =>
    pages[requests.push({ ...args, ...options }) - 1]
  expect(await readReport({ query } as unknown as CoreClient, { fromMs: 1, toMs: 2 }, 7)).toEqual({
    inspections: [
      visits('pump', null, true, 1),
      visits('scale', 'periodic', true, 4),
      visits('scale', 'periodic', false, 2),
      visits('scale', null, true, 9),
    ],
    statuses: [
      { type: 'scale', status: 'rejected', count: 1 },
      { type: 'scale', status: 'verified', count: 8 },
    ],
  })
  expect(requests).toEqual([undefined, 'a', 'b'].map((after) => ({ fromMs: 1, toMs: 2, minHeight: 7, after })))
})

it('counts 210,000 inspections of 39,000 instruments in 4 requests', async () => {
  const [count, inspections] = [39_000, 210_000]
  const entryAt = (i: number) => {
    const instrument = `office::${String(i).padStart(5, '0')}`
    const length = Math.floor(inspections / count) + Number(i < inspections % count)
    const passes = Array.from({ length }, (_, sinceMs) => ({ event: 'passed', key: null, height: 1, sinceMs }))
    const history = [{ event: 'entered', key: null, height: 1, sinceMs: 0 }, ...passes]
    return { key: `instruments/${instrument}`, value: { instrument, type: 'scale', keys: [], history } }
  }
  const list = async (_prefix: string, limit: number, after?: string) => {
    const first = after === undefined ? 0 : Number(after.split('::')[1]) + 1
    return Array.from({ length: Math.min(limit, count - first) }, (_, i) => entryAt(first + i))
  }
  const query = vi.fn((_contract, _name, args) => report.handler({ list } as never, args))
  expect(await readReport({ query } as unknown as CoreClient, { fromMs: 0, toMs: 9 })).toEqual({
    inspections: [{ type: 'scale', kind: null, passed: true, count: inspections }],
    statuses: [{ type: 'scale', status: 'verified', count }],
  })
  expect(query).toHaveBeenCalledTimes(4)
})
