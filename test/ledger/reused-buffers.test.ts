import { randomBytes } from 'node:crypto'
import { setImmediate as turn } from 'node:timers/promises'
import { describe, expect, it, vi } from 'vitest'
import { type BlockContent, ContentStore } from '../../src/ledger/blocks/content-store.ts'
import { type Database, openWriteAheadLog } from '../../src/ledger/index.ts'
import { SCRATCH_BYTES_MAX, ScratchBuffer } from '../../src/ledger/scratch-buffer.ts'
import { decodeLog } from '../../src/ledger/wal/log-format.ts'
import type { SealedHeader } from '../../src/protocol/types/index.ts'
import { MemoryDisk } from './memory-disk.ts'
import { inFolder, memoryDatabase, rawDatabase } from './support.ts'

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

it('a scratch buffer is reused, but never grows beyond its limit', () => {
  const scratch = new ScratchBuffer()
  const { buffer } = scratch.take(SCRATCH_BYTES_MAX - 1)
  expect(buffer.byteLength).toBe(SCRATCH_BYTES_MAX)
  expect(scratch.take(SCRATCH_BYTES_MAX + 1).length).toBe(SCRATCH_BYTES_MAX + 1)
  expect(scratch.take(10).buffer === buffer).toBe(true)
})

describe('the buffer of the write-ahead log', () => {
  const PATH = '/replica/wal'

  /** Opens a log whose disk reads the bytes of a write only when the test ends that write. */
  async function heldLog() {
    const disk = new MemoryDisk()
    await (await openWriteAheadLog({ path: PATH, fileSystem: disk })).close()
    const file = await disk.open(PATH)
    const writes: { bytes: Uint8Array; end: (error?: Error) => void }[] = []
    const write = async (bytes: Uint8Array, position: number): Promise<void> => {
      await new Promise<void>((resolve, reject) =>
        writes.push({ bytes, end: (error) => (error ? reject(error) : resolve()) }),
      )
      await file.write(bytes, position)
    }
    vi.spyOn(disk, 'open').mockResolvedValue({ ...file, write })
    const log = await openWriteAheadLog({ path: PATH, fileSystem: disk })
    const add = async (record: Uint8Array): Promise<{ synced: Promise<void> }> => {
      log.append([record.subarray(0, 3), record.subarray(3)])
      const synced = log.sync()
      await turn()
      return { synced }
    }
    return { writes, add, stored: () => decodeLog(PATH, disk.content(PATH)).records.map(hex) }
  }

  it('is filled again only after a slow write has ended', async () => {
    const { writes, add, stored } = await heldLog()
    const records = [randomBytes(9_000), randomBytes(4_000), randomBytes(4_000)]
    const added = []
    for (const record of records) added.push(await add(record))
    expect(writes).toHaveLength(1)
    writes[0]?.end()
    await vi.waitFor(() => expect(writes).toHaveLength(2), 60_000)
    writes[1]?.end()
    await Promise.all(added.map(({ synced }) => synced))
    expect(stored()).toEqual(records.map(hex))
    expect(writes[1]?.bytes.buffer === writes[0]?.bytes.buffer).toBe(true)
  })

  it('is not shared with another log', async () => {
    const [slow, other] = [await heldLog(), await heldLog()]
    const record = randomBytes(9_000)
    const { synced } = await slow.add(record)
    await other.add(randomBytes(9_000))
    slow.writes[0]?.end()
    await synced
    expect(slow.stored()).toEqual([hex(record)])
  })

  it('is never filled again after a failed write', async () => {
    const { writes, add } = await heldLog()
    await add(randomBytes(9_000))
    const contents = () => writes.map(({ bytes }) => hex(bytes))
    const before = contents()
    const { synced } = await add(randomBytes(9_000))
    writes[0]?.end(new Error('EIO'))
    await expect(synced).rejects.toMatchObject({ code: 'wal/broken' })
    expect(contents()).toEqual(before)
  })
})

describe.each([
  ['LevelDB', rawDatabase, 1],
  ['memory-level', memoryDatabase, 4],
] as const)('block contents in %s', (_, databaseIn, buffers) => {
  const blockAt = (height: number) =>
    ({
      sealed: { header: { height } } as SealedHeader,
      body: [randomBytes(3), randomBytes(40_000)],
      receipts: [randomBytes(40)],
    }) satisfies BlockContent

  /** Holds each write until the test calls its entry in `starts`, and records the buffers of the rows. */
  function holdWrites(database: Database) {
    const starts: (() => void)[] = []
    const rows = new Set<ArrayBufferLike>()
    const newBatch = database.batch.bind(database)
    vi.spyOn(database, 'batch').mockImplementation(() => {
      const batch = newBatch()
      const [put, write] = [batch.put.bind(batch), batch.write.bind(batch)]
      return Object.assign(batch, {
        put: (key: Buffer, value: Buffer) => {
          rows.add(value.buffer)
          return put(key, value)
        },
        write: () => new Promise<void>((resolve) => starts.push(resolve)).then(() => write()),
      })
    })
    return { starts, rows }
  }

  it('stay intact when several rows share a write, and writes overlap', () =>
    inFolder(async (folder) => {
      const database = databaseIn(folder)
      await database.open()
      const { starts, rows } = holdWrites(database)
      const store = new ContentStore(database)
      const blocks = [1, 2, 3, 4].map(blockAt)
      const written = [store.write(blocks.slice(0, 2)), store.write(blocks.slice(2))]
      for (const start of starts.toReversed()) start()
      await Promise.all(written)
      for (const { sealed, body, receipts } of blocks) {
        const content = store.get(sealed.header.height)
        expect(content && [content.body, ...content.receipts].map(hex)).toEqual(
          [Buffer.concat(body), ...receipts].map(hex),
        )
      }
      expect(rows.size).toBe(buffers)
      await database.close()
    }))
})
