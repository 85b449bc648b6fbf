import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { Health } from '../../../src/apps/gateway/health.ts'
import { DELIVERY_BYTES_MAX } from '../../../src/apps/gateway/inbox.ts'
import { FolderInput } from '../../../src/apps/gateway/inputs/folder.ts'
import { createLogger } from '../../../src/node/monitoring/logger.ts'
import { temporaryFolder } from '../../cli/support.ts'
import { eventually } from '../../support/eventually.ts'

/** A file that alone was being read at two deaths is moved aside, and no other file is. */

const at = temporaryFolder()
let folders = 0

async function folderWith(files) {
  const path = at(`${folders++}`)
  mkdirSync(path)
  for (const [name, text] of Object.entries(files)) writeFileSync(join(path, name), text)
  const settled = Date.now() + 20
  await eventually(() => Date.now() > settled, 'settled files')
  return path
}

const namesIn = (path, name) => (existsSync(join(path, name)) ? readdirSync(join(path, name)) : [])
const notesIn = (path) => namesIn(path, '').filter((name) => name.startsWith('.'))

/** Starts an input that hangs when it stores the file `bad`, or when it waits for room. */
async function start(path, hangsAt = '') {
  const logger = createLogger('silent')
  const health = new Health(logger)
  const [reached, released] = [Promise.withResolvers(), Promise.withResolvers()]
  const pass = (step) => {
    if (step !== hangsAt) return Promise.resolve()
    reached.resolve()
    return released.promise
  }
  const inbox = { room: () => pass('room'), accept: (_, { source }) => pass(source) }
  const input = await FolderInput.start({ path, settledMs: 10 }, { inbox, health, logger })
  const stop = () => {
    const closed = input.close()
    const left = notesIn(path)
    released.promise.catch(() => undefined)
    released.reject(new Error('stopped'))
    return closed.then(() => left)
  }
  onTestFinished(stop)
  return { health, reached: reached.promise, stop }
}

/** Leaves the notes that a killed process would. */
async function die(path, hangsAt = 'file bad', disguise = (name) => `${name}0`) {
  const earlier = notesIn(path)
  const { reached, stop } = await start(path, hangsAt)
  await reached
  const own = notesIn(path).filter((name) => !earlier.includes(name))
  await stop()
  for (const name of own) writeFileSync(join(path, disguise(name)), '')
}

async function failedAfterStart(path) {
  const { health } = await start(path)
  await eventually(() => !existsSync(join(path, 'bad')) && !existsSync(join(path, 'good')), 'an empty folder')
  return { health, failed: namesIn(path, 'failed') }
}

it('a large file is moved aside whole after two deaths, and reported until it is retried', async () => {
  const text = 'x'.repeat(DELIVERY_BYTES_MAX + 1)
  const path = await folderWith({ a: 'a', bad: text, good: 'b' })
  await die(path)
  await die(path)
  const { health, failed } = await failedAfterStart(path)
  expect(failed).toEqual([expect.stringMatching(/_bad$/)])
  expect(readFileSync(join(path, 'failed', failed[0]), 'utf8') === text).toBe(true)
  expect(health.warnings).toEqual({ 'failed-file': expect.stringContaining(failed[0]) })
  renameSync(join(path, 'failed', failed[0]), join(path, 'bad'))
  await eventually(() => namesIn(path, 'taken').length === 3 && notesIn(path).length === 0, 'the retry')
  await eventually(() => !('failed-file' in health.warnings), 'the end of the warning')
})

it.each([
  [2, 0],
  [3, 1],
])('a death among several files only makes them be read alone: %i deaths move %i aside', async (deaths, moved) => {
  const path = await folderWith({ bad: 'a', good: 'b' })
  for (let i = 0; i < deaths; i++) await die(path)
  expect((await failedAfterStart(path)).failed).toHaveLength(moved)
})

const withField = (index, value) => (name) => name.split('-').with(index, value).join('-')

it.each([
  ['deaths while the gateway waits for room', 'room', undefined],
  ['a gateway that is reading it on this machine', 'file bad', withField(3, process.ppid)],
  ['a gateway on another machine', 'file bad', withField(2, 'other')],
])('a file is not condemned by %s', async (_, hangsAt, disguise) => {
  const path = await folderWith({ bad: 'a' })
  for (let i = 0; i < 2; i++) await die(path, hangsAt, disguise)
  expect((await failedAfterStart(path)).failed).toEqual([])
})

it('an orderly stop leaves no note, even if the process exits before the read ends', async () => {
  const { reached, stop } = await start(await folderWith({ bad: 'a' }), 'file bad')
  await reached
  expect(await stop()).toEqual([])
})
