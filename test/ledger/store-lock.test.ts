import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { Worker } from 'node:worker_threads'
import { expect, it } from 'vitest'
import { freeContents, isLedgerOpen, verifyLedger } from '../../src/ledger/index.ts'
import { LOCK_FILE, lockStore } from '../../src/ledger/level/store-lock.ts'
import { temporaryFolder } from '../cli/support.ts'
import { filesBelow } from '../support/level-files.ts'
import { appendBlocks, openWith, suite } from './support.ts'

/** A refused attempt to open a store changes nothing, wherever it comes from (ADR 24). */

const at = temporaryFolder()
const OPENER = resolve('dist/src/ledger/level/open-level.js')
const attempt = (path) =>
  `import(${JSON.stringify(OPENER)}).then((it) => it.openLevel(${JSON.stringify(path)}, { level: {} }))
    .then(() => 'opened', (error) => error.kind)`
const rawAttempt = (path) => `new (require('level').Level)(${JSON.stringify(path)}).open()`

const inProcess = async (promise) =>
  (await promisify(execFile)(process.execPath, ['-e', `${promise}.then(console.log)`])).stdout.trim()

async function inThread(promise) {
  const worker = new Worker(`${promise}.then((it) => require('node:worker_threads').parentPort.postMessage(it))`, {
    eval: true,
  })
  const [outcome] = await once(worker, 'message')
  await worker.terminate()
  return outcome
}

it('an open ledger refuses this thread, another path to it, a worker and another process, and keeps its locks', async () => {
  const path = at('open')
  const ledger = await openWith({ path })
  await appendBlocks(ledger, 3)
  symlinkSync(path, at('alias'))
  const before = filesBelow(path)
  const locked = { code: 'ledger/locked' }
  await expect(openWith({ path })).rejects.toMatchObject(locked)
  await expect(openWith({ path: at('alias') })).rejects.toMatchObject(locked)
  await expect(verifyLedger({ path }, { suite })).rejects.toMatchObject(locked)
  await expect(freeContents(path, 2)).rejects.toMatchObject(locked)
  expect(isLedgerOpen(path)).toBe(true)
  expect(await inThread(attempt(path))).toBe('locked')
  expect(await inProcess(attempt(path))).toBe('locked')
  expect(filesBelow(path)).toEqual(before)
  // Earlier releases know only LevelDB's locks.
  for (const folder of [path, join(path, 'contents')])
    expect(await inProcess(`${rawAttempt(folder)}.catch((error) => error.cause.code)`)).toBe('LEVEL_LOCKED')
  await ledger.close()
  expect(isLedgerOpen(path)).toBe(false)
})

it('a lock writes nothing, so that it works on a full disk', () => {
  const lock = lockStore(at('full'))
  expect(readdirSync(at('full'))).toEqual([LOCK_FILE])
  lock.release()
  expect(statSync(at('full', LOCK_FILE)).size).toBe(0)
})

it('a lock file that is not writable, and so excludes nobody, is an error', async () => {
  const path = at('read-only')
  mkdirSync(path)
  writeFileSync(join(path, LOCK_FILE), '')
  // An earlier test in this process may have changed the umask.
  chmodSync(join(path, LOCK_FILE), 0o444)
  for (const folder of [at('.'), path]) chmodSync(folder, 0o755)
  const module = JSON.stringify(resolve('dist/src/ledger/level/store-lock.js'))
  // Root can write any file.
  const lock = `(it) => { if (process.getuid() === 0) process.seteuid(65534); it.lockStore(${JSON.stringify(path)}) }`
  expect(await inProcess(`import(${module}).then(${lock}).catch((error) => error.message)`)).toContain(
    'cannot be locked',
  )
})

it('a worker that ends with a store open, and an open that fails, release the lock', async () => {
  const path = at('released')
  expect(await inThread(attempt(path))).toBe('opened')
  expect(isLedgerOpen(path)).toBe(false)
  mkdirSync(at('broken', 'CURRENT'), { recursive: true })
  await expect(openWith({ path: at('broken') })).rejects.toMatchObject({ code: 'ledger/unavailable' })
  expect(isLedgerOpen(at('broken'))).toBe(false)
})
