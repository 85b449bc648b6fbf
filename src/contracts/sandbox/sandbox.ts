import type { Digest } from '../../protocol/types/index.ts'
import { StateUnreadable } from '../engine/block-state.ts'
import { Refusal } from '../engine/call.ts'
import { faultText, NotCanonical } from '../engine/canonical.ts'
import { ContractMistake } from '../engine/mistakes.ts'
import { SandboxFailed, SandboxFault } from './faults.ts'
import { Machine } from './machine.ts'
import { bytesOf, type Image } from './memory.ts'

/** Fuel granted per unit of a method's cost. */
export const FUEL_PER_COST = 10_000
/**
 * Fuel limit for loading a code file.
 * @limit fuel. Beyond the limit: `runtime/contract-fault`
 */
export const LOAD_FUEL_MAX = 10_000_000
/**
 * Maximum memory that a code file may occupy once it is loaded.
 * @limit bytes. Beyond the limit: `runtime/contract-fault`
 */
export const LOADED_BYTES_MAX = 3 * 1024 * 1024
/** The size that the cache charges for code that failed to load. */
const FAILED_BYTES = 4_096

/** A built code file. Its contents are read only if it has to be loaded. */
export interface Code {
  readonly hash: Digest
  text(): string
}

/** Loaded code: the memory image after its top level has run. */
export interface Program {
  readonly image: Image
  /** The fuel that loading the code used. */
  readonly fuel: number
}

const machines: { calls?: Machine; queries?: Machine } = {}

/** Returns the machine for synchronous calls. All runtimes in a thread share it. */
export function machineOfCalls(): Machine {
  machines.calls ??= new Machine()
  return machines.calls
}

/** Returns the machine for queries. It is separate because a query holds it while waiting for the ledger. */
export function machineOfQueries(): Machine {
  machines.queries ??= new Machine()
  return machines.queries
}

/** An LRU cache of loaded programs. Loading always produces the same image, so the cache never affects results. */
export class Programs {
  readonly #bytesMax: number
  readonly #known = new Map<Digest, Program | SandboxFault>()
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** @throws SandboxFault if the code cannot be loaded */
  get(code: Code): Program {
    const known = this.#known.get(code.hash)
    const program = known ?? load(code.text())
    if (known === undefined) this.#bytes += sizeOf(program)
    this.#known.delete(code.hash)
    this.#known.set(code.hash, program)
    for (const [hash, oldest] of this.#known) {
      if (this.#bytes <= this.#bytesMax) break
      this.#known.delete(hash)
      this.#bytes -= sizeOf(oldest)
    }
    if (program instanceof SandboxFault) throw program
    return program
  }
}

const sizeOf = (program: Program | SandboxFault): number =>
  program instanceof SandboxFault ? FAILED_BYTES : bytesOf(program.image)

function load(source: string): Program | SandboxFault {
  const machine = machineOfCalls()
  try {
    const image = machine.load(source, LOAD_FUEL_MAX)
    if (bytesOf(image) <= LOADED_BYTES_MAX) return { image, fuel: machine.fuelUsed }
    return new SandboxFault('memory', `it occupies more than ${LOADED_BYTES_MAX} bytes once it is loaded`)
  } catch (error) {
    if (error instanceof SandboxFault) return error
    throw error
  }
}

/**
 * Classifies an error thrown while the sandbox ran. A failure caused by the code becomes a `SandboxFault`, while
 * refusals and state read errors pass through. Anything else might not occur on other replicas, so it becomes a
 * `SandboxFailed`.
 */
export function sorted(error: unknown): unknown {
  if (error instanceof SandboxFault || error instanceof StateUnreadable || error instanceof Refusal) return error
  if (error instanceof NotCanonical) return new SandboxFault('threw', faultText(error))
  if (error instanceof ContractMistake) return new SandboxFault('threw', error.message)
  return new SandboxFailed(`the sandbox failed: ${String(error)}`, { cause: error })
}

/**
 * Runs `work`, and classifies any error that it throws.
 * @throws SandboxFault, SandboxFailed, StateUnreadable, or a refusal
 */
export function sandboxed<T>(work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw sorted(error)
  }
}

/**
 * Parses a message from sandboxed code: a JSON array whose first element gives its kind.
 * @throws ContractMistake
 */
export function parseMessage(text: string): readonly unknown[] {
  let message: unknown
  try {
    message = JSON.parse(text)
  } catch (error) {
    // Discard the syntax error, because its message differs between Node versions.
    if (!(error instanceof SyntaxError)) throw error
  }
  if (Array.isArray(message)) return message
  throw new ContractMistake('it sent the host a message that is not a list in JSON')
}

/**
 * Validates a string in a message. Lone surrogates are rejected, because UTF-8 cannot encode them, so a state key that
 * contained one would differ between memory and disk.
 * @throws ContractMistake
 */
export function textIn(value: unknown, what: string, lengthMax: number): string {
  if (typeof value === 'string' && value.length <= lengthMax && value.isWellFormed()) return value
  throw new ContractMistake(`${what} must be a well-formed text of at most ${lengthMax} characters`)
}
