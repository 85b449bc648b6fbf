import { concatBytes, utf8 } from '../../../base/bytes.ts'
import { errorMessage } from '../../../base/thrown.ts'
import { KIB } from '../../../base/units.ts'

/**
 * A WASI preview 1 host that provides only arguments, the three standard streams, and a simulated clock and random
 * source. It is deterministic, and also runs in browsers. `node:wasi` has neither property, and is not a security
 * boundary.
 */

/**
 * Maximum size of a measuring program's standard output.
 * @limit bytes. Beyond the limit: `measure/program-failed`
 */
const STDOUT_BYTES_MAX = 48 * KIB
/** Number of bytes that are kept from the start of standard error. */
const STDERR_BYTES_MAX = 4 * KIB

/**
 * Maximum size of a simulated short read. Reads cycle through all sizes from 1 to this one. It is prime, so that reads
 * end at varying offsets within a record.
 */
const SHORT_READ_BYTES_MAX = 251
/**
 * How to recognize a Go panic: the runtime writes this prefix to standard error in a separate call, and exits with this
 * status.
 */
const GO_PANIC = { status: 2, start: /^(panic|fatal error): /, startBytesMax: 13 }

const MODULE = 'wasi_snapshot_preview1'
const ERRNO = { success: 0, badDescriptor: 8, invalid: 28, notSupported: 52, notSocket: 57, notSeekable: 70 } as const
const [STDIN, STDOUT, STDERR] = [0, 1, 2]
const EVENT = { clock: 0, read: 1, write: 2 } as const
const RIGHT_TO = { read: 1n << 1n, write: 1n << 6n } as const
const BYTES_OF = { vector: 8, fdstat: 24, filestat: 64, subscription: 48, event: 32 } as const

/** The simulated clock and random bytes. A result must not depend on them. */
export interface Surroundings {
  /** The clock's initial value. It must not be zero, or Go programs fail to start. */
  readonly startNs: bigint
  /** How far the clock advances each time it is read. */
  readonly stepNs: bigint
  /** Seed of the random number generator. Must not be 0. */
  readonly seed: number
  /** Whether a read may return fewer bytes than are available, as from a pipe. */
  readonly hasShortReads?: boolean
}

const USUAL = { startNs: 1_000_000_000_000_000_000n, stepNs: 1_000n, seed: 0x2545f491 }

/**
 * Measurements run with `usual`. Test vectors run with every variant, because other runtimes have real clocks,
 * randomness and pipes.
 */
export const SURROUNDINGS = {
  usual: USUAL,
  'short-reads': { ...USUAL, hasShortReads: true },
  other: { startNs: 1_893_456_789_012_345_678n, stepNs: 1_234_567n, seed: 0x6d2b79f5 },
} as const satisfies Record<string, Surroundings>

export interface Command {
  readonly args: readonly string[]
  readonly stdin: Uint8Array
  readonly surroundings: Surroundings
  /**
   * Whether the program has a profile. If not, the host deviates from WASI in ways that cannot change, because
   * approved programs may rely on them.
   */
  readonly hasProfile: boolean
}

/** How a command ended: with an exit status, or with a trap, a panic or a limit. */
export type Ended = { readonly stdout: Uint8Array; readonly stderr: Uint8Array } & (
  | { readonly status: number }
  | { readonly fault: string; readonly error?: unknown }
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
    if (!(error instanceof Exit)) return { fault: errorMessage(error, 'it threw an exception'), error, ...streams() }
    const hasPanicked = command.hasProfile && error.status === GO_PANIC.status && host.hasReportedPanic
    return { ...(hasPanicked ? { fault: 'it panicked' } : { status: error.status }), ...streams() }
  }
}

type Call = (...args: never[]) => number

interface Subscription {
  readonly userData: bigint
  readonly type: number
  readonly fd: number
  readonly readyNs: bigint
}

class Host {
  readonly stdout = new Output(STDOUT_BYTES_MAX)
  readonly stderr = new Output(STDERR_BYTES_MAX)
  memory: WebAssembly.Memory | undefined
  hasReportedPanic = false
  readonly #args: readonly Uint8Array[]
  readonly #stepNs: bigint
  readonly #hasProfile: boolean
  readonly #hasShortReads: boolean
  readonly #open = new Set([STDIN, STDOUT, STDERR])
  #reads = 0
  #unread: Uint8Array
  #nowNs: bigint
  #random: number

  constructor({ args, stdin, surroundings, hasProfile }: Command) {
    this.#hasProfile = hasProfile
    this.#hasShortReads = surroundings.hasShortReads === true
    this.#args = args.map((arg) => utf8(`${arg}\0`))
    this.#unread = stdin
    this.#nowNs = surroundings.startNs
    this.#stepNs = surroundings.stepNs
    this.#random = surroundings.seed
  }

