import { openSync, readdirSync, readFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'

/** A call of the store. The empty string stands for a key without a value. */
export interface Invocation {
  readonly kind: 'get' | 'put' | 'swap'
  readonly key: string
  readonly value?: string
  readonly expected?: string
}

/** `failed` is a read without an answer, or a write that was declared never to execute. */
export interface Completion {
  readonly outcome: 'done' | 'refused' | 'unknown' | 'failed'
  /** What a read returned. */
  readonly value?: string
  /** Code of the error. */
  readonly code?: string
}

export interface Operation extends Invocation, Completion {
  readonly by: 'embedded' | 'client'
  readonly callUs: number
  readonly returnUs?: number
}

/** The machine's monotonic clock. All processes share it, and the clock faults do not touch it. */
export const nowUs = (): number => Number(process.hrtime.bigint() / 1_000n)

/** Records the operations of one process. Each line reaches the kernel at once, so it survives SIGKILL. */
export class Recorder {
  readonly #name = `${process.pid}-${nowUs()}`
  readonly #by: Operation['by']
  readonly #file: number
  #values = 0
  #calls = 0

  constructor(folder: string, by: Operation['by']) {
    this.#by = by
    this.#file = openSync(join(folder, `${this.#name}.calls`), 'wx')
  }

  /** Returns a value that no other write has. */
  newValue(): string {
    this.#values += 1
    return `${this.#name}-${this.#values}`
  }

  async record(invocation: Invocation, call: () => Promise<Completion>): Promise<Completion> {
    this.#calls += 1
    const id = this.#calls
    writeSync(this.#file, `${JSON.stringify({ id, ...invocation, by: this.#by, callUs: nowUs() })}\n`)
    const completion = await call()
    writeSync(this.#file, `${JSON.stringify({ id, ...completion, returnUs: nowUs() })}\n`)
    return completion
  }
}

/** Returns the operations of all processes. A write whose process died before it returned has an unknown outcome. */
export function readHistory(folder: string): readonly Operation[] {
  const files = readdirSync(folder).filter((name) => name.endsWith('.calls'))
  return files.flatMap((name) => {
    const operations = new Map<number, Operation>()
    // What follows the last newline is empty, or was cut off by a kill.
    for (const line of readFileSync(join(folder, name), 'utf8').split('\n').slice(0, -1)) {
      const { id, ...part } = JSON.parse(line)
      const earlier = operations.get(id) ?? { outcome: part.kind === 'get' ? 'failed' : 'unknown' }
      operations.set(id, { ...earlier, ...part })
    }
    return [...operations.values()]
  })
}
