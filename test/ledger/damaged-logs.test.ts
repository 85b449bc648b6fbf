import { randomBytes } from 'node:crypto'
import { cpSync, mkdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it, vi } from 'vitest'
import { unlessDamaged } from '../../src/base/damage.ts'
import { salvageLedger, verifyLedger } from '../../src/ledger/index.ts'
import { CLEAN_STOP_FILE } from '../../src/ledger/level/clean-stop.ts'
import { DAMAGED_LOGS_MAX, damagedLogsOf } from '../../src/ledger/level/damaged-logs.ts'
import { encodeLog, readLog } from '../../src/ledger/level/log-records.ts'
import { temporaryFolder } from '../cli/support.ts'
import { filesBelow, logOf, zero } from '../support/level-files.ts'
import { genesisOf, NETWORK, nextBlock, openWith, rawDatabase, suite } from './support.ts'

/** A hole in one of LevelDB's logs destroys no intact write, and no state is replayed past it (ADR 24). */

const at = temporaryFolder()
const TIP = 60
const HEIGHTS = Array.from({ length: TIP }, (_, i) => i + 1)
let copies = 0

beforeAll(async () => {
  const ledger = await openWith({ path: at('intact') }, { sync: false })
  for (const _ of HEIGHTS) await ledger.append([{ ...nextBlock(ledger), body: randomBytes(900) }])
  await ledger.close()
})

function copy(database = '') {
  const path = at(`copy-${copies++}`)
  cpSync(at('intact'), path, { recursive: true })
  const log = logOf(join(path, database))
  return { path, log, writes: readLog(readFileSync(log)).before }
}

/** Flips a bit in one write. The main log has the genesis and then one write for each block. */
function damage({ log, writes }, index) {
  const bytes = readFileSync(log)
  bytes[encodeLog(writes.slice(0, index + 1)).length - 1] ^= 1
  writeFileSync(log, bytes)
  return bytes
}

async function tipOf(path, options = {}) {
  const ledger = await openWith({ path }, options)
  await ledger.close()
  return ledger.tip().header.height
}

describe('a hole in the log of the state', () => {
  it('is refused, and changes nothing, if the blocks cannot be fetched again', async () => {
    const ledger = copy()
    damage(ledger, 20)
    const before = filesBelow(ledger.path)
    await expect(tipOf(ledger.path)).rejects.toMatchObject({
      code: 'ledger/corrupt',
      remedy: expect.stringContaining('etalon ledger import'),
    })
    expect(filesBelow(ledger.path)).toEqual(before)
  })

  it.each([0, 1, 20, TIP - 1])('in write %i ends the ledger before it, and is kept and reported', async (index) => {
    const { path, ...files } = copy()
    const bytes = damage(files, index)
    const logger = { info: vi.fn(), warn: vi.fn() }
    const ledger = await openWith({ path }, { canRefetch: true, logger })
    expect(ledger.tip().header.height).toBe(Math.max(0, index - 1))
    expect(ledger.get(`height/${TIP}`)).toBeUndefined()
    expect(await ledger.takeDamage()).toEqual([
      expect.objectContaining({ detail: expect.stringMatching(/log.*damaged/) }),
    ])
    expect(ledger.damaged()).toEqual([])
    await ledger.close()
    const [kept] = damagedLogsOf(path)
    expect(readFileSync(kept).equals(bytes)).toBe(true)
    expect(logger.warn).toHaveBeenCalledWith({ files: kept }, expect.stringContaining('kept'))
    expect((await verifyLedger({ path }, { suite })).problems).toEqual([])
  })

  it('is found at the end of a log, if a later log has writes', async () => {
    const { path, log, writes } = copy()
    writeFileSync(log, encodeLog(writes.slice(0, 21)).subarray(0, -1))
    writeFileSync(join(path, '000900.log'), encodeLog(writes.slice(21)))
    await expect(tipOf(path)).rejects.toMatchObject({ code: 'ledger/corrupt' })
    expect(await tipOf(path, { canRefetch: true })).toBe(19)
    expect(damagedLogsOf(path)).toHaveLength(2)
  })

  it('is found if a log lacks whole writes at its end', async () => {
    const { path, log, writes } = copy()
    rmSync(join(path, CLEAN_STOP_FILE))
    writeFileSync(log, encodeLog(writes.slice(0, 20)))
    writeFileSync(join(path, '000900.log'), encodeLog(writes.slice(21)))
    await expect(tipOf(path)).rejects.toThrow('the writes before the log 000900.log are missing')
  })

  it.each([false, true])('leaves its later blocks to an import (the ledger has continued: %s)', async (continues) => {
    const { path, ...files } = copy()
    damage(files, 20)
    if (continues) await tipOf(path, { canRefetch: true })
    const source = await salvageLedger({ path, networkId: NETWORK, genesis: genesisOf().sealed, suite })
    expect(source.tip().header.height).toBe(TIP)
    expect(HEIGHTS.filter((height) => unlessDamaged(() => source.whole(height)) === undefined)).toEqual([20])
    expect(HEIGHTS.filter((height) => source.bodyAlone(height) !== undefined)).toEqual([20])
    await source.close()
  })

  it('is not repaired once the maximum of logs is kept', async () => {
    const { path, ...files } = copy()
    const bytes = damage(files, 20)
    mkdirSync(join(path, 'lost'))
    for (let i = 0; i < DAMAGED_LOGS_MAX; i++) writeFileSync(join(path, 'lost', `${i}.000001.log`), '')
    await expect(tipOf(path, { canRefetch: true })).rejects.toThrow('at most 64')
    expect(readFileSync(files.log).equals(bytes)).toBe(true)
  })
})