  /**
   * Builds the module's imports. Unsupported calls get a stub that returns an error, because standard libraries import
   * calls that the program never makes.
   */
  importsOf(module: WebAssembly.Module): WebAssembly.ModuleImports {
    const calls = new Map(Object.entries(this.#calls()))
    const missing = (name: string) => (fd: number) => {
      if (this.#hasProfile && name.startsWith('sock_') && this.#open.has(fd)) return ERRNO.notSocket
      return /^(fd|path|sock)_/.test(name) ? ERRNO.badDescriptor : ERRNO.notSupported
    }
    const names = WebAssembly.Module.imports(module).map(({ name }) => name)
    return Object.fromEntries(names.map((name) => [name, calls.get(name) ?? missing(name)]))
  }

  #calls(): Readonly<Record<string, Call>> {
    const standard = (fd: number, call: () => number): number =>
      this.#open.has(fd >>> 0) ? call() : ERRNO.badDescriptor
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
        this.#allows(EVENT.read, fd) ? this.#transfer(at, count, doneAt, this.#reader()) : ERRNO.badDescriptor,
      fd_write: (fd: number, at: number, count: number, doneAt: number) =>
        this.#allows(EVENT.write, fd)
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
      fd_close: (fd: number) =>
        standard(fd, () => {
          if (this.#hasProfile) this.#open.delete(fd)
          return ERRNO.success
        }),
      poll_oneoff: (at: number, eventsAt: number, count: number, doneAt: number) => {
        if (count === 0) return ERRNO.invalid
        if (!this.#hasProfile) return this.#pollAll(at, eventsAt, count >>> 0, doneAt)
        return this.#poll(at, eventsAt, count >>> 0, doneAt)
      },
      sched_yield: () => ERRNO.success,
      proc_exit: (status: number) => {
        throw new Exit(status)
      },
    }
  }

  /**
   * Returns a view of the module's memory. Views must not be cached, because growing the memory replaces its buffer.
   * @throws RangeError if the range is outside the memory
   */
  #bytes(at: number, length: number): Uint8Array {
    if (this.memory === undefined) throw new RangeError('it called WASI before `_start`')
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

  /** Calls `move` for each buffer in a WASI iovec list, and stores the total number of bytes moved at `doneAt`. */
  #transfer(listAt: number, count: number, doneAt: number, move: (buffer: Uint8Array) => number): number {
    let total = 0
    for (let i = 0; i < count >>> 0; i++) {
      const vector = this.#view(listAt + i * BYTES_OF.vector, BYTES_OF.vector)
      total += move(this.#bytes(vector.getUint32(0, true), vector.getUint32(4, true)))
    }
    return this.#put32(doneAt, total)
  }

  #allows(type: number, fd: number): boolean {
    return this.#open.has(fd) && type === (fd === STDIN ? EVENT.read : EVENT.write)
  }

  /** Returns a function that fills the buffers of one read. */
  #reader(): (target: Uint8Array) => number {
    let room = this.#hasShortReads ? 1 + (this.#reads++ % SHORT_READ_BYTES_MAX) : this.#unread.length
    return (target) => {
      const chunk = this.#unread.subarray(0, Math.min(target.length, room))
      target.set(chunk)
      this.#unread = this.#unread.subarray(chunk.length)
      room -= chunk.length
      return chunk.length
    }
  }

  #write(fd: number, bytes: Uint8Array): number {
    if (fd === STDERR) {
      this.stderr.write(bytes)
      this.hasReportedPanic ||= GO_PANIC.start.test(String.fromCharCode(...bytes.subarray(0, GO_PANIC.startBytesMax)))
    } else if (!this.stdout.write(bytes)) throw new RangeError(`it printed more than ${STDOUT_BYTES_MAX} bytes`)
    return bytes.length
  }

  /**
   * Decodes one `poll_oneoff` subscription, and computes when it is ready on the simulated clock. Streams are always
   * ready immediately.
   */
  #subscription(listAt: number, index: number): Subscription {
    const view = this.#view(listAt + index * BYTES_OF.subscription, BYTES_OF.subscription)
    const type = view.getUint8(8)
    const isAbsolute = (view.getUint16(40, true) & 1) === 1
    const timeoutNs = view.getBigUint64(24, true) + (isAbsolute ? 0n : this.#nowNs)
    const readyNs = type === EVENT.clock && timeoutNs > this.#nowNs ? timeoutNs : this.#nowNs
    return { userData: view.getBigUint64(0, true), type, fd: view.getUint32(16, true), readyNs }
  }

  #putEvent(listAt: number, index: number, { userData, type }: Subscription): DataView {
    const at = listAt + index * BYTES_OF.event
    this.#bytes(at, BYTES_OF.event).fill(0)
    this.#put64(at, userData)
    const event = this.#view(at, BYTES_OF.event)
    event.setUint8(10, type)
    return event
  }

  /** Advances the clock until the earliest subscription is ready, and reports all that are ready at that time. */
  #poll(listAt: number, eventsAt: number, count: number, doneAt: number): number {
    const all: Subscription[] = []
    for (let i = 0; i < count; i++) all.push(this.#subscription(listAt, i))
    if (all.some(({ type }) => type > EVENT.write)) return ERRNO.invalid
    if (all.some(({ type, fd }) => type !== EVENT.clock && !this.#allows(type, fd))) return ERRNO.badDescriptor
    this.#nowNs = all.reduce((first, it) => (it.readyNs < first.readyNs ? it : first)).readyNs
    const ready = all.filter(({ readyNs }) => readyNs === this.#nowNs)
    // Like wasmtime, report only one byte as available on a stream.
    for (const [i, it] of ready.entries()) this.#putEvent(eventsAt, i, it).setUint8(16, it.type === EVENT.clock ? 0 : 1)
    return this.#put32(doneAt, ready.length)
  }

  /** The `poll` used for programs without a profile. It waits for every subscription in turn, and reports them all. */
  #pollAll(listAt: number, eventsAt: number, count: number, doneAt: number): number {
    for (let i = 0; i < count; i++) {
      const subscription = this.#subscription(listAt, i)
      this.#nowNs = subscription.readyNs
      this.#putEvent(eventsAt, i, subscription)
    }
    return this.#put32(doneAt, count)
  }
}
