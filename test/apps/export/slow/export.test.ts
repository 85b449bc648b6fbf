import { spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { changeJson, etalon, fixtureCopies, jsonOf, textOf } from '../../../stored/support.ts'
import { openExport } from '../support.ts'

const copy = fixtureCopies()
const at = copy('1e5742b')
const ARCHIVE = '--config /network/nmi/config.json'
const PRUNED = '--config /network/maker/config.json'

const run = (folder: string, options = ARCHIVE, format = 'parquet') =>
  etalon(at, `export --format ${format} --out /${folder} ${options}`)

async function tablesIn(folder: string) {
  const database = await openExport(at(folder))
  return database.tables().finally(database.close)
}

const refusal = (code: string, message: string) => ({
  json: { error: { code, message: expect.stringContaining(message) } },
})

const whole = await run('whole')
const expected = await tablesIn('whole')

describe('etalon export --format', () => {
  it('reads a ledger written by release 1e5742b, with pki 2.0.0 and a view change', () => {
    const rows = {
      instruments: 1,
      readings: 1,
      instrument_batches: 1,
      fleet_batches: 0,
      refuels: 1,
      measuring_values: 5,
      measuring_signatures: 0,
      measuring_versions: 3,
      measuring_attestations: 0,
      measuring_result_details: 1,
    }
    expect(whole).toMatchObject({ exit: 0, json: { from: 1, schemaVersion: 10, rows } })
    expect(expected.blocks.map(([height]) => height)).toEqual(
      Array.from({ length: Number(whole.json.to) }, (_, i) => i + 1),
    )
    const { height, time, transaction } = jsonOf(at('receipts/pki.json'))
    expect(expected.readings[0]?.slice(0, 8)).toEqual([
      height,
      Date.parse(String(time)),
      0,
      transaction,
      0,
      'meter-77',
      1,
      1,
    ])
    expect(expected.transactions).toHaveLength(Number(jsonOf(at('printed/ledger-nmi.json')).transactions))
  })

  it('resumes an earlier export, and adds nothing to a complete one', async () => {
    expect(await run('steps', `${ARCHIVE} --to 20`, 'csv')).toMatchObject({ json: { to: 20, added: 20 } })
    expect(await run('steps', ARCHIVE, 'csv')).toMatchObject({ json: { added: Number(whole.json.to) - 20 } })
    expect(await run('steps', PRUNED, 'csv')).toMatchObject({ exit: 0, json: { added: 0, rows: whole.json.rows } })
    expect(await tablesIn('steps')).toEqual(expected)
  })

  it('resumes after being killed halfway through writing a set of table files', async () => {
    await run('killed', `${ARCHIVE} --to 20`)
    const killer = `import fs from 'node:fs'; import { syncBuiltinESMExports } from 'node:module'
      const { renameSync } = fs
      fs.renameSync = (from, to) => to.includes('/readings/') ? process.kill(process.pid, 'SIGKILL') : renameSync(from, to)
      syncBuiltinESMExports()`
    writeFileSync(at('killer.mjs'), killer)
    const options = ['--format', 'parquet', '--out', at('killed'), '--config', at('network/nmi/config.json')]
    const program = ['--import', at('killer.mjs'), 'dist/bundle/cli/main.js', 'export', ...options]
    // The copy of the ledger that the killed process leaves goes with the fixture.
    expect(spawnSync(process.execPath, program, { env: { ...process.env, TMPDIR: at('.') } }).signal).toBe('SIGKILL')
    expect(readdirSync(at('killed/blocks'))).toHaveLength(2)
    expect(existsSync(at('killed/export.lock'))).toBe(true)
    // No reading is in these blocks, so no new file replaces the unfinished one.
    expect(await run('killed', `${ARCHIVE} --to 22`)).toMatchObject({ exit: 0, json: { added: 2 } })
    expect(readdirSync(at('killed/readings'))).toHaveLength(1)
    await run('killed')
    expect(await tablesIn('killed')).toEqual(expected)
  })

  it('reports pruned blocks instead of leaving a gap', async () => {
    const unasked = await run('late', PRUNED)
    expect(unasked).toMatchObject(refusal('block/pruned', 'needs block 1'))
    const from = Number(/pass --from (\d+)/.exec(unasked.stderr)?.[1])
    expect(await run('late', `${PRUNED} --from ${from}`)).toMatchObject({ exit: 0, json: { from } })
    const continued = await run('late', PRUNED)
    expect(continued).toMatchObject({ exit: 0, json: { from } })
    expect(continued.stderr).toContain(`the tables lack the blocks below ${from}, which are pruned`)
    await run('early', `${ARCHIVE} --to 2`)
    expect(await run('early', PRUNED)).toMatchObject(refusal('block/pruned', 'needs block 3'))
    expect(await run('none', `${PRUNED} --from 1`)).toMatchObject(refusal('block/pruned', 'needs block 1'))
  })

  it('refuses a folder whose export it cannot resume', async () => {
    await run('kept', `${ARCHIVE} --to 2`)
    const manifest = at('kept/tables.json')
    copyFileSync(manifest, at('good.json'))
    expect(await run('kept', ARCHIVE, 'csv')).toMatchObject(refusal('export/cannot-continue', 'holds parquet'))
    expect(await run('kept', `${ARCHIVE} --from 2`)).toMatchObject(refusal('cli/usage', 'begins at block 1'))
    for (const [change, code, message] of [
      [{ network: 'ab' }, 'export/other-network', 'holds network ab'],
      [{ hash: 'ab' }, 'export/cannot-continue', 'block 3 does not follow'],
      [{ to: '2' }, 'export/cannot-continue', 'is not a manifest'],
      [{ to: 1000, from: 2 }, 'export/cannot-continue', 'has 0 of its 1 files'],
      [{ schemaVersion: 99 }, 'release/newer', 'newer release'],
    ] as const) {
      changeJson(manifest, change)
      expect(await run('kept')).toMatchObject(refusal(code, message))
      copyFileSync(at('good.json'), manifest)
    }
    writeFileSync(at('kept/export.lock'), `${process.ppid}\n`)
    expect(await run('kept')).toMatchObject(refusal('export/busy', `process ${process.ppid}`))
    rmSync(at('kept/export.lock'))
    expect(await run('kept', `${ARCHIVE} --to 3`)).toMatchObject({ exit: 0, json: { added: 1 } })
    rmSync(at('kept/events'), { recursive: true })
    expect(await run('kept')).toMatchObject(refusal('export/cannot-continue', 'has 0 of its 2 files'))
  })

  it('refuses an output folder with unrelated files, an unknown format, and a ledger written by release 138621a', async () => {
    mkdirSync(at('own'))
    writeFileSync(at('own/duckdb.sql'), 'mine')
    expect(await run('own')).toMatchObject(refusal('cli/exists', 'is not empty'))
    expect(textOf(at('own/duckdb.sql'))).toBe('mine')
    expect(await run('other', ARCHIVE, 'xlsx')).toMatchObject(refusal('cli/usage', 'invalid --format "xlsx"'))
    const old = await etalon(copy('138621a'), 'export --format csv --out /out --data /network/nmi/data G')
    expect(old).toMatchObject(refusal('release/old-protocol', ''))
  })
})
