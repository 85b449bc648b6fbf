import { closeSync, constants, openSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { EtalonError } from '../../../base/errors.ts'
import { errorCode, errorMessage } from '../../../base/thrown.ts'
import type { Logger } from '../../../protocol/ports.ts'
import { SUMMARY_MS } from './summary-log.ts'

/**
 * Maximum total size of the access log's lines that wait for the disk.
 * @limit characters. Beyond the limit: Further lines are dropped and counted.
 */
export const ACCESS_BACKLOG_LENGTH_MAX = 4 * 1024 * 1024
/** How long a line waits for others, so that they share one write. */
const GATHER_MS = 100
/** How long a shutdown waits for the last write. */
const CLOSE_MS_MAX = 1_000
const PIPE_RETRY_MS = 10
const LINE_FEED = 0x0a

// With O_NONBLOCK, a pipe that nobody reads cannot hold a thread of the pool, which would keep the process from exiting.
const FLAGS = constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | (constants.O_NONBLOCK ?? 0)
const OWNER_ONLY = 0o600

/**
 * A file of JSON lines that never blocks or throws once it is open. Unlike the main log, it is written off the main
 * thread, so a crash loses its newest lines. Each write opens the file anew, so it can be rotated without a signal.
 */
export class AccessLog {
  readonly #path: string
  readonly #logger: Logger
  #lines: string[] = []
  #length = 0
  #writing: Promise<void> | undefined
  /** Whether a failed write has left part of a line in the file. */
  #endsInLine = false
  #isClosed = false
  #dropped = 0
  #warnedMs = Number.NEGATIVE_INFINITY

  /** @throws EtalonError `api/bad-access-log` */
  constructor(path: string, logger: Logger) {
    this.#path = path
    this.#logger = logger
    try {
      closeSync(openSync(path, FLAGS, OWNER_ONLY))
    } catch (cause) {
      throw new EtalonError('api/bad-access-log', `cannot write to ${path}: ${errorMessage(cause)}`, { cause })
    }
  }

  /** Lines dropped so far. */
  get dropped(): number {
    return this.#dropped
  }

  write(fields: object): void {
    const line = `${JSON.stringify(fields)}\n`
    if (this.#length + line.length > ACCESS_BACKLOG_LENGTH_MAX) {
      this.#drop(1, 'the file is written too slowly')
      return
    }
    this.#lines.push(line)
    this.#length += line.length
    this.#writing ??= this.#drain()
  }

  /** Waits briefly for the remaining lines. */
  async close(): Promise<void> {
    await Promise.race([this.#writing, sleep(CLOSE_MS_MAX, undefined, { ref: false })])
    this.#isClosed = true
  }

  async #drain(): Promise<void> {
    do {
      await sleep(GATHER_MS)
      const lines = this.#lines
      this.#lines = []
      this.#length = 0
      await this.#append(lines)
    } while (this.#lines.length > 0)
    this.#writing = undefined
  }

  async #append(lines: readonly string[]): Promise<void> {
    let rest = Buffer.from(`${this.#endsInLine ? '\n' : ''}${lines.join('')}`)
    let file: FileHandle | undefined
    try {
      file = await open(this.#path, FLAGS, OWNER_ONLY)
      while (rest.length > 0) {
        const { bytesWritten } = await file.write(rest).catch((error: unknown) => this.#awaitReader(error))
        if (bytesWritten > 0) this.#endsInLine = rest[bytesWritten - 1] !== LINE_FEED
        rest = rest.subarray(bytesWritten)
      }
    } catch (error) {
      const unwritten = rest.filter((byte) => byte === LINE_FEED).length
      this.#drop(Math.min(unwritten, lines.length), errorMessage(error))
    }
    // A network file system may report a failed write only now.
    await file?.close().catch((error: unknown) => this.#drop(rest.length > 0 ? 0 : lines.length, errorMessage(error)))
  }

  /** Pauses if the file is a full pipe, and rethrows any other error. */
  async #awaitReader(error: unknown): Promise<{ readonly bytesWritten: number }> {
    if (errorCode(error) !== 'EAGAIN' || this.#isClosed) throw error
    await sleep(PIPE_RETRY_MS)
    return { bytesWritten: 0 }
  }

  #drop(lines: number, problem: string): void {
    this.#dropped += lines
    if (performance.now() - this.#warnedMs < SUMMARY_MS) return
    this.#warnedMs = performance.now()
    this.#logger.warn({ file: this.#path, problem, dropped: this.#dropped }, 'dropped lines of the access log')
  }
}
