import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { hasPostgres, Postgres } from '../../../bench/feed/postgres.ts'
import { Database } from '../../../src/apps/export/feed/database.ts'
import { type Chain, Feed } from '../../../src/apps/export/feed/feed.ts'
import type { FileFormat } from '../../../src/apps/export/tables/manifest.ts'
import { Parts } from '../../../src/apps/export/tables/parts.ts'
import { rowsOf } from '../../../src/apps/export/tables/rows.ts'
import { TABLE_NAMES, TABLES } from '../../../src/apps/export/tables/schema.ts'
import { addToTables } from '../../../src/apps/export/write-tables.ts'
import type { ProvenBlockDocument } from '../../../src/protocol/codec/proven-block.ts'
import { openExport } from '../../apps/export/support.ts'
import { fixtureCopies, jsonOf, pathsIn, textOf } from '../support.ts'

/** 0.3.0 began these tables, and left out the rows of stations. 0.4.0 continued them up to the last block but one. */

const copy = fixtureCopies()
const BLOCKS: readonly ProvenBlockDocument[] = textOf('test/fixtures/upgrades/tables/blocks.jsonl')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))
const NEWEST = BLOCKS.length
const { network } = BLOCKS[0] as ProvenBlockDocument

const tablesOf = (blocks: readonly ProvenBlockDocument[]): Record<string, readonly unknown[]> =>
  Object.fromEntries(TABLE_NAMES.map((name) => [name, blocks.flatMap((block) => rowsOf(block)[name])]))

/** Returns replicas that have pruned all blocks below `oldest`. */
const chainOf = (blocks: readonly ProvenBlockDocument[], oldest: number) => ({
  tip: async () => ({ block: blocks.at(-1) }),
  range: async () => ({ oldest, finalized: blocks.length }),
  links: () => [],
  async *blocks(from: number, to: number) {
    expect(from).toBeGreaterThanOrEqual(oldest)
    yield* blocks.slice(from - 1, to)
  },
})

describe.each(['parquet', 'csv'] as const)('a %s export with incomplete tables', (format: FileFormat) => {
  async function run(out: string): Promise<readonly string[]> {
    const said: string[] = []
    const request = { out, format, network, from: undefined, to: NEWEST, oldest: NEWEST, finalized: NEWEST }
    await addToTables(chainOf(BLOCKS, NEWEST), request, (text) => said.push(text), vi.fn())
    return said
  }

  async function expectWhole(out: string): Promise<void> {
    const expected = tablesOf(BLOCKS)
    expect(expected.station_listings).toHaveLength(5)
    const database = await openExport(out)
    expect(await database.tables().finally(database.close)).toEqual(expected)
    const counts = Object.fromEntries(TABLE_NAMES.map((name) => [name, { rows: expected[name]?.length }]))
    expect(jsonOf(`${out}/tables.json`)).toMatchObject({ tables: counts })
  }

  it('is backfilled once, without requesting pruned blocks or changing existing data files', async () => {
    const out = copy('upgrades/tables')(format)
    const parts = pathsIn(out).filter((path) => path.endsWith(`.${format}`))
    const contents = (): unknown => parts.map((path) => readFileSync(path, 'hex'))
    const before = contents()
    expect(await run(out)).toEqual([`filling the new tables for the blocks 1 to ${NEWEST - 1}`])
    expect(await run(out)).toEqual([])
    await expectWhole(out)
    expect(contents()).toEqual(before)
  })

  it('is backfilled even if every run is killed after writing one file', async () => {
    const out = copy('upgrades/tables')(format)
    const { write } = Parts.prototype
    const spy = vi.spyOn(Parts.prototype, 'write')
    onTestFinished(() => spy.mockRestore())
    const written = new Set<string>()
    spy.mockImplementation(function (this: Parts, table, from, rows) {
      write.call(this, table, from, rows)
      if (rows.length === 0 || from >= NEWEST) return
      expect(written).not.toContain(`${table} ${from}`)
      written.add(`${table} ${from}`)
      throw new Error('killed')
    })
    const isKilled = (error: Error) => error.message === 'killed' || Promise.reject(error)
    while (await run(out).then(() => false, isKilled));
    expect(written.size).toBeGreaterThanOrEqual(7)
    await expectWhole(out)
  })

  it('is not backfilled if one of its data files is damaged or missing', async () => {
    const out = copy('upgrades/tables')(format)
    const path = `${out}/events/000000000001.${format}`
    writeFileSync(path, 'a,"b\n')
    await expect(run(out)).rejects.toThrow(`cannot read ${path}`)
    rmSync(`${out}/station_listings/000000000001.${format}`)
    await expect(run(out)).rejects.toThrow('has 1 of its 2 files')
  })
})

describe.skipIf(!hasPostgres)('a PostgreSQL feed with incomplete tables', () => {
  let postgres: Postgres
  beforeAll(async () => {
    postgres = await Postgres.start()
  })
  afterAll(() => postgres?.remove())

  async function restore(name: string): Promise<void> {
    await postgres.query(`CREATE DATABASE ${name}`)
    await postgres.query(textOf('test/fixtures/upgrades/tables/feed.sql'), name)
  }

  const targetOf = (name: string) => ({ url: postgres.url(name), schema: 'public', network })

  async function run(name: string, chain: Chain): Promise<readonly string[]> {
    const log: string[] = []
    const note = (_: object, text: string): void => void log.push(text)
    await new Feed(chain, targetOf(name), { debug: note, info: note, warn: note, error: note }).run(true)
    return log
  }

  async function tablesIn(database: string): Promise<object> {
    const tables: Record<string, unknown> = {}
    for (const name of TABLE_NAMES)
      tables[name] = await postgres.query(`SELECT * FROM ${name} ORDER BY ${TABLES[name].key}`, database)
    return tables
  }

  it('is backfilled once, without requesting pruned blocks', async () => {
    await restore('once')
    const log = await run('once', chainOf(BLOCKS, NEWEST))
    expect(log).toEqual(['started backfilling the new tables', 'finished backfilling the new tables'])
    expect(await run('once', chainOf(BLOCKS, NEWEST))).toEqual([])
    expect(await tablesIn('once')).toEqual(tablesOf(BLOCKS))
  })

  it('is backfilled in steps, even if some rows already exist and two feeds resume the work at the same time', async () => {
    const listing = BLOCKS[NEWEST - 1]?.transactions[0] as ProvenBlockDocument['transactions'][number]
    const blocks = BLOCKS.map((block, index) =>
      index < 3 ? { ...block, transactions: [{ ...listing, events: Array(2_100).fill(listing.events[0]) }] } : block,
    )
    await postgres.query('CREATE DATABASE steps')
    await run('steps', chainOf(blocks, 1))
    await postgres.query(
      'DELETE FROM station_listings WHERE height <> 2; UPDATE etalon_feed SET filled_height = 0',
      'steps',
    )
    const database = new Database(targetOf('steps'))
    const step = await database.fill().finally(() => database.close())
    expect(step).toEqual({ unfilled: NEWEST - 2, rows: new Map([['station_listings', 2_100]]) })
    await Promise.all([run('steps', chainOf(blocks, NEWEST)), run('steps', chainOf(blocks, NEWEST))])
    expect(await tablesIn('steps')).toEqual(tablesOf(blocks))
  })
})
