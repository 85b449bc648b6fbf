import { fromUtf8, utf8 } from '../../../base/bytes.ts'
import { withoutMark } from '../../../base/file-text.ts'
import { errorMessage } from '../../../base/thrown.ts'
import { ContractMistake } from '../../../contracts/engine/mistakes.ts'
import { explain } from '../../../contracts/engine/schema.ts'
import type { Profile, ProgramKind } from '../../../contracts/measuring/model.ts'
import { PROGRAM_RESULT_BYTES_MAX, ProgramResult, parseObject, Result } from '../../../contracts/measuring/model.ts'
import { SandboxFault } from '../../../contracts/sandbox/faults.ts'
import { machineOfCalls, Programs, parseMessage, sandboxed } from '../../../contracts/sandbox/sandbox.ts'
import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { checkFeatures } from './features.ts'
import { withCanonicalNaNs, withTrapAtNaN } from './nans.ts'
import { type Ended, moduleProblem, runCommand, SURROUNDINGS } from './wasi.ts'

/**
 * Runs a measuring program on the current thread, with no time or memory limit, so it must only be called in a child
 * process or a web worker. Replicas, the CLI and the dashboard all share this code.
 */

/**
 * Fuel limit for a JavaScript algorithm that runs as a measuring program. The sandbox's other limits still apply.
 * @limit fuel. Beyond the limit: `measure/program-failed`
 */
export const PROGRAM_FUEL = 2_000_000_000
/**
 * Maximum length of a measuring program's reason for rejecting its input.
 * @limit characters. Beyond the limit: The rest is truncated.
 */
const REASON_LENGTH_MAX = 400
/** Maximum number of characters shown of a backtrace or of malformed output. */
const DIAGNOSTIC_LENGTH_MAX = 4_096

export interface ProgramInput {
  readonly rawData: Uint8Array
  /** The program's parameters, as canonical JSON. */
  readonly parameters: string
  readonly surroundings: keyof typeof SURROUNDINGS
  /** Collects debugging information, which may take a second run. Only local tools set it. */
  readonly diagnose?: boolean
  /** With `diagnose`: the source map of a JavaScript program. */
  readonly sourceMap?: string | undefined
}

/**
 * How a run ended. `rejected` means that the program itself refused the input. `failed` can depend on the machine, so
 * it proves nothing about the input.
 */
export type ProgramOutcome = (
  | { readonly result: Computed }
  | { readonly rejected: string }
  | { readonly failed: string }
) & {
  /**
   * The start of what the program wrote to standard error or, with `diagnose`, a JavaScript program's console output.
   * It may quote the raw data.
   */
  readonly stderr?: string
  /** With `diagnose`: the stack of a trap or of a JavaScript error. */
  readonly backtrace?: string
  /** With `diagnose`: the start of output that is not a valid result. */
  readonly stdout?: string
  /** With `diagnose`, for a WASI program without a profile: whether its arithmetic produced a NaN. */
  readonly sawNaN?: boolean
}

export type LoadedProgram = (input: ProgramInput) => ProgramOutcome

/** Compiles a program. If that fails, each run reports why. */
export function loadProgram(kind: ProgramKind, file: Uint8Array, profile?: Profile): LoadedProgram {
  try {
    return kind === 'wasi' ? loadCommand(file, profile) : loadAlgorithm(file, profile)
  } catch (error) {
    return () => ({ failed: `it cannot be loaded: ${errorMessage(error)}` })
  }
}

const compile = (file: Uint8Array): WebAssembly.Module => new WebAssembly.Module(file as Uint8Array<ArrayBuffer>)

const run = (module: WebAssembly.Module, input: ProgramInput, profile?: Profile): Ended =>
  runCommand(module, {
    args: ['program', input.parameters],
    stdin: input.rawData,
    surroundings: SURROUNDINGS[input.surroundings],
    hasProfile: profile !== undefined,
  })

function compileWithProfile(file: Uint8Array): WebAssembly.Module {
  checkFeatures(file)
  // Rewrite only valid modules, because rewriting could make an invalid one valid. An invalid one is compiled as it is,
  // which throws the engine's error.
  return compile(WebAssembly.validate(file as Uint8Array<ArrayBuffer>) ? withCanonicalNaNs(file) : file)
}

