import { randomBytes } from 'node:crypto'
import { isDiskFull } from '../../base/disk-full.ts'
import { type LogFileSystem, nodeLogFileSystem } from './log-file-system.ts'

/** Size of each write that fills the reserve file, in bytes. */
const PIECE_BYTES = 1024 * 1024

const reserveOf = (log: string): string => `${log}.reserve`

/**
 * Reserves disk space for the write-ahead log in a placeholder file (rule D5). If the disk fills up, the file is
 * deleted, so that the log can still be compacted or closed cleanly. It is recreated after a compaction or at startup,
 * if there is room.
 *
 * Invariant: the reserve counts as held only if the file has its full size.
 */
export class LogReserve {
  readonly #fileSystem: LogFileSystem
  readonly #path: string
  readonly #bytes: number
  #isHeld = false

  /** @param log path of the write-ahead log */
  constructor(fileSystem: LogFileSystem, log: string, bytes: number) {
    this.#fileSystem = fileSystem
    this.#path = reserveOf(log)
    this.#bytes = bytes
  }

  /** Reserves the space if it is not reserved yet. Without enough room on the disk, there is no reserve. */
  async fill(): Promise<void> {
    if (this.#isHeld || this.#bytes === 0) return
    this.#isHeld = (await this.#fileSystem.sizeOf(this.#path)) === this.#bytes || (await this.#write())
  }

  /**
   * Writes the placeholder file, and returns false if the disk is full. It uses random bytes, because a file system may
   * compress zeros or store them sparsely.
   */
  async #write(): Promise<boolean> {
    const file = await this.#fileSystem.create(this.#path)
    try {
      for (let at = 0; at < this.#bytes; at += PIECE_BYTES) {
        await file.write(randomBytes(Math.min(PIECE_BYTES, this.#bytes - at)), at)
      }
      await file.datasync()
      return true
    } catch (error) {
      if (!isDiskFull(error)) throw error
      await this.#fileSystem.remove(this.#path)
      return false
    } finally {
      await file.close()
    }
  }

  /**
   * Runs a write. If the disk is full and the reserve is held, releases the reserve and retries the whole write once.
   */
  async lend<T>(write: () => Promise<T>): Promise<T> {
    try {
      return await write()
    } catch (error) {
      if (!this.#isHeld || !isDiskFull(error)) throw error
      this.#isHeld = false
      await this.#fileSystem.remove(this.#path)
      return await write()
    }
  }
}

/**
 * Runs a task with the space that a closed log has reserved, and then reserves it again if there is room. After a
 * crash, the next start does that.
 */
export async function withoutReserve<T>(log: string, bytes: number, task: () => Promise<T>): Promise<T> {
  if ((await nodeLogFileSystem.sizeOf(log)) === undefined) return await task()
  await nodeLogFileSystem.remove(reserveOf(log))
  try {
    return await task()
  } finally {
    await new LogReserve(nodeLogFileSystem, log, bytes).fill()
  }
}
