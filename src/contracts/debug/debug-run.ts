import { SandboxFault } from '../sandbox/faults.ts'
import type { Host, Machine } from '../sandbox/machine.ts'
import { type Code, LOAD_FUEL_MAX, LOADED_BYTES_MAX, machineOfCalls, Programs } from '../sandbox/sandbox.ts'
import { DEBUG_PRELUDE } from './debug-prelude.ts'
import type { Frame } from './stack-trace.ts'

/** Repeats a run of a code file to collect console output and stack traces. The repeated run's result is discarded. */

export interface DebugOutput {
  readonly logs: readonly string[]
  /** The stack at the point of failure, innermost frame first. The engine provides none if the code hit a limit. */
  readonly frames: readonly Frame[]
}

/** Reproduces the original run's inputs: `host` serves the code's requests, and `drive` sends it the call. */
export interface Replay {
  host(machine: Machine): Host
  drive(machine: Machine): void
}

/**
 * Extra fuel granted for formatting one log line. The fuel counter is restored afterwards, so logging does not shorten
 * the run.
 */
const LOG_FUEL = 20_000_000
/** An upper bound on the fuel that a debug run needs on top of the original run's, not counting log lines. */
const OVERHEAD_FUEL = LOAD_FUEL_MAX
const PRELUDE_LINES = DEBUG_PRELUDE.split('\n').length - 1

const programs = new Programs(4 * LOADED_BYTES_MAX)

const instrumented = (code: Code): Code => ({
  hash: `debug ${code.hash}`,
  text: () => `${DEBUG_PRELUDE}${code.text()}\n;etalon = etalon$debug(etalon)`,
})

/** Returns the fuel needed to load the unmodified file. @throws SandboxFault */
export const loadFuelOf = (code: Code): number => programs.get(code).fuel

/** Returns the lines that a file logs while it loads. */
export const loadLogsOf = (code: Code): readonly string[] =>
  debugRun(code, { host: () => () => '', drive: (machine) => machine.send('') }).logs

/**
 * Replays a run with the debug prelude, and returns its console output and stack frames.
 * @param exhaustedFuel the fuel that the original run used, if it ran out, so that this run stops at about the same
 * place
 */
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
    // The original run has already reported the failure.
  }
  return { logs, frames }
}

/**
 * Serves a request, and returns `!` if that fails. Sandboxed code cannot catch the host's exceptions, so this is how
 * the wrapper learns that it should send a stack trace.
 */
function answerOrFailure(answer: Host, request: string): string {
  try {
    return `=${answer(request)}`
  } catch {
    return '!'
  }
}

/** Parses a stack trace, and returns the frames that are inside the code file. */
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