function loadCommand(file: Uint8Array, profile: Profile | undefined): LoadedProgram {
  const module = profile === undefined ? compile(file) : compileWithProfile(file)
  const problem = moduleProblem(module)
  if (problem !== undefined) throw new Error(problem)
  return (input) => {
    const ended = run(module, input, profile)
    const stderr = new TextDecoder().decode(ended.stderr)
    const outcome = { ...outcomeOf(ended, stderr, profile), stderr }
    return input.diagnose === true && 'failed' in outcome ? { ...outcome, ...diagnosisOf(ended) } : outcome
  }
}

function outcomeOf(ended: Ended, stderr: string, profile: Profile | undefined): ProgramOutcome {
  const reason = stderr.trim().replace(/\s+/g, ' ').slice(0, REASON_LENGTH_MAX).toWellFormed()
  if ('fault' in ended) return { failed: `it stopped: ${ended.fault}${reason === '' ? '' : `; ${reason}`}` }
  if (ended.status !== 0) return { rejected: reason || `the program exited with status ${ended.status}` }
  const text = fromUtf8(ended.stdout)
  if (text === undefined) return { failed: 'its output is not UTF-8' }
  const parsed = parseObject(text, 'the results that it printed')
  return 'problem' in parsed ? { failed: parsed.problem } : checked(parsed.value, profile)
}

function diagnosisOf(ended: Ended): Pick<ProgramOutcome, 'backtrace' | 'stdout'> {
  if ('status' in ended) return { stdout: new TextDecoder().decode(ended.stdout).slice(0, DIAGNOSTIC_LENGTH_MAX) }
  // A frame's offset is left out, because it refers to the rewritten module.
  const frames = String((ended.error as Error | undefined)?.stack).matchAll(/^ +at (.* \()?wasm:.*\[(\d+)\]:.*$/gm)
  const lines = Array.from(frames, ([, name, index]) => `    at ${name ?? ''}function ${index}${name ? ')' : ''}`)
  return lines.length === 0 ? {} : { backtrace: lines.join('\n').slice(0, DIAGNOSTIC_LENGTH_MAX) }
}

/**
 * Detects whether a WASI program without a profile computed a NaN, by running a copy that traps at the first one.
 * Returns no verdict if the module cannot be rewritten, for example because it uses instructions outside profile 1.
 */
export function findNaN(file: Uint8Array, input: ProgramInput, outcome: ProgramOutcome): { readonly sawNaN?: boolean } {
  try {
    const ended = run(compile(withTrapAtNaN(file)), input)
    const hasTrapped = 'fault' in ended && ended.error instanceof WebAssembly.RuntimeError
    return { sawNaN: hasTrapped && !('failed' in outcome && outcome.failed.startsWith(`it stopped: ${ended.fault}`)) }
  } catch {
    return {}
  }
}

function checked(result: unknown, profile: Profile | undefined): ProgramOutcome {
  const mismatch = explain(profile === undefined ? Result : ProgramResult, result)
  if (mismatch !== undefined) return { failed: `its result is malformed: ${mismatch}` }
  if (profile !== undefined && utf8(JSON.stringify(result)).length > PROGRAM_RESULT_BYTES_MAX)
    return { failed: `its result has more than ${PROGRAM_RESULT_BYTES_MAX} bytes` }
  return { result: result as Computed }
}

/** Returns what a JavaScript program is sent, or `undefined` if the raw data is not JSON. */
export function algorithmRequest({ rawData, parameters }: ProgramInput): string | undefined {
  const json = withoutMark(fromUtf8(rawData) ?? '')
  // Require a single complete JSON value. Other input could close the array and inject its own parameters.
  return isJson(json) ? `[${json},${parameters}]` : undefined
}

function loadAlgorithm(file: Uint8Array, profile: Profile | undefined): LoadedProgram {
  const { image } = new Programs(0).get({ hash: '', text: () => fromUtf8(file) ?? '' })
  const answerTo = (request: string): readonly unknown[] => {
    const machine = machineOfCalls()
    machine.begin(image, PROGRAM_FUEL, () => {
      throw new ContractMistake('an algorithm cannot use the ledger')
    })
    return parseMessage(machine.send(request))
  }
  return (input) => {
    const request = algorithmRequest(input)
    if (request === undefined) return { rejected: 'the raw data is not JSON in UTF-8' }
    try {
      const [kind, answer] = sandboxed(() => answerTo(request))
      if (kind === 'done') return checked(answer, profile)
      return { rejected: String(answer).slice(0, REASON_LENGTH_MAX).toWellFormed() }
    } catch (error) {
      if (error instanceof SandboxFault) return { failed: error.message }
      throw error
    }
  }
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}
