import { expect, it } from 'vitest'
import { isDiskFull } from '../../src/base/disk-full.ts'
import { openWriteAheadLog } from '../../src/ledger/index.ts'
import { MemoryDisk } from './memory-disk.ts'

/** The reserve of the write-ahead log (consensus.md, rule D5). */

const RESERVE_BYTES = 10_000
const path = 'wal'
const record = (size: number) => new Uint8Array(size).fill(7)
const recordsOf = async (fileSystem: MemoryDisk) => [...(await openWriteAheadLog({ path, fileSystem })).records()]

async function fullDisk() {
  const fileSystem = new MemoryDisk()
  const log = await openWriteAheadLog({ path, fileSystem, reserveBytes: RESERVE_BYTES })
  log.append(record(5_000))
  await log.sync()
  fileSystem.roomBytes = 0
  return { fileSystem, log }
}

it('the write-ahead log refuses further records on a full disk, without using its reserved space', async () => {
  const { fileSystem, log } = await fullDisk()
  log.append(record(10))
  await expect(log.sync()).rejects.toMatchObject({ code: 'wal/broken' })
  expect(fileSystem.content(`${path}.reserve`).length).toBe(RESERVE_BYTES)
  expect(await recordsOf(fileSystem)).toHaveLength(1)
})

it('the write-ahead log can be compacted on a full disk, and then reserves space again', async () => {
  const { fileSystem, log } = await fullDisk()
  await log.rewrite([record(4_000)])
  log.append(record(10))
  await log.sync()
  expect(fileSystem.content(`${path}.reserve`).length).toBe(RESERVE_BYTES)
  fileSystem.crash()
  expect((await recordsOf(fileSystem)).map(({ length }) => length)).toEqual([4_000, 10])
})

it('the write-ahead log writes its last record when it is closed on a full disk', async () => {
  const { fileSystem, log } = await fullDisk()
  log.append(record(100))
  await log.close()
  fileSystem.crash()
  expect(await recordsOf(fileSystem)).toHaveLength(2)
})

it('the write-ahead log keeps its old file and leaves no temporary file if a compaction does not fit into the reserved space', async () => {
  const { fileSystem, log } = await fullDisk()
  await expect(log.rewrite([record(2 * RESERVE_BYTES)])).rejects.toMatchObject({ code: 'wal/broken' })
  expect(await fileSystem.sizeOf(`${path}.new`)).toBeUndefined()
  expect(await recordsOf(fileSystem)).toHaveLength(1)
})

it('the write-ahead log opens without reserving space if the disk is too full for that', async () => {
  const fileSystem = new MemoryDisk()
  fileSystem.roomBytes = RESERVE_BYTES / 2
  const log = await openWriteAheadLog({ path, fileSystem, reserveBytes: RESERVE_BYTES })
  expect(await fileSystem.sizeOf(`${path}.reserve`)).toBeUndefined()
  log.append(record(100))
  await log.sync()
})

it("isDiskFull recognizes a full disk by the error code or by LevelDB's error message", () => {
  const leveldb = new Error('IO error: /data/ledger/000073.log: No space left on device')
  expect(isDiskFull(new Error('ledger/write-failed', { cause: leveldb }))).toBe(true)
  expect(isDiskFull(Object.assign(new Error('write'), { code: 'ENOSPC' }))).toBe(true)
  expect(isDiskFull(Object.assign(new Error('write'), { code: 'EIO' }))).toBe(false)
})
