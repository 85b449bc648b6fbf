import { randomBytes } from 'node:crypto'
import { assert } from '../../base/assert.ts'
import { EtalonError } from '../../base/errors.ts'
import type { Parts } from '../../base/parts.ts'
import type { Logger, WriteAheadLog } from '../../protocol/ports.ts'
import { ScratchBuffer } from '../scratch-buffer.ts'
import { type LogFile, type LogFileSystem, nodeLogFileSystem } from './log-file-system.ts'
import { assertRecord, decodeLog, encodeCleanStop, encodeGroup, encodeLogHeader } from './log-format.ts'
import { LogReserve } from './log-reserve.ts'

export interface WriteAheadLogOptions {
  readonly path: string
  /** The file system that holds the log. Default: the disk of this machine. */
  readonly fileSystem?: LogFileSystem
  readonly logger?: Logger
  /**
   * Returns the checksum salt for a new log file, as a u32. It is random by default. The simulator supplies its own.
   */
  readonly salt?: () => number
  /** Disk space reserved for compaction and for the last write before closing, in bytes; none by default. */
  readonly reserveBytes?: number
}

const randomSalt = (): number => randomBytes(4).readUInt32BE()

/** Records that are written and synced together. Accepts further records until its write begins. */
interface Group {
  readonly parts: Parts[]
  /** Resolves when the group is on disk; absent until a sync requests it. */
  synced: Promise<void> | undefined
}

const newGroup = (): Group => ({ parts: [], synced: undefined })

function ignore(): void {}

const cleanStopOf = (log: string): string => `${log}.closed`

/**
 * Opens the log at a path, or creates an empty one. Truncates a record that was being written when the machine stopped.
 * @throws EtalonError `wal/corrupt`, `wal/format`
 */
export async function openWriteAheadLog(options: WriteAheadLogOptions): Promise<WriteAheadLog> {
  const { path, fileSystem = nodeLogFileSystem, salt = randomSalt, reserveBytes = 0 } = options
  const reserve = new LogReserve(fileSystem, path, reserveBytes)
  const bytes = await fileSystem.read(path)
  const opened = await (bytes === undefined ? writeWhole(fileSystem, path, salt(), []) : openExisting(options, bytes))
  const log = new FileWriteAheadLog(path, fileSystem, salt, reserve, opened)
  try {
    await reserve.fill()
    return log
  } catch (error) {
    await log.close()
    throw error
  }
}

/**
 * Returns the records of a log without changing its file, or `undefined` if the file does not exist.
 * @throws EtalonError `wal/corrupt`, `wal/format`
 */
export async function readLogRecords(path: string): Promise<readonly Uint8Array[] | undefined> {
  // Read the mark first. One that appears later would vouch for more than is read here.
  const cleanStop = await nodeLogFileSystem.read(cleanStopOf(path))
  const bytes = await nodeLogFileSystem.read(path)
  return bytes && decodeLog(path, bytes, cleanStop).records
}

async function openExisting(options: WriteAheadLogOptions, bytes: Uint8Array): Promise<OpenLog> {
  const { path, fileSystem = nodeLogFileSystem, logger } = options
  const cleanStop = await fileSystem.read(cleanStopOf(path))
  const { salt, records, end } = decodeLog(path, bytes, cleanStop)
  if (cleanStop !== undefined) await fileSystem.remove(cleanStopOf(path))
  const file = await fileSystem.open(path)
  try {
    if (end < bytes.length) {
      logger?.warn(
        { path, bytes: bytes.length - end, records: records.length },
        'truncated a torn write at the end of the write-ahead log',
      )
      await file.truncate(end)
    }
    // Sync even if nothing was truncated, because the bytes just read may exist only in the page cache. The same goes
    // for the directory entry, if the previous process died during a rewrite.
    await file.datasync()
    await fileSystem.syncFolderOf(path)
  } catch (error) {
    await file.close()
    throw error
  }
  return { file, salt, size: end, records }
}

interface OpenLog {
  readonly file: LogFile
  readonly salt: number
  readonly size: number
  readonly records: readonly Uint8Array[]
}

/** Writes the new log to a temporary file and renames it, so that a complete log exists at every moment. */
async function writeWhole(
  fileSystem: LogFileSystem,
  path: string,
  salt: number,
  records: readonly Uint8Array[],
): Promise<OpenLog> {
  const content = Buffer.concat([encodeLogHeader(salt), encodeGroup(salt, records)])
  const file = await fileSystem.create(`${path}.new`)
  try {
    await file.write(content, 0)
    await file.datasync()
    await fileSystem.rename(`${path}.new`, path)
    await fileSystem.syncFolderOf(path)
  } catch (error) {
    await file.close().catch(ignore)
    await fileSystem.remove(`${path}.new`).catch(ignore)
    throw error
  }
  return { file, salt, size: content.length, records: [] }
}

