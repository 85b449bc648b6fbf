import { errorCode } from '../../base/thrown.ts'

/**
 * Maximum total size of the log lines buffered for a slow reader.
 * @limit bytes. Beyond the limit: The oldest are dropped and counted.
 */
export const LOG_BACKLOG_BYTES_MAX = 1024 * 1024
/** Retry interval while the output is not accepting data. */
const LOG_RETRY_MS = 50
/** How long an exiting process waits for a slow reader. */
const LOG_FLUSH_MS_MAX = 1_000

const LINE_FEED = 0x0a
/** The level `warn`, as pino numbers it. */
const WARN = 40

/**
 * Writes as many bytes as it can without blocking, and returns how many it wrote.
 * @throws an error with the code `EAGAIN` if the reader is slow, or with another one if the output is full or closed
 */
export type WriteSome = (bytes: Uint8Array) => number

interface Entry {
  unwritten: Uint8Array
  /**
   * How many lines are lost if this entry is dropped. For a notice, it is the number of dropped lines that it reports.
   */
  readonly lines: number
  readonly isNotice: boolean
}

/**
 * A line writer that never throws, and blocks only in `flush`.
 *
 * Normally, a line is written before `write` returns, so none is lost in a crash. If the reader is slow, lines are
 * buffered, and the oldest are dropped when the buffer is full. If a write fails, for example on a full disk, all
 * buffered lines are dropped. Once the output recovers, a notice reports how many were lost.
 */
export class LineSink {
  readonly #writeSome: WriteSome
  /** The partly written entry. It is kept outside the backlog so that it cannot be evicted. */
  #begun: Entry | undefined
  readonly #backlog: Entry[] = []
  #backlogBytes = 0
  #dropped = 0
  #unreported = 0
  #endsInLine = false
  #retry: NodeJS.Timeout | undefined

  constructor(writeSome: WriteSome) {
    this.#writeSome = writeSome
  }

  /** Lines dropped so far. */
  get dropped(): number {
    return this.#dropped
  }

  write(text: string | Uint8Array): void {
    if (text.length === 0) return
    const unwritten = Buffer.from(text)
    this.#backlog.push({ unwritten, lines: Math.max(1, countLines(unwritten)), isNotice: false })
    this.#backlogBytes += unwritten.length
    this.#drain()
    while (this.#backlogBytes > LOG_BACKLOG_BYTES_MAX) this.#drop(this.#shift())
  }

  /** Blocks until the buffered lines are written, or a short timeout passes. Call it when the process exits. */
  flush(): void {
    const deadline = performance.now() + LOG_FLUSH_MS_MAX
    const cell = new Int32Array(new SharedArrayBuffer(4))
    while (this.#drain() === 'slow' && performance.now() < deadline) Atomics.wait(cell, 0, 0, 1)
  }

  #drain(): 'done' | 'slow' | 'failed' {
    try {
      while (this.#begun !== undefined || this.#unreported > 0 || this.#backlog.length > 0) this.#writeNext()
      return 'done'
    } catch (error) {
      this.#retry ??= setTimeout(() => {
        this.#retry = undefined
        this.#drain()
      }, LOG_RETRY_MS).unref()
      if (errorCode(error) === 'EAGAIN') return 'slow'
      this.#drop(this.#begun)
      this.#begun = undefined
      while (this.#backlog.length > 0) this.#drop(this.#shift())
      return 'failed'
    }
  }

  #writeNext(): void {
    const entry = this.#begun ?? (this.#unreported > 0 ? this.#notice() : (this.#backlog[0] as Entry))
    const written = this.#writeSome(entry.unwritten)
    if (written === 0) throw Object.assign(new Error('nothing was written'), { code: 'EAGAIN' })
    if (entry !== this.#begun) {
      if (entry.isNotice) this.#unreported = 0
      else this.#shift()
    }
    this.#endsInLine = entry.unwritten[written - 1] !== LINE_FEED
    entry.unwritten = entry.unwritten.subarray(written)
    this.#begun = entry.unwritten.length > 0 ? entry : undefined
  }

  #notice(): Entry {
    const lines = this.#unreported
    const notice = { level: WARN, time: Date.now(), lines, msg: 'dropped lines that could not be written to the log' }
    // Start a new line if the last one was only partly written, for example because the disk was full.
    return {
      unwritten: Buffer.from(`${this.#endsInLine ? '\n' : ''}${JSON.stringify(notice)}\n`),
      lines,
      isNotice: true,
    }
  }

  #shift(): Entry | undefined {
    const entry = this.#backlog.shift()
    this.#backlogBytes -= entry?.unwritten.length ?? 0
    return entry
  }

  #drop(entry: Entry | undefined): void {
    if (entry === undefined) return
    this.#unreported += entry.lines
    if (!entry.isNotice) this.#dropped += entry.lines
  }
}

function countLines(bytes: Uint8Array): number {
  let lines = 0
  for (let at = bytes.indexOf(LINE_FEED); at !== -1; at = bytes.indexOf(LINE_FEED, at + 1)) lines++
  return lines
}
