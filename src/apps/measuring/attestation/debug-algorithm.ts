import { fromUtf8 } from '../../../base/bytes.ts'
import { debugRun, loadLogsOf } from '../../../contracts/debug/debug-run.ts'
import { parseSourceMap, stackText } from '../../../contracts/debug/stack-trace.ts'
import { type Code, LOAD_FUEL_MAX } from '../../../contracts/sandbox/sandbox.ts'
import { algorithmRequest, PROGRAM_FUEL, type ProgramInput, type ProgramOutcome } from './program.ts'

/**
 * Reruns a JavaScript program with a console, and returns its logs and its stack trace. Skips the rerun unless the
 * program failed or its source mentions `console`.
 */
export function debugAlgorithm(
  key: string,
  file: Uint8Array,
  input: ProgramInput,
  outcome: ProgramOutcome,
): Pick<ProgramOutcome, 'stderr' | 'backtrace'> {
  const text = fromUtf8(file) ?? ''
  const request = algorithmRequest(input)
  if (request === undefined || !('failed' in outcome || text.includes('console'))) return {}
  const code: Code = { hash: key, text: () => text }
  const loadLogs = loadLogsOf(code)
  // Allow extra fuel, because the wrapper that provides the console consumes some.
  const fuel = PROGRAM_FUEL + LOAD_FUEL_MAX
  const { logs, frames } = debugRun(code, { host: () => () => '', drive: (machine) => machine.send(request) }, fuel)
  const backtrace = stackText(frames, parseSourceMap(input.sourceMap ?? ''))
  return { stderr: [...loadLogs, ...logs].join('\n'), ...(backtrace === '' ? {} : { backtrace }) }
}
