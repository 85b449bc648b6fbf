import { concatBytes, utf8 } from '../../base/bytes.js'
import { KIB } from '../../base/units.js'

/**
 * A WASI preview 1 host with arguments and the three standard streams, and nothing else. It is deterministic, and also
 * runs in browsers. `node:wasi` is neither, and is no security boundary.
 */

/**
 * What a measuring program prints.
 * @limit bytes: `measure/program-failed`
 */
const STDOUT_BYTES_MAX = 48 * KIB
/** Only the start of standard error is kept. */
const STDERR_BYTES_MAX = 4 * KIB

const MODULE = 'wasi_snapshot_preview1'
const ERRNO = { success: 0, badDescriptor: 8, invalid: 28, notSupported: 52, notSeekable: 70 } as const
const [STDIN, STDOUT, STDERR] = [0, 1, 2]
const RIGHT_TO = { read: 1n << 1n, write: 1n << 6n } as const
const BYTES_OF = { vector: 8, fdstat: 24, filestat: 64, subscription: 48, event: 32 } as const

/** The simulated clock and random bytes. A result must not depend on them. */
export interface Surroundings {
  /** Go does not start with a clock at zero. */
  readonly startNs: bigint
  /** Added at each reading. */
  readonly stepNs: bigint
  /** Not 0. */
  readonly seed: number
  /** Whether a read may return fewer bytes than are available, as from a pipe. */
  readonly hasShortReads?: boolean
}

const USUAL = { startNs: 1_000_000_000_000_000_000n, stepNs: 1_000n, seed: 0x2545f491 }

/** Measurements use `usual`. Test vectors run with all, because other runtimes have real time, randomness and pipes. */
export const SURROUNDINGS = {
  usual: USUAL,
  'short-reads': { ...USUAL, hasShortReads: true },
  other: { startNs: 1_893_456_789_012_345_678n, stepNs: 1_234_567n, seed: 0x6d2b79f5 },
} as const satisfies Record<string, Surroundings>

export interface Command {
  readonly args: readonly string[]
  readonly stdin: Uint8Array
  readonly surroundings: Surroundings
}

/** How a command ended: with an exit status, or with a trap or a limit. */
export type Ended = { readonly stdout: Uint8Array; readonly stderr: Uint8Array } & (
  | { readonly status: number }
  | { readonly fault: string }
)

class Exit extends Error {
  readonly status: number

  constructor(status: number) {
    super(`exit status ${status}`)
    this.status = status
  }
}

class Output {
  readonly #chunks: Uint8Array[] = []
  #room: number

  constructor(bytesMax: number) {
    this.#room = bytesMax
  }

