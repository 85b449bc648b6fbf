import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { DuckDBInstance } from '@duckdb/node-api'
import { expect, it, onTestFinished } from 'vitest'
import { temporaryFolder } from '../../cli/support.ts'

const run = promisify(execFile)
const at = temporaryFolder()

it('the accounts example resumes after crashes without losing or duplicating a payment or row', async () => {
  writeFileSync(at('package.json'), '{ "type": "module" }')
  mkdirSync(at('node_modules'))
  symlinkSync(resolve('.'), at('node_modules', 'etalon'))
  symlinkSync(resolve('node_modules/@duckdb'), at('node_modules', '@duckdb'))
  // `npm run check` checks its types.
  await run('node_modules/.bin/tsc', ['-p', 'examples/accounts', '--noCheck', '--outDir', at('dist')])
  const main = [at('dist', 'main.js'), at('data')]

  for (const runsMs of [0, 150, 400, 700, 1_300]) {
    const child = spawn(process.execPath, [...main, '1000000'], { stdio: ['ignore', 'pipe', 'inherit'] })
    onTestFinished(() => void child.kill('SIGKILL'))
    const closed = once(child, 'close')
    await Promise.race([once(child.stdout, 'data'), closed])
    await setTimeout(runsMs)
    child.kill('SIGKILL')
    expect(await closed).toEqual([null, 'SIGKILL'])
  }

  const { stdout } = await run(process.execPath, [...main, '10'])
  const balances = [...stdout.matchAll(/(\d+) cents on the ledger, (-?\d+) in SQL/g)]
  expect(balances).toHaveLength(3)
  for (const [, onLedger, inSql] of balances) expect(inSql).toBe(onLedger)
  const instance = await DuckDBInstance.create(at('data', 'bank.duckdb'))
  onTestFinished(() => instance.closeSync())
  const sql = 'SELECT sum(cents)::INT, (count(*) - count(DISTINCT (call, account, cents)))::INT FROM entries'
  expect((await (await instance.connect()).runAndReadAll(sql)).getRows()).toEqual([[10_000, 0]])
  const unrecorded = 'SELECT call FROM entries EXCEPT SELECT call FROM payments'
  expect((await (await instance.connect()).runAndReadAll(unrecorded)).getRows()).toEqual([])
})
