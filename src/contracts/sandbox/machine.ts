import { fromUtf8, utf8 } from '../../base/bytes.ts'
import { engineModule, LAYOUT } from './engine.ts'
import { assertSpareStack, SandboxFailed, SandboxFault } from './faults.ts'
import { type Image, Memory } from './memory.ts'
import { NO_CLOCK, PRELUDE } from './prelude.ts'

/**
 * Maximum depth of the sandbox engine's call stack. A JavaScript call takes four or more units, and each level of
 * nested brackets in the source about 16.
 * @limit units. Beyond the limit: `runtime/contract-fault`
 */
const DEPTH_MAX = 1_024
/**
 * Maximum size of a single string that enters or leaves the sandbox, in UTF-8.
 * @limit bytes. Beyond the limit: `runtime/contract-fault`
 */
const TEXT_BYTES_MAX = 1024 * 1024
/** Fuel charged per byte that enters or leaves the sandbox. It also pays for parsing the output. */
const BYTE_FUEL = 1
/** Fuel charged per 4 KiB page that a call writes or that its code occupies, because the host has to copy it. */
const PAGE_FUEL = 25
const BOOT_FUEL = 100_000_000
const NO_IMAGE: Image = new Map()

/** Serves a request from sandboxed code. If it throws, the call ends, and the code cannot catch the error. */
export type Host = (request: string) => string

/** The engine exports that the host uses. The build has minified their names. All numbers are addresses or counts. */
interface Exports {
  readonly fuel: WebAssembly.Global
  readonly depth: WebAssembly.Global
  readonly stack: WebAssembly.Global
  /** Runs the WebAssembly module's static initializers. */
  u(): void
  /** malloc */
  v(bytes: number): number
  /** QTS_RuntimeSetMaxStackSize */
  D(runtime: number, bytes: number): void
  /** QTS_GetUndefined */
  E(): number
  /** QTS_NewRuntime */
  K(): number
  /** QTS_NewContext */
  N(runtime: number, intrinsics: number): number
  /** QTS_FreeCString */
  S(context: number, text: number): void
  /** QTS_NewString */
  _(context: number, text: number): number
  /** QTS_GetString */
  $(context: number, value: number): number
  /** QTS_ExecutePendingJob */
  ga(runtime: number, jobsMax: number, lastContext: number): number
  /** QTS_Call */
  ma(context: number, target: number, self: number, count: number, values: number): number
  /** QTS_Eval */
  pa(context: number, source: number, length: number, name: number, detectsModule: number, flags: number): number
  /** QTS_NewFunction */
  Da(context: number, name: number, length: number, isConstructor: number, id: number): number
}

/**
 * An engine instance, which runs one call at a time. A call's outcome and fuel depend only on the memory image, the
 * strings sent to it, and the host's responses. Addresses that come from the engine are never trusted.
 */
export class Machine {
  readonly #memory = new Memory()
  readonly #engine: Exports
  readonly #stackTop: number
  readonly #runtime: number
  readonly #context: number
  /**
   * Address of the buffer for strings sent to the engine. The four bytes before it hold the address of a call's
   * argument.
   */
  readonly #buffer: number
  readonly #entry: number
  /** Serves the current call's requests. `undefined` while the engine boots. */
  #host: Host | undefined
  #budget = 0