  /** Keeps as much as fits, and returns whether that was everything. */
  write(bytes: Uint8Array): boolean {
    const kept = bytes.slice(0, this.#room)
    if (kept.length > 0) this.#chunks.push(kept)
    this.#room -= kept.length
    return kept.length === bytes.length
  }

  get bytes(): Uint8Array {
    return concatBytes(...this.#chunks)
  }
}

/** Returns why a module cannot run as a measuring program, or `undefined` if it can. */
export function moduleProblem(module: WebAssembly.Module): string | undefined {
  const foreign = WebAssembly.Module.imports(module).find((it) => it.module !== MODULE || it.kind !== 'function')
  if (foreign !== undefined) return `it imports ${foreign.module}.${foreign.name}, which is not part of WASI preview 1`
  const exported = new Set(WebAssembly.Module.exports(module).map(({ kind, name }) => `${kind} ${name}`))
  if (!exported.has('function _start')) return 'it is a library. Build it as a WASI command, with a `main` function'
  return exported.has('memory memory') ? undefined : 'it does not export its memory'
}

/** Runs a command in a fresh instance. The caller must limit its time and memory. */
export function runCommand(module: WebAssembly.Module, command: Command): Ended {
  const host = new Host(command)
  const streams = () => ({ stdout: host.stdout.bytes, stderr: host.stderr.bytes })
  try {
    const { exports } = new WebAssembly.Instance(module, { [MODULE]: host.importsOf(module) })
    host.memory = exports.memory as WebAssembly.Memory
    const start = exports._start as () => void
    start()
    return { status: 0, ...streams() }
  } catch (error) {
    if (error instanceof Exit) return { status: error.status, ...streams() }
    return { fault: error instanceof Error ? error.message : 'it threw an exception', ...streams() }
  }
}

type Call = (...args: never[]) => number

class Host {
  readonly stdout = new Output(STDOUT_BYTES_MAX)
  readonly stderr = new Output(STDERR_BYTES_MAX)
  memory: WebAssembly.Memory | undefined
  readonly #args: readonly Uint8Array[]
  readonly #stepNs: bigint
  #unread: Uint8Array
  #nowNs: bigint
  #random: number

  constructor({ args, stdin, surroundings }: Command) {
    this.#args = args.map((arg) => utf8(`${arg}\0`))
    this.#unread = stdin
    this.#nowNs = surroundings.startNs
    this.#stepNs = surroundings.stepNs
    this.#random = surroundings.seed
  }

  /** Standard libraries import calls that a program never makes, so the missing ones return an error. */
  importsOf(module: WebAssembly.Module): WebAssembly.ModuleImports {
    const calls = new Map(Object.entries(this.#calls()))
    const missing = (name: string) => () => (/^(fd|path|sock)_/.test(name) ? ERRNO.badDescriptor : ERRNO.notSupported)
    const names = WebAssembly.Module.imports(module).map(({ name }) => name)
    return Object.fromEntries(names.map((name) => [name, calls.get(name) ?? missing(name)]))
  }

  #calls(): Readonly<Record<string, Call>> {
    const standard = (fd: number, call: () => number): number => (fd >>> 0 <= STDERR ? call() : ERRNO.badDescriptor)
    return {
      args_sizes_get: (countAt: number, bytesAt: number) => {
        this.#put32(countAt, this.#args.length)
        return this.#put32(bytesAt, concatBytes(...this.#args).length)
      },
      args_get: (pointersAt: number, textsAt: number) => this.#putArgs(pointersAt, textsAt),
      environ_sizes_get: (countAt: number, bytesAt: number) => {
        this.#put32(countAt, 0)
        return this.#put32(bytesAt, 0)
      },
      environ_get: () => ERRNO.success,
      clock_res_get: (_clock: number, at: number) => this.#put64(at, this.#stepNs),
      clock_time_get: (_clock: number, _precision: bigint, at: number) => {
        this.#nowNs += this.#stepNs
        return this.#put64(at, this.#nowNs)
      },
      random_get: (at: number, length: number) => this.#fillRandom(this.#bytes(at, length)),
      fd_read: (fd: number, at: number, count: number, doneAt: number) =>
        fd === STDIN ? this.#transfer(at, count, doneAt, (target) => this.#read(target)) : ERRNO.badDescriptor,
      fd_write: (fd: number, at: number, count: number, doneAt: number) =>
        fd === STDOUT || fd === STDERR
          ? this.#transfer(at, count, doneAt, (bytes) => this.#write(fd, bytes))
          : ERRNO.badDescriptor,
      // The streams look like pipes: they have no type, no size and no position.
      fd_fdstat_get: (fd: number, at: number) =>
        standard(fd, () => {
          this.#bytes(at, BYTES_OF.fdstat).fill(0)
          return this.#put64(at + 8, fd === STDIN ? RIGHT_TO.read : RIGHT_TO.write)
        }),
      fd_filestat_get: (fd: number, at: number) =>
        standard(fd, () => {
          this.#bytes(at, BYTES_OF.filestat).fill(0)
          return ERRNO.success
        }),
      fd_seek: (fd: number) => standard(fd, () => ERRNO.notSeekable),
      fd_tell: (fd: number) => standard(fd, () => ERRNO.notSeekable),
      fd_close: (fd: number) => standard(fd, () => ERRNO.success),
      poll_oneoff: (at: number, eventsAt: number, count: number, doneAt: number) =>
        count === 0 ? ERRNO.invalid : this.#poll(at, eventsAt, count >>> 0, doneAt),
      sched_yield: () => ERRNO.success,
      proc_exit: (status: number) => {
        throw new Exit(status)
      },
    }
  }

  /** Growing the memory replaces its buffer, so views are never kept. @throws RangeError outside the memory */
  #bytes(at: number, length: number): Uint8Array {
    if (this.memory === undefined) throw new RangeError('it called WASI before its start')
    return new Uint8Array(this.memory.buffer, at >>> 0, length >>> 0)
  }

  #view(at: number, length: number): DataView {
    const { buffer, byteOffset } = this.#bytes(at, length)
    return new DataView(buffer, byteOffset, length)
  }

  #put32(at: number, value: number): number {
    this.#view(at, 4).setUint32(0, value, true)
    return ERRNO.success
  }

