import { SandboxFault } from '../sandbox/faults.js'
import type { Host, Machine } from '../sandbox/machine.js'
import { type Code, LOAD_FUEL_MAX, LOADED_BYTES_MAX, machineOfCalls, Programs } from '../sandbox/sandbox.js'
import { DEBUG_PRELUDE } from './debug-prelude.js'
import type { Frame } from './stack-trace.js'

/** Repeats a run of a code file with a console and stack traces. Its outcome counts for nothing. */

export interface DebugOutput {
  readonly logs: readonly string[]
  /** Where the code failed, innermost first. The engine has no stack after it has reached a limit. */
  readonly frames: readonly Frame[]
}

/** Talks to the code as the run that is repeated did. */
export interface Replay {
  host(machine: Machine): Host
  drive(machine: Machine): void
}

/** Fuel for formatting one log line. What is left of it is taken back, so logging does not shorten the run. */
const LOG_FUEL = 20_000_000
/** More than a debug run spends outside its log lines, beyond the fuel of the original run. */
const OVERHEAD_FUEL = LOAD_FUEL_MAX
const PRELUDE_LINES = DEBUG_PRELUDE.split('\n').length - 1

const programs = new Programs(4 * LOADED_BYTES_MAX)

const instrumented = (code: Code): Code => ({
  hash: `debug ${code.hash}`,
  text: () => `${DEBUG_PRELUDE}${code.text()}\n;etalon = etalon$debug(etalon)`,
})

/** Returns the fuel that loading the unmodified file takes. @throws SandboxFault */
export const loadFuelOf = (code: Code): number => programs.get(code).fuel

/** Returns what a file logs while it is loaded. */
export const loadLogsOf = (code: Code): readonly string[] =>
  debugRun(code, { host: () => () => '', drive: (machine) => machine.send('') }).logs

/** @param exhaustedFuel the fuel of the original run if it ran out, so that this run stops at about the same place */
export function debugRun(code: Code, replay: Replay, exhaustedFuel?: number): DebugOutput {
  const machine = machineOfCalls()
  const answer = replay.host(machine)
  const logs: string[] = []
  let frames: readonly Frame[] = []
  let usedBeforeLog: number | undefined

  const host: Host = (message) => {
    const body = message.slice(1)
    if (message.startsWith('H')) return answerOrFailure(answer, body)
    if (message.startsWith('S')) {
      frames = framesIn(JSON.parse(body), code)
      throw new SandboxFault('threw')
    }
    if (message.startsWith('B')) {
      usedBeforeLog ??= machine.fuelUsed
      machine.charge(-LOG_FUEL)
      return ''
    }
    logs.push(JSON.parse(body))
    if (usedBeforeLog !== undefined) machine.charge(usedBeforeLog - machine.fuelUsed)
    usedBeforeLog = undefined
    return ''
  }

  try {
    machine.begin(programs.get(instrumented(code)).image, exhaustedFuel ?? LOAD_FUEL_MAX + OVERHEAD_FUEL, host)
    replay.drive(machine)
  } catch {
    // The original run has reported the failure.
  }
  return { logs, frames }
}

/** The code cannot see what the host throws. So the wrapper is told, and sends the stack. */
function answerOrFailure(answer: Host, request: string): string {
  try {
    return `=${answer(request)}`
  } catch {
    return '!'
  }
}

/** Returns the frames of a stack that lie in the code file. */
function framesIn(stack: string, code: Code): readonly Frame[] {
  const lineCount = code.text().split('\n').length
  const frames = [...stack.matchAll(/^ {4}at (?:(.*) \()?<input>:(\d+):(\d+)\)?$/gm)].map(
    ([, name = '', line, column]) => ({
      name: name.startsWith('<') ? '' : name,
      line: Number(line) - PRELUDE_LINES,
      column: Number(column),
    }),
  )
  return frames.filter(({ line }) => line >= 1 && line <= lineCount)
}