  /** @throws SandboxFailed, or any error from WebAssembly */
  constructor() {
    const engine = new WebAssembly.Instance(engineModule(), { a: this.#imports() }).exports as unknown as Exports
    this.#engine = engine
    this.#stackTop = engine.stack.value
    this.#reset(BOOT_FUEL)
    engine.u()
    this.#buffer = engine.v(TEXT_BYTES_MAX + 8) + 4
    this.#runtime = engine.K()
    // Disable the engine's own stack check, whose error the code could catch. The metered depth check ends the call.
    engine.D(this.#runtime, 0)
    this.#context = engine.N(this.#runtime, 0)
    const prelude = engine.pa(this.#context, this.#buffer, this.#put(PRELUDE), this.#buffer + PRELUDE.length, 0, 0)
    const host = engine.Da(this.#context, this.#buffer + PRELUDE.length, 1, 0, 1)
    this.#entry = this.#apply(prelude, host)
    this.#memory.keepAsBase()
    // Test both worst cases for the host's stack. Recursive JavaScript calls (`P`) use a few large interpreter frames.
    // Recursive built-ins use many small frames, and `Array.prototype.flat` has the largest of those.
    this.#testStack('P')
    this.#testStack('Lconst cycle = []; cycle.push(cycle); cycle.flat(Infinity)')
  }

  /** The engine's imports. They expose none of this machine's clock, time zone, environment or files. */
  #imports(): WebAssembly.ModuleImports {
    const crash = (): never => {
      throw new SandboxFault('crashed')
    }
    const unused = Object.fromEntries([...'bcdeghijloqr'].map((name) => [name, crash]))
    return {
      ...unused,
      a: this.#memory.wasm,
      // There are no environment variables, so return ENOSYS.
      f: (): number => 52,
      // The engine calls this to grow its heap. The size is fixed, so the code has run out of memory.
      k: (): never => {
        throw new SandboxFault('memory')
      },
      // localtime: the time zone is always UTC. The engine reads only the offset field.
      m: (_time: bigint, fields: number): void => this.#memory.write(this.#inside(fields, 40) + 36, new Uint8Array(4)),
      // tzset
      n: (): void => undefined,
      // The engine reads the clock once at boot, to seed `Math.random`, which the prelude disables.
      p: (): number => {
        if (this.#host !== undefined) throw new SandboxFault('threw', NO_CLOCK)
        return 0
      },
      s: (_context: number, _self: number, count: number, values: number): number => {
        const host = this.#host ?? crash
        return count < 1 ? crash() : this.#newString(host(this.#textOf(values)))
      },
      // Called when a host function is garbage-collected.
      t: (): void => undefined,
    }
  }

  /**
   * Checks that the depth limit is reached well before the host's stack overflows. The stack size varies between
   * machines, so an overflow would not happen on every replica.
   */
  #testStack(text: string): void {
    this.begin(NO_IMAGE, BOOT_FUEL, () => '')
    this.#engine.depth.value = DEPTH_MAX + (DEPTH_MAX >> 1)
    try {
      this.#exchange(text)
    } catch (cause) {
      if (cause instanceof SandboxFault && cause.kind === 'depth') return
      throw new SandboxFailed('the stack of this thread is too small for the sandbox', { cause })
    }
  }

  #reset(fuel: number): void {
    this.#budget = fuel
    this.#engine.fuel.value = fuel
    this.#engine.depth.value = DEPTH_MAX
    this.#engine.stack.value = this.#stackTop
  }

  /**
   * Evaluates source code in a fresh engine, and returns the resulting memory image.
   * @throws SandboxFault
   */
  load(source: string, fuel: number): Image {
    this.begin(NO_IMAGE, fuel, () => {
      throw new SandboxFault('threw', 'it used the ledger while it was loaded')
    })
    this.#exchange(`L${source}`)
    const isInBuffer = (from: number, to: number): boolean =>
      from >= this.#buffer && to <= this.#buffer + TEXT_BYTES_MAX
    const isOnStack = (from: number, to: number): boolean =>
      from >= this.#stackTop - LAYOUT.stackBytes && to <= this.#stackTop
    return this.#memory.capture((from, to) => !isInBuffer(from, to) && !isOnStack(from, to))
  }

  /** Starts a call from a memory image. No state remains from earlier calls. */
  begin(image: Image, fuel: number, host: Host): void {
    this.#memory.restore(image)
    this.#reset(fuel)
    this.#host = host
    this.#engine.fuel.value -= image.size * PAGE_FUEL
  }

  /**
   * Calls the code's `etalon` entry function.
   * @throws SandboxFault, or any error from the host
   */
  send(text: string): string {
    return this.#exchange(`C${text}`)
  }

  /** Runs the code's pending promise jobs. @throws the same errors as `send` */
  runJobs(): void {
    this.#guarded(() => this.#engine.ga(this.#runtime, -1, this.#buffer))
  }

  /** Charges fuel for work done by the host. @throws SandboxFault */
  charge(fuel: number): void {
    const left = this.#engine.fuel.value - fuel
    this.#engine.fuel.value = Math.max(left, -1)
    if (left < 0) throw new SandboxFault('fuel')
  }

  /** Ends a call that has produced its result, and charges for the pages that it wrote. @throws SandboxFault */
  end(): void {
    this.charge(this.#memory.written().length * PAGE_FUEL)
  }

  /** The fuel used by the current or most recent call. */
  get fuelUsed(): number {
    return this.#budget - Math.max(this.#engine.fuel.value, 0)
  }

  #exchange(text: string): string {
    const answer = this.#guarded(() => this.#textOf(this.#apply(this.#entry, this.#newString(text))))
    if (answer.startsWith('=')) return answer.slice(1)
    throw new SandboxFault('threw', answer.slice(1, 400).toWellFormed())
  }

  /**
   * Converts a WebAssembly trap into a `SandboxFault`, since every replica traps at the same instruction. A host stack
   * overflow is not a trap, and is rethrown.
   */
  #guarded<T>(enter: () => T): T {
    try {
      return enter()
    } catch (error) {
      if (!(error instanceof WebAssembly.RuntimeError)) throw error
      const { fuel, depth, stack } = this.#engine
      if (fuel.value < 0) throw new SandboxFault('fuel')
      const isTooDeep = depth.value < 0 || stack.value < this.#stackTop - LAYOUT.stackBytes
      throw new SandboxFault(isTooDeep ? 'depth' : 'crashed')
    }
  }

  #apply(target: number, argument: number): number {
    const values = this.#buffer - 4
    this.#memory.write(values, Uint8Array.of(argument, argument >> 8, argument >> 16, argument >> 24))
    return this.#engine.ma(this.#context, target, this.#engine.E(), 1, values)
  }

  /** Writes a null-terminated string into the buffer. Returns its length in bytes, without the terminator. */
  #put(text: string): number {
    const bytes = utf8(`${text}\0`)
    this.charge(bytes.length * BYTE_FUEL)
    if (bytes.length > TEXT_BYTES_MAX) throw new SandboxFault('memory', `a text has more than ${TEXT_BYTES_MAX} bytes`)
    this.#memory.write(this.#buffer, bytes)
    return bytes.length - 1
  }

  #newString(text: string): number {
    this.#put(text)
    return this.#engine._(this.#context, this.#buffer)
  }

  #textOf(value: number): string {
    const address = this.#engine.$(this.#context, value)
    if (address === 0) throw new SandboxFault('threw', 'a value that cannot be shown')
    const rest = this.#memory.bytes.subarray(this.#inside(address, 1), address + TEXT_BYTES_MAX)
    const length = rest.indexOf(0)
    if (length < 0) throw new SandboxFault('memory', `a text has more than ${TEXT_BYTES_MAX} bytes`)
    this.charge(length * BYTE_FUEL)
    const text = fromUtf8(rest.subarray(0, length))
    if (text === undefined) {
      assertSpareStack()
      throw new SandboxFault('threw', 'a text is not well-formed')
    }
    this.#engine.S(this.#context, address)
    return text
  }

  #inside(address: number, length: number): number {
    if (address < 0 || address + length > LAYOUT.memoryBytes) throw new SandboxFault('crashed')
    return address
  }
}
