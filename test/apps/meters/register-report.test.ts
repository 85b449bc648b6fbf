import { expect, it } from 'vitest'
import { readReport } from '../../../src/apps/meters/register-report.ts'
import type { CoreClient } from '../../../src/client/index.ts'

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
