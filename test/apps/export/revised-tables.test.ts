import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { hasPostgres, Postgres } from '../../../bench/feed/postgres.ts'
import { Feed } from '../../../src/apps/export/feed/feed.ts'
import { csvFile } from '../../../src/apps/export/tables/csv.ts'
import { TableFolder } from '../../../src/apps/export/tables/folder.ts'
import type { FileFormat } from '../../../src/apps/export/tables/manifest.ts'
import { parquetFile } from '../../../src/apps/export/tables/parquet.ts'
import { Parts } from '../../../src/apps/export/tables/parts.ts'
import { type Row, rowsOf } from '../../../src/apps/export/tables/rows.ts'
import {
  type Column,
  REVISED_TABLES,
  TABLES,
  type TableName,
  tablesAfter,
} from '../../../src/apps/export/tables/schema.ts'
import type { ProvenBlockDocument } from '../../../src/protocol/codec/proven-block.ts'
import { temporaryFolder } from '../../cli/support.ts'
import { changeJson, jsonOf } from '../../stored/support.ts'
import { openExport } from './support.ts'

/** An exporter of schema 9 keeps running after the vote for pki 2.5.0, so it stores events that it does not know. */

const at = temporaryFolder()
const instrument = 'office::7'
const EVENTS = [
  [{ name: 'pki/checked', data: { instrument, entry: 1, passed: true, kind: 'spot-check' } }],
  [
    { name: 'pki/inspected', data: { instrument, entry: 2, passed: false, kind: 'complaint', reason: '=1+1' } },
    { name: 'pki/checked', data: { instrument, entry: 3, passed: true, kind: 'complaint' } },
  ],
  [{ name: 'pki/repaired', data: { instrument, entry: 4, reported: true } }],
  [
    { name: 'pki/entry-withdrawn', data: { instrument, entry: 1, event: 'checked' } },
    { name: 'pki/inspected', data: { instrument, entry: 6, passed: true } },
  ],
]
const RECORDED: readonly ProvenBlockDocument[] = readFileSync('test/fixtures/upgrades/tables/blocks.jsonl', 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))
const BLOCKS = EVENTS.map((events, index) => {
  const block = RECORDED[index] as ProvenBlockDocument
  return { ...block, transactions: [{ ...block.transactions[0], events }] } as ProvenBlockDocument
})
const { network } = BLOCKS[0] as ProvenBlockDocument

const FACTS = `SELECT entry, kind FROM instrument_inspections
  UNION ALL SELECT entry, 'reported' FROM instrument_repairs WHERE reported
  UNION ALL SELECT entry, 'withdrawn ' || withdrawn FROM instrument_withdrawals ORDER BY 1, 2`
const EXPECTED_FACTS = [
  [1, 'spot-check'],
  [1, 'withdrawn checked'],
  [2, 'complaint'],
  [3, 'complaint'],
  [4, 'reported'],
  [6, null],
]
const freshRows = (name: TableName): readonly unknown[] => BLOCKS.flatMap((block) => rowsOf(block)[name])

const isEarlier = ({ added = 1 }: Column): boolean => added <= 9

/** Returns the rows that schema 9 has for a block. */
function earlierRows(name: TableName, block: ProvenBlockDocument): readonly Row[] {
  const { columns } = TABLES[name]
  const index = columns.findIndex((it) => it.name === 'event_index')
  const events = EVENTS[block.height - 1] ?? []
  const known = rowsOf(block)[name].filter((row) => events[Number(row[index])]?.name !== 'pki/checked')
  return known.map((row) => row.slice(0, columns.filter(isEarlier).length))
}

it('a column that was added to a table comes after those of earlier versions', () => {
  for (const name of REVISED_TABLES) {
    const versions = TABLES[name].columns.map(({ added = 1 }) => added)
    expect(versions, name).toEqual(versions.toSorted((a, b) => a - b))
  }
})

