import * as fs from 'node:fs'
import { join } from 'node:path'
import { Level } from 'level'
import { afterEach, expect, it, vi } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { copyLiveDatabase } from '../../src/ledger/copy/live-copy.ts'
import { CLEAN_STOP_FILE } from '../../src/ledger/level/clean-stop.ts'
import { damagedLogsOf } from '../../src/ledger/level/damaged-logs.ts'
import { readManifest } from '../../src/ledger/level/level-manifest.ts'
import { openLevel } from '../../src/ledger/level/open-level.ts'
import { TORN_FILE } from '../../src/ledger/level/torn-bytes.ts'
import { temporaryFolder } from '../cli/support.ts'
import { filesBelow, logOf } from '../support/level-files.ts'
import { shortOrLong } from '../support/search.ts'

/** A write counts as torn only after an unclean stop (ADR 24). */

const at = temporaryFolder()
afterEach(() => void vi.restoreAllMocks())

const open = (path, options = {}) => openLevel(path, { level: {}, ...options })
const sizeOf = (path) => fs.statSync(path).size
const contentOf = (path) => (fs.existsSync(path) ? fs.readFileSync(path) : undefined)

function flip(path, offset, bit = 0) {
  const bytes = fs.readFileSync(path)
  bytes[offset] ^= 1 << bit
  fs.writeFileSync(path, bytes)
}

const WRITES = {
  put: (level, key) => level.put(key, key),
  batch: (level, key) => level.batch([{ type: 'put', key, value: key }]),
  chained: (level, key) => level.batch().put(key, key).write(),
}

/** Makes a write fail as on a full disk, with a part of it in the log. */
async function failWrite(level, kind) {
  const batch = level.batch()
  const methods = { put: [Level.prototype, '_put'], batch: [Level.prototype, '_batch'] }
  const [owner, name] = methods[kind] ?? [Object.getPrototypeOf(batch), '_write']
  await batch.close()
  const spy = vi.spyOn(owner, name).mockImplementation(async () => {
    fs.appendFileSync(logOf(level.location), 'part')
    throw new Error('No space left on device')
  })
  await expect(WRITES[kind](level, 'failed')).rejects.toThrow('No space')
  spy.mockRestore()
}

/** Closes a database in one of the ways in which a run can end. A copy of an open one is what a crash leaves. */
async function stop(level, how, random, next) {
  const path = level.location
  if (how === 'failed write') await failWrite(level, random.pick(Object.keys(WRITES)))
  if (how === 'crash') copyLiveDatabase(path, next)
  await level.close()
  if (how === 'crash') {
    for (const name of [TORN_FILE, 'lost'].filter((it) => fs.existsSync(join(path, it))))
      fs.cpSync(join(path, name), join(next, name), { recursive: true })
  } else fs.renameSync(path, next)
}

/**
 * Damages a log, and returns what the model expects: how many writes stay, and whether that is a hole.
 * @param ends the log's length after each acknowledged write
 */
function damage(log, ends, isClean, random) {
  const kind = ends.length === 0 ? 'none' : random.pick(['none', 'flip', 'flip last', 'cut', 'cut between', 'remove'])
  if (kind === 'none') return { kind, left: ends.length, isHole: false }
  const starts = [0, ...ends]
  const left = kind === 'remove' ? 0 : kind === 'flip last' ? ends.length - 1 : random.below(ends.length)
  const offset = starts[left] + (kind === 'cut between' ? 0 : random.below(ends[left] - starts[left]))
  if (kind === 'remove') fs.rmSync(log)
  else if (kind.startsWith('cut')) fs.truncateSync(log, offset)
  else flip(log, offset, random.below(8))
  return { kind, left, isHole: isClean || (kind === 'flip' && left < ends.length - 1) }
}

