import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Level } from 'level'
import { describe, expect, it } from 'vitest'
import { readManifest } from '../../src/ledger/level/level-manifest.ts'
import { beginRun } from '../../src/node/storage/run-note.ts'
import { temporaryFolder } from '../cli/support.ts'
import { silent } from '../support/in-process.ts'

const at = temporaryFolder()

/** Creates a data folder whose ledger has one small table, and returns the path of the table. */
async function tableIn(data: string): Promise<string> {
  const level = new Level(join(data, 'ledger'))
  await level.put('key', 'value')
  await level.close()
  await level.open()
  await level.close()
  const [name = ''] = readManifest(join(data, 'ledger')).tables.keys()
  return join(data, 'ledger', name)
}

describe('startup after a crash', () => {
  it('fails on an unreadable LevelDB table after the second crash at the latest', async () => {
    const data = at('large')
    const table = await tableIn(data)
    rmSync(table)
    // Reading a folder fails, as reading a bad sector does. Its entries give it a size on every file system.
    for (let i = 0; i < 16; i++) mkdirSync(join(table, `entry-number-${i}`), { recursive: true })
    const withoutTime = () => beginRun(data, silent, 0)
    expect((await withoutTime()).followsCrash).toBe(false)
    expect((await withoutTime()).followsCrash).toBe(true)
    const refusal = { code: 'ledger/unreadable', message: expect.stringContaining(`${table}: EISDIR`) }
    for (const _ of [1, 2]) await expect(withoutTime()).rejects.toMatchObject(refusal)
  })

  it('tolerates an unfinished LevelDB table and a damaged running.json', async () => {
    const data = at('healthy')
    await tableIn(data)
    writeFileSync(join(data, 'ledger', '000099.ldb'), '')
    writeFileSync(join(data, 'running.json'), '{"ur')
    const run = await beginRun(data, silent)
    expect(run.followsCrash).toBe(true)
    run.end()
    expect((await beginRun(data, silent)).followsCrash).toBe(false)
  })
})
