import { fromUtf8 } from '../../base/bytes.js'
import { withoutMark } from '../../base/file-text.js'
import { ContractMistake } from '../../contracts/engine/mistakes.js'
import { explain } from '../../contracts/engine/schema.js'
import { parseObject, Result } from '../../contracts/measuring/v1-1/run.js'
import type { ProgramKind } from '../../contracts/measuring/v1-2/records.js'
import type { Profile } from '../../contracts/measuring/v1-3/records.js'
import { SandboxFault } from '../../contracts/sandbox/faults.js'
import { machineOfCalls, Programs, parseMessage, sandboxed } from '../../contracts/sandbox/sandbox.js'
import type { Computed } from '../../sealed/contracts/measuring/algorithms/algorithm.js'
import { moduleProblem, runCommand, SURROUNDINGS } from './wasi.js'

/**
 * Runs a measuring program in this thread, without limits on time or memory. So only a child process or a web worker may
 * call it. Replicas, the CLI and the dashboard all compute with this file.
 */

/**
 * Fuel for a JavaScript algorithm that runs as a program. The sandbox's other limits still apply.
 * @limit fuel: `measure/program-failed`
 */
const PROGRAM_FUEL = 2_000_000_000
/**
 * A program's reason for rejecting its input.
 * @limit characters: The rest is truncated.
 */
const REASON_LENGTH_MAX = 400

export interface ProgramInput {
  readonly rawData: Uint8Array
  /** Canonical JSON. */
  readonly parameters: string
  readonly surroundings: keyof typeof SURROUNDINGS
  /** Collects what helps to find a bug, which may take a second run. Only local tools set it. */
  readonly diagnose?: boolean
}

/** `rejected` is the program's own verdict on the input. `failed` depends on the machine, so it proves nothing. */
export type ProgramOutcome = (
  | { readonly result: Computed }
  | { readonly rejected: string }
  | { readonly failed: string }
) & {
  /** The start of what the program wrote to standard error. It may quote the raw data. */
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
export function loadProgram(kind: ProgramKind, file: Uint8Array, _profile?: Profile): LoadedProgram {
  try {
    return kind === 'wasi' ? loadCommand(file) : loadAlgorithm(file)
  } catch (error) {
    return () => ({ failed: `it cannot be loaded: ${(error as Error).message}` })
  }
}

function loadCommand(file: Uint8Array): LoadedProgram {
  const module = new WebAssembly.Module(file as Uint8Array<ArrayBuffer>)
  const problem = moduleProblem(module)
  if (problem !== undefined) throw new Error(problem)
  return ({ rawData, parameters, surroundings }) => {
    const args = ['program', parameters]
    const ended = runCommand(module, { args, stdin: rawData, surroundings: SURROUNDINGS[surroundings] })
    const stderr = new TextDecoder().decode(ended.stderr)
    const reason = stderr.trim().replace(/\s+/g, ' ').slice(0, REASON_LENGTH_MAX).toWellFormed()
    if ('fault' in ended) return { failed: `it stopped: ${ended.fault}${reason === '' ? '' : `; ${reason}`}`, stderr }
    if (ended.status !== 0) return { rejected: reason || `the program exited with status ${ended.status}`, stderr }
    return { ...printedResult(ended.stdout), stderr }
  }
}

function printedResult(stdout: Uint8Array): ProgramOutcome {
  const text = fromUtf8(stdout)
  if (text === undefined) return { failed: 'its output is not UTF-8' }
  const parsed = parseObject(text, 'the results that it printed')
  return 'problem' in parsed ? { failed: parsed.problem } : checked(parsed.value)
}

function checked(result: unknown): ProgramOutcome {
  const mismatch = explain(Result, result)
  return mismatch === undefined ? { result: result as Computed } : { failed: `its result is malformed: ${mismatch}` }
}

function loadAlgorithm(file: Uint8Array): LoadedProgram {
  const { image } = new Programs(0).get({ hash: '', text: () => fromUtf8(file) ?? '' })
  const answerTo = (request: string): readonly unknown[] => {
    const machine = machineOfCalls()
    machine.begin(image, PROGRAM_FUEL, () => {
      throw new ContractMistake('an algorithm cannot use the ledger')
    })
    return parseMessage(machine.send(request))
  }
  return ({ rawData, parameters }) => {
    const json = withoutMark(fromUtf8(rawData) ?? '')
    // Anything but one whole value could close the array below, and so replace the parameters.
    if (!isJson(json)) return { rejected: 'the raw data is not JSON in UTF-8' }
    try {
      const [kind, answer] = sandboxed(() => answerTo(`[${json},${parameters}]`))
      return kind === 'done' ? checked(answer) : { rejected: String(answer).slice(0, REASON_LENGTH_MAX).toWellFormed() }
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