it('a damaged last write of the state is a hole after a clean stop, also for a verification', async () => {
  const { path, ...files } = copy()
  damage(files, files.writes.length - 1)
  await expect(tipOf(path)).rejects.toMatchObject({ code: 'ledger/corrupt' })
  expect(
    await verifyLedger({ path }, { suite }).then(
      ({ problems }) => problems[0],
      (error) => error,
    ),
  ).toMatchObject({ code: 'ledger/corrupt' })
  await tipOf(path, { canRefetch: true })
  expect(damagedLogsOf(path)).toHaveLength(1)
})

it('a damaged last write of contents is kept after a clean stop, and its block is marked for repair', async () => {
  const { path, ...files } = copy('contents')
  const bytes = damage(files, TIP - 1)
  const ledger = await openWith({ path })
  for (let from = 1; from < Infinity;) from = await ledger.recheck({ from, to: Infinity })
  await ledger.takeDamage()
  expect(ledger.damaged()).toEqual([{ from: TIP, to: TIP }])
  await ledger.close()
  expect(readFileSync(damagedLogsOf(join(path, 'contents'))[0]).equals(bytes)).toBe(true)
})

it('a hole in the log of contents loses only its own blocks, which are marked for repair', async () => {
  const { path, ...files } = copy('contents')
  const bytes = damage(files, 4)
  const ledger = await openWith({ path })
  for (let from = 1; from < Infinity;) from = await ledger.recheck({ from, to: Infinity })
  await ledger.takeDamage()
  expect(ledger.damaged()).toEqual([{ from: 5, to: 5 }])
  expect(HEIGHTS.filter((height) => unlessDamaged(() => ledger.whole(height)) === undefined)).toEqual([5])
  await ledger.close()
  expect(readFileSync(damagedLogsOf(join(path, 'contents'))[0]).equals(bytes)).toBe(true)
})

it.each([
  ['is cut off', (log, _start, end) => truncateSync(log, end - 10)],
  ['ends in zeros', (log, _start, end) => zero(log, end - 100, 100)],
  ['begins with zeros', (log, start) => zero(log, start, 100)],
])('a last write that %s, as after a power cut, needs no operator', async (_, tear) => {
  const { path, log, writes } = copy()
  // Closing the ledger adds a write and a mark that a crash would not.
  rmSync(join(path, CLEAN_STOP_FILE))
  writeFileSync(log, encodeLog(writes.slice(0, TIP + 1)))
  tear(log, encodeLog(writes.slice(0, TIP)).length, statSync(log).size)
  const logger = { info: vi.fn(), warn: vi.fn() }
  expect(await tipOf(path, { logger })).toBe(TIP - 1)
  expect(damagedLogsOf(path)).toEqual([])
  expect(logger.warn).toHaveBeenCalledExactlyOnceWith(expect.anything(), expect.stringContaining('torn write'))
})

it.each([
  ['its middle', -2],
  ['its end', -1],
])('zeros in a manifest, at %s, do not make LevelDB delete the tables that it listed', async (_, index) => {
  const { path } = copy()
  const folder = join(path, 'contents')
  const level = rawDatabase(folder)
  const manifest = () => join(folder, readFileSync(join(folder, 'CURRENT'), 'utf8').trim())
  for (const key of [253, 254]) {
    await level.put(Buffer.of(key), Buffer.of(1))
    await level.compactRange(Buffer.of(255), Buffer.of(255))
  }
  await level.put(Buffer.of(255), Buffer.of(1))
  await level.close()
  const edits = readLog(readFileSync(manifest())).before
  const start = encodeLog(edits.slice(0, index)).length
  zero(manifest(), start, edits.at(index).length + 7)
  await tipOf(path)
  const reopened = rawDatabase(folder)
  expect(await reopened.keys({ gte: Buffer.of(253) }).all()).toEqual([253, 254, 255].map((it) => Buffer.of(it)))
  await reopened.close()
})