it('random histories lose no write unnoticed after a clean stop, and need no operator after a torn one', async () => {
  const seen = new Set()
  for (let seed = 1; seed <= shortOrLong(6, 200); seed++) {
    const random = new Random(seed)
    const model = { keys: [], holes: 0, torn: undefined }
    let level = await open(at(`${seed}-0`))
    for (let run = 1; run <= 25; run++) {
      const how = random.pick(['clean', 'clean', 'crash', 'failed write', 'earlier release'])
      if (how === 'earlier release') {
        // It leaves the mark of the stop before it in place, and makes none.
        await level.close()
        level = new Level(level.location)
        await level.open()
      }
      const keys = Array.from({ length: random.below(4) }, (_, i) => `${100 + run}-${i}`)
      const ends = []
      for (const key of keys) {
        await WRITES[random.pick(Object.keys(WRITES))](level, key)
        ends.push(sizeOf(logOf(level.location)))
      }
      const path = at(`${seed}-${run}`)
      await stop(level, how, random, path)
      const log = logOf(path)
      const { kind, left, isHole } = damage(log, ends, how === 'clean', random)
      const step = `seed ${seed}, run ${run}: ${how}, ${kind}`
      seen.add(`${how}, ${kind}`)

      const rest = contentOf(log)?.subarray([0, ...ends][left])
      model.keys.push(...keys.slice(0, left))
      if (isHole) {
        model.holes += 1
        const before = filesBelow(path).filter((it) => !it.startsWith('IN-USE'))
        await expect(open(path), step).rejects.toMatchObject({ kind: 'damaged-log' })
        expect(
          filesBelow(path).filter((it) => !it.startsWith('IN-USE')),
          step,
        ).toEqual(before)
      } else if (rest?.length > 0) model.torn = rest
      level = await open(path, isHole ? { holes: { laterWrites: 'drop' } } : {})
      const found = {
        keys: await level.keys().all(),
        holes: damagedLogsOf(path).length,
        torn: contentOf(join(path, TORN_FILE)),
      }
      expect(found, step).toEqual(model)
      expect(fs.existsSync(join(path, CLEAN_STOP_FILE)), step).toBe(false)
    }
    await level.close()
  }
  expect(seen.size).toBeGreaterThanOrEqual(22)
})

/** Returns a database with two rows that has stopped cleanly, and the log in which its last write is damaged. */
async function damagedAfterStop(name) {
  const path = at(name)
  const level = await open(path)
  for (const key of ['a', 'b']) await level.put(key, key)
  await level.close()
  flip(logOf(path), sizeOf(logOf(path)) - 1)
  return path
}

async function keysIn(path, options = {}) {
  const level = await open(path, options)
  return await level
    .keys()
    .all()
    .finally(() => level.close())
}

it('a backup of a stopped database does not hide its damaged last write', async () => {
  copyLiveDatabase(await damagedAfterStop('source'), at('backup'))
  await expect(open(at('backup'))).rejects.toThrow('although the last stop was clean')
})

it('a damaged mark is no mark', async () => {
  const path = await damagedAfterStop('bad-mark')
  const mark = join(path, CLEAN_STOP_FILE)
  flip(mark, sizeOf(mark) - 2)
  expect(await keysIn(path)).toEqual(['a'])
})

it('a mark is void once an earlier release has repaired the database, which moves its log away', async () => {
  const path = at('repaired')
  const level = await open(path)
  await level.put('a', 'a')
  await level.close()
  await Level.repair(path)
  expect(await keysIn(path)).toEqual(['a'])
})

it('a manifest that is cut after a clean stop does not make LevelDB delete its newest table', async () => {
  const path = at('manifest')
  const level = await open(path)
  await level.put('a', 'a')
  await level.compactRange('x', 'y')
  await level.close()
  const { name, bytes, tables } = readManifest(path)
  fs.truncateSync(join(path, name), bytes.length - 1)
  await expect(open(path)).rejects.toMatchObject({ kind: 'damaged' })
  expect(fs.readdirSync(path)).toEqual(expect.arrayContaining([...tables.keys()]))
  expect(await keysIn(path, { repair: {} })).toEqual(['a'])
})

it('a mark and torn bytes that cannot be written block neither a start nor a stop', async () => {
  const path = await damagedAfterStop('unwritable')
  fs.rmSync(join(path, CLEAN_STOP_FILE))
  fs.mkdirSync(join(path, TORN_FILE))
  const logger = { warn: vi.fn() }
  const level = await open(path, { logger })
  fs.mkdirSync(join(path, CLEAN_STOP_FILE))
  await level.close()
  expect(logger.warn.mock.calls).toEqual([
    [expect.objectContaining({ keptIn: 'no file' }), expect.stringContaining('torn write')],
    [expect.anything(), 'could not mark the stop as clean'],
  ])
})