/**
 * A file-based write-ahead log with group commit.
 *
 * Invariants:
 * - Disk operations run one at a time, and a group is written only after the previous one is synced. Recovery relies on
 *   this to tell a torn write from corruption.
 * - After any failure, every later sync and rewrite rejects.
 */
class FileWriteAheadLog implements WriteAheadLog {
  readonly #path: string
  readonly #fileSystem: LogFileSystem
  readonly #newSalt: () => number
  readonly #reserve: LogReserve
  /** Holds the group that is being written. It is filled only by a queued disk operation, so never during a write. */
  readonly #scratch = new ScratchBuffer()
  #file: LogFile
  #salt: number
  #size: number
  /** The records read at startup. They are released on the first append or rewrite. */
  #survivors: readonly Uint8Array[]
  #group = newGroup()
  /** Resolves when all requested work is done. Once it rejects, all later calls reject too. */
  #last: Promise<void> = Promise.resolve()
  #state: 'open' | 'broken' | 'closed' = 'open'

  constructor(
    path: string,
    fileSystem: LogFileSystem,
    newSalt: () => number,
    reserve: LogReserve,
    { file, salt, size, records }: OpenLog,
  ) {
    this.#path = path
    this.#fileSystem = fileSystem
    this.#newSalt = newSalt
    this.#reserve = reserve
    this.#file = file
    this.#salt = salt
    this.#size = size
    this.#survivors = records
  }

  records(): Iterable<Uint8Array> {
    return this.#survivors
  }

  /** Adds a record to the current group. The record is not copied, so it must not change until a sync has resolved. */
  append(record: Parts): void {
    assert(this.#state !== 'closed', 'a record must not be appended to a closed log')
    assertRecord(record)
    this.#survivors = []
    if (this.#state === 'broken') return // the next sync reports the error
    this.#group.parts.push(record)
  }

  sync(): Promise<void> {
    const group = this.#group
    if (group.parts.length === 0) return this.#last
    group.synced ??= this.#enqueue(() => this.#write(group))
    return group.synced
  }

  size(): number {
    return this.#size
  }

  /**
   * Replaces all appended records, whether synced or not. The new records must preserve anything that is still needed
   * from them.
   */
  rewrite(records: readonly Uint8Array[]): Promise<void> {
    assert(this.#state !== 'closed', 'a closed log is rewritten')
    for (const record of records) assertRecord(record)
    // A sync that has already been requested still runs on the old file. Records without a pending sync are simply
    // dropped.
    if (this.#group.synced === undefined) this.#group = newGroup()
    else this.#seal(this.#group)
    this.#survivors = []
    return this.#enqueue(async () => {
      // Close the old file first, because Windows cannot replace a file that is open.
      await this.#file.close()
      const write = () => writeWhole(this.#fileSystem, this.#path, this.#newSalt(), records)
      const { file, salt, size } = await this.#reserve.lend(write)
      this.#file = file
      this.#salt = salt
      this.#size = size
      await this.#reserve.fill()
    })
  }

  async close(): Promise<void> {
    if (this.#state === 'closed') return
    const synced = this.sync()
    this.#state = 'closed'
    try {
      await synced
    } finally {
      await this.#file.close()
    }
    // The log must be able to close on a full disk. Without the mark, its end is judged as after a crash.
    await this.#markCleanStop().catch(ignore)
  }

  /** The mark needs no sync: the log is on disk already, and a torn mark is no mark. */
  async #markCleanStop(): Promise<void> {
    const file = await this.#fileSystem.create(cleanStopOf(this.#path))
    await file.write(encodeCleanStop(this.#salt, this.#size), 0).finally(() => file.close())
  }

  /** Closes a group to further records. Records appended from now on belong to the next group. */
  #seal(group: Group): void {
    if (this.#group === group) this.#group = newGroup()
  }

  async #write(group: Group): Promise<void> {
    this.#seal(group)
    const content = encodeGroup(this.#salt, group.parts, this.#scratch)
    const write = async (): Promise<void> => {
      await this.#file.write(content, this.#size)
      await this.#file.datasync()
    }
    // Use the reserved space only once the log is closing. It is meant for the clean-shutdown record, and must not let
    // a running replica keep voting on a full disk.
    await (this.#state === 'closed' ? this.#reserve.lend(write) : write())
    this.#size += content.length
  }

  /**
   * Queues a disk operation. After a failure, the file's contents are unknown, so nothing is retried and all later
   * operations fail.
   */
  #enqueue(task: () => Promise<void>): Promise<void> {
    this.#last = this.#last.then(async () => {
      try {
        await task()
      } catch (cause) {
        this.#state = 'broken'
        throw new EtalonError(
          'wal/broken',
          `The write-ahead log ${this.#path} could not be written: ${String(cause)}.`,
          { cause },
        )
      }
    })
    this.#last.catch(ignore) // avoids an unhandled rejection if no caller awaits the result
    return this.#last
  }
}
