import { execFileSync } from 'node:child_process'
import { appendFileSync, closeSync, constants, openSync, readSync, writeSync } from 'node:fs'
import { join } from 'node:path'

const READ_MS = 100
const PIPE_BYTES = 64 * 1024

/** The pipe through which all replicas log, as they do to journald or a container runtime. Its reader can stall. */
export class LogPipe {
  /** The end for the replicas. */
  readonly descriptor: number
  /** This process must never block on the pipe. */
  readonly #own: number
  readonly #timer: NodeJS.Timeout
  #isStalled = false

  /** Copies the lines to `replicas.log` in the folder. */
  constructor(folder: string) {
    const path = join(folder, 'log.pipe')
    execFileSync('mkfifo', [path])
    this.#own = openSync(path, constants.O_RDWR | constants.O_NONBLOCK)
    this.descriptor = openSync(path, 'w')
    const buffer = Buffer.alloc(PIPE_BYTES)
    this.#timer = setInterval(() => {
      const length = this.#isStalled ? 0 : unlessBlocked(() => readSync(this.#own, buffer))
      if (length > 0)
        appendFileSync(join(folder, 'replicas.log'), buffer.toString('utf8', 0, length).replace(/^\n+/, ''))
    }, READ_MS).unref()
  }

  /** Stops reading, and leaves no room for another line. */
  stall(): void {
    this.#isStalled = true
    for (const bytes of [PIPE_BYTES, 1]) while (unlessBlocked(() => writeSync(this.#own, '\n'.repeat(bytes))) > 0);
  }

  resume(): void {
    this.#isStalled = false
  }

  close(): void {
    clearInterval(this.#timer)
    closeSync(this.descriptor)
    closeSync(this.#own)
  }
}

function unlessBlocked(transfer: () => number): number {
  try {
    return transfer()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error
    return 0
  }
}