describe.each(['parquet', 'csv'] as const)('a %s export of schema 9', (fileFormat: FileFormat) => {
  const options = { network, fileFormat, from: 1 }

  const part = (name: TableName, from: number): string => at(`${fileFormat}/${name}/00000000000${from}.${fileFormat}`)

  beforeAll(() => {
    const folder = new TableFolder(at(fileFormat), options)
    for (const block of BLOCKS) {
      folder.add(block)
      if (block.height === 2) folder.write()
    }
    folder.close()
    for (const name of REVISED_TABLES) {
      const table = { ...TABLES[name], columns: TABLES[name].columns.filter(isEarlier) }
      for (const from of [1, 3].filter((it) => existsSync(part(name, it)))) {
        const rows = BLOCKS.slice(from - 1, from + 1).flatMap((block) => earlierRows(name, block))
        writeFileSync(part(name, from), (fileFormat === 'csv' ? csvFile : parquetFile)(table, rows))
      }
    }
    for (const name of tablesAfter(9)) rmSync(at(`${fileFormat}/${name}`), { recursive: true })
    changeJson(at(`${fileFormat}/tables.json`), { schemaVersion: 9 })
    // An earlier backfill names a part after its first row.
    renameSync(part('instrument_inspections', 3), part('instrument_inspections', 4))
  })

  async function migrate(path: string): Promise<void> {
    const folder = new TableFolder(path, options)
    await folder.fill(vi.fn()).finally(() => folder.close())
  }

  async function expectFresh(path: string): Promise<void> {
    const database = await openExport(path)
    onTestFinished(database.close)
    expect(await database.query(FACTS)).toEqual(EXPECTED_FACTS)
    for (const name of REVISED_TABLES) {
      expect(await database.query(`SELECT * FROM ${name} ORDER BY ${TABLES[name].key}`)).toEqual(freshRows(name))
      expect(jsonOf(`${path}/tables.json`)).toMatchObject({ tables: { [name]: { rows: freshRows(name).length } } })
    }
  }

  it('gains the new columns and the spot checks, even if every run is killed after writing one file', async () => {
    const path = at(fileFormat)
    new TableFolder(path, options).close()
    const { write } = Parts.prototype
    const spy = vi.spyOn(Parts.prototype, 'write').mockImplementation(function (this: Parts, ...args) {
      write.apply(this, args)
      throw new Error('killed')
    })
    onTestFinished(() => spy.mockRestore())
    const isKilled = (error: Error) => error.message === 'killed' || Promise.reject(error)
    while (await migrate(path).then(() => false, isKilled));
    expect(spy.mock.calls.length).toBeGreaterThanOrEqual(5)
    await expectFresh(path)
  })
})

it.skipIf(!hasPostgres)(
  'a feed of schema 9 gains the new columns and the spot checks, and keeps its views',
  async () => {
    const postgres = await Postgres.start()
    onTestFinished(() => postgres.remove())
    const chain = {
      tip: async () => ({ block: BLOCKS.at(-1) }),
      range: async () => ({ oldest: 1 }),
      async *blocks(from: number, to: number) {
        yield* BLOCKS.slice(from - 1, to)
      },
    }
    const target = { url: postgres.url(), schema: 'public', network }
    const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() }
    await new Feed(chain, target, logger).run(true)
    await postgres.query('DELETE FROM instrument_inspections WHERE entry IN (1, 3)')
    for (const name of REVISED_TABLES) {
      for (const column of TABLES[name].columns.filter((it) => !isEarlier(it)))
        await postgres.query(`ALTER TABLE ${name} DROP ${column.name}`)
    }
    for (const name of tablesAfter(9)) await postgres.query(`DROP TABLE ${name}`)
    await postgres.query('UPDATE etalon_feed SET schema_version = 9; CREATE VIEW own AS TABLE instrument_inspections')
    expect(await postgres.query('SELECT entry FROM own ORDER BY 1')).toEqual([[2], [6]])

    const feed = new Feed(chain, target, logger)
    await feed.run(true)
    expect(feed.progress.rows).toEqual({ instrument_inspections: 2 })
    expect(await postgres.query(FACTS)).toEqual(EXPECTED_FACTS)
    expect(await postgres.query('SELECT entry FROM own ORDER BY 1')).toEqual([[1], [2], [3], [6]])
    for (const name of REVISED_TABLES)
      expect(await postgres.query(`SELECT * FROM ${name} ORDER BY ${TABLES[name].key}`)).toEqual(freshRows(name))
  },
)
