import pg from 'pg'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Run } from '../../../src/apps/export/feed/copy-text.ts'
import { Database } from '../../../src/apps/export/feed/database.ts'
import { SCHEMA_VERSION } from '../../../src/apps/export/tables/schema.ts'
import { blockAt } from '../../support/recorded.ts'

/** The parts of the feed that need no server. test/process/slow/feed.test.ts runs it with one. */

const START = { height: 0, hash: null, timeMs: null }

describe('rows encoded for COPY', () => {
  it('escape tabs, line breaks and backslashes', () => {
    const run = new Run(START)
    const refused = {
      id: 'a',
      status: 'refused',
      code: 'b',
      detail: '\\N\t\\tonne\r\n',
      result: null,
      events: [],
    } as const
    run.add({ ...blockAt(1), transactions: [refused] })
    expect(String(run.tables.get('transactions')?.chunks[0])).toContain(String.raw`\\N\t\\tonne\r\n`)
  })

  it('are accepted only for the next consecutive block', () => {
    const run = new Run(START)
    expect([1, 3, 2].map((height) => run.add(blockAt(height)))).toEqual([true, false, true])
    expect([run.last.height, run.tables.get('blocks')?.rows]).toEqual([2, 2])
  })
})

it('a PostgreSQL export refuses to resume into tables from another network', async () => {
  const row = { encoding: 'UTF8', network: 'aa', schema_version: SCHEMA_VERSION, height: '7', hash: 'cc' }
  const spies = [
    vi.spyOn(pg.Client.prototype, 'connect').mockImplementation(async () => undefined),
    vi.spyOn(pg.Client.prototype, 'query').mockImplementation(async () => ({ rows: [row], rowCount: 1 })),
  ]
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore()
  })
  const open = (network: string) =>
    new Database({ url: 'postgres://feed.invalid/a', schema: 'public', network }).position()
  expect(await open('aa')).toMatchObject({ height: 7, hash: 'cc' })
  await expect(open('bb')).rejects.toMatchObject({ code: 'feed/other-network' })
})
