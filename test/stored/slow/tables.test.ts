import { writeFileSync } from 'node:fs'
import { describe, expect, it, onTestFinished } from 'vitest'
import { hasPostgres, Postgres } from '../../../bench/feed/postgres.ts'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { SCHEMA_VERSION, TABLE_NAMES, TABLES } from '../../../src/apps/export/tables/schema.ts'
import { openExport } from '../../apps/export/support.ts'
import { spawned } from '../../cli/support.ts'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import { etalon, fixtureCopies, jsonOf, type Place, textOf } from '../support.ts'

const copy = fixtureCopies()
const ARCHIVE = '--config /network/nmi/config.json'
const READINGS = "SELECT counter FROM readings WHERE instrument = 'single-1' ORDER BY height"

async function tablesIn(folder: string) {
  const database = await openExport(folder)
  return database.tables().finally(database.close)
}

/** Returns the tables that this build makes from the blocks. */
async function freshTables(at: Place, options = '') {
  expect((await etalon(at, `export --format parquet --out /fresh ${ARCHIVE}${options}`)).exit).toBe(0)
  return tablesIn(at('fresh'))
}

/** The exports of 33160e8 lack every table that these lack, so only the campaigns continue them. */
const RELEASES = releasesSince('33160e8').filter(
  (release) => isLong || !['f2da1a4', '7129efe', '5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(RELEASES)('the exported tables of %s', (release) => {
  it.each(['parquet', 'csv'])(
    'can be extended with new blocks in %s format, and then match a fresh export',
    async (format) => {
      const at = copy(release)
      const stored = await openExport(at(`tables/${format}`))
      expect(await stored.query(READINGS).finally(stored.close)).toEqual([[1], [2], [3], [4]])
      const { to } = jsonOf(at(`tables/${format}/tables.json`))
      const { blocks, transactions } = jsonOf(at('printed/ledger-nmi.json'))
      expect(await etalon(at, `export --format ${format} --out /tables/${format} ${ARCHIVE}`)).toMatchObject({
        exit: 0,
        json: { from: 1, to: blocks, added: Number(blocks) - Number(to), rows: { blocks, transactions } },
      })
      expect(await tablesIn(at(`tables/${format}`))).toEqual(await freshTables(at))
    },
  )

  it('gain newly introduced tables even if there is no new block, and even after a crash before the manifest is written', async () => {
    const at = copy(release)
    const manifest = textOf(at('tables/parquet/tables.json'))
    const { to } = JSON.parse(manifest)
    for (let run = 0; run < 2; run++) {
      writeFileSync(at('tables/parquet/tables.json'), manifest)
      const outcome = await etalon(at, `export --format parquet --out /tables/parquet --to ${to} ${ARCHIVE}`)
      expect(outcome).toMatchObject({ exit: 0, json: { added: 0, schemaVersion: SCHEMA_VERSION } })
    }
    expect(await tablesIn(at('tables/parquet'))).toEqual(await freshTables(at, ` --to ${to}`))
  })

  it.skipIf(!hasPostgres)('can be extended with new blocks in PostgreSQL, and then match a fresh export', async () => {
    const at = copy(release)
    const postgres = await Postgres.start()
    onTestFinished(() => postgres.remove())
    await postgres.query(textOf(at('tables/feed.sql')))
    expect(await postgres.query(READINGS)).toEqual([[1], [2], [3], [4]])
    let fed = 0
    const newest = await resume(at, 'network', async (_, [url]) => {
      const { exit, json } = await etalon(at, `feed ${postgres.url()} --once --url ${url} G`, (...args) =>
        spawned(args),
      )
      expect(exit).toBe(0)
      fed = Number(json.height)
    })
    expect(fed).toBeGreaterThanOrEqual(newest)
    const expected = await freshTables(at, ` --to ${fed}`)
    for (const name of TABLE_NAMES) {
      const { columns, key } = TABLES[name]
      const rows = await postgres.query(`SELECT ${columns.map((it) => `"${it.name}"`)} FROM ${name} ORDER BY ${key}`)
      expect(rows, name).toEqual(expected[name])
    }
  })
})