  #put64(at: number, value: bigint): number {
    this.#view(at, 8).setBigUint64(0, value, true)
    return ERRNO.success
  }

  #putArgs(pointersAt: number, textsAt: number): number {
    let at = textsAt
    for (const [i, arg] of this.#args.entries()) {
      this.#put32(pointersAt + 4 * i, at)
      this.#bytes(at, arg.length).set(arg)
      at += arg.length
    }
    return ERRNO.success
  }

  /** Marsaglia's xorshift32. */
  #fillRandom(target: Uint8Array): number {
    for (let i = 0; i < target.length; i++) {
      this.#random ^= this.#random << 13
      this.#random ^= this.#random >>> 17
      this.#random ^= this.#random << 5
      target[i] = this.#random >>> 24
    }
    return ERRNO.success
  }

  /** Reads or writes each buffer of a list, and stores the total. */
  #transfer(listAt: number, count: number, doneAt: number, move: (buffer: Uint8Array) => number): number {
    let total = 0
    for (let i = 0; i < count >>> 0; i++) {
      const vector = this.#view(listAt + i * BYTES_OF.vector, BYTES_OF.vector)
      total += move(this.#bytes(vector.getUint32(0, true), vector.getUint32(4, true)))
    }
    return this.#put32(doneAt, total)
  }

  #read(target: Uint8Array): number {
    const chunk = this.#unread.subarray(0, target.length)
    target.set(chunk)
    this.#unread = this.#unread.subarray(chunk.length)
    return chunk.length
  }

  #write(fd: number, bytes: Uint8Array): number {
    if (fd === STDERR) this.stderr.write(bytes)
    else if (!this.stdout.write(bytes)) throw new RangeError(`it printed more than ${STDOUT_BYTES_MAX} bytes`)
    return bytes.length
  }

  /** Streams are always ready, and sleeping only advances the clock. */
  #poll(listAt: number, eventsAt: number, count: number, doneAt: number): number {
    for (let i = 0; i < count; i++) {
      const subscription = this.#view(listAt + i * BYTES_OF.subscription, BYTES_OF.subscription)
      const [userData, type] = [subscription.getBigUint64(0, true), subscription.getUint8(8)]
      const isClock = type === 0
      if (isClock) {
        const isAbsolute = (subscription.getUint16(40, true) & 1) === 1
        const wakeNs = subscription.getBigUint64(24, true) + (isAbsolute ? 0n : this.#nowNs)
        if (wakeNs > this.#nowNs) this.#nowNs = wakeNs
      }
      const eventAt = eventsAt + i * BYTES_OF.event
      this.#bytes(eventAt, BYTES_OF.event).fill(0)
      this.#put64(eventAt, userData)
      this.#view(eventAt, BYTES_OF.event).setUint8(10, type)
    }
    return this.#put32(doneAt, count)
  }
}
