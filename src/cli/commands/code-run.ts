import type { CodeFile } from '../../apps/code/index.ts'
import {
  callsIn,
  readBuiltFile,
  readSourceMap,
  type TrialOutcome,
  tryAlgorithm,
  tryContract,
} from '../../apps/code/index.ts'
import type { ProgramRun } from '../../apps/measuring/index.ts'
import {
  checkProgram,
  defaultProfile,
  isBinaryFile,
  type ProgramFile,
  parametersArgument,
  readProgramFile,
  resultOf,
  runProgram,
  sayDiagnostics,
  warnOfLimits,
} from '../../apps/measuring/index.ts'
import { defined } from '../../base/defined.ts'
import { EtalonError } from '../../base/errors.ts'
import type { CodeRun, DebugOptions } from '../../contracts/debug/observer.ts'
import { INPUTS_LENGTH_MAX } from '../../contracts/measuring/model.ts'
import type { Computed } from '../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { command } from '../command.ts'
import { readJsonOrFile } from '../options/arguments.ts'
import { CheckFailed, errorDocument, failUnless, printJson, printResult, say, sayError, usage } from '../output.ts'
import { card } from '../table.ts'
import { resultRows } from '../text/code-text.ts'
import { readRawBytes } from './measure/raw-data.ts'

export const run = command('run')
  .description('run a built algorithm, a contract or a WASI program offline, with its logs, stack traces and fuel')
  .argument('<file>', 'file written by `etalon code build`, or a WASI program')
  .argument('<input>', 'JSON or a file: the raw data of an algorithm or a program, or {"calls": […]} for a contract')
  .option('--parameters <file>', 'JSON or a JSON file: the parameters of an algorithm (default: {})')
  .option('--attested', 'run a built algorithm as a program, with the larger budget that attesting voters give it')
  .option('--no-profile', 'run a program without a profile, as measuring 1.2.0 does')
  .action(async (path, input, { parameters, attested, profile, json }) => {
    if (attested === true || isBinaryFile(path)) {
      const file = readProgramFile(path)
      const program = { ...file, profile: profile ? defaultProfile(file) : undefined }
      return runAsProgram(path, program, readRawBytes(input), readJsonOrFile(parameters ?? '{}'), json)
    }
    if (!profile) throw usage('only a program has a profile', 'Add --attested, or leave out --no-profile.')
    const file = readBuiltFile(path)
    const trial = new Trial(path, file)
    if (file.declaration.kind === 'algorithm')
      return runAlgorithm(trial, readJsonOrFile(input), readJsonOrFile(parameters ?? '{}'), json)
    if (parameters !== undefined) throw usage('a contract has no parameters', 'Leave out --parameters.')
    await runContract(trial, readJsonOrFile(input), json)
  })

const sayMapIsMissing = (path: string): void =>
  say(`note: ${path}.map is missing or from another build, so line numbers refer to ${path}`)

/** Collects the sandbox runs of a code file, and prints each run's logs and stack trace as it ends. */
class Trial {
  readonly file: CodeFile
  readonly options: DebugOptions
  readonly runs: CodeRun[] = []

  constructor(path: string, file: CodeFile) {
    const map = readSourceMap(path, file.hash)
    const onRun = (run: CodeRun): void => {
      this.runs.push(run)
      const hasFrames = run.stack?.includes('\n    at ') === true
      for (const text of hasFrames ? [...run.logs, run.stack ?? ''] : run.logs) text.split('\n').forEach(say)
      if (hasFrames && map === undefined) sayMapIsMissing(path)
    }
    this.file = file
    this.options = { sourceMaps: map === undefined ? [] : [map], onRun }
  }

  get loadFuel(): number {
    return this.runs.find(({ kind }) => kind === 'load')?.fuel ?? 0
  }
}

function fail(error: EtalonError, debugging: object, json: boolean | undefined): never {
  sayError(error)
  if (json === true) printJson({ error: errorDocument(error), ...debugging })
  throw new CheckFailed()
}

function runAlgorithm(trial: Trial, inputs: object, parameters: object, json: boolean | undefined): void {
  const { length } = JSON.stringify(inputs)
  if (length > INPUTS_LENGTH_MAX)
    say(`warning: the raw data has ${length} characters, but a measurement accepts at most ${INPUTS_LENGTH_MAX}`)
  const outcome = tryAlgorithm(trial.file, inputs, parameters, trial.options)
  const { loadFuel, runs } = trial
  const { fuel = 0, stack } = runs.at(-1) ?? {}
  const debugging = { fuel, loadFuel, logs: runs.flatMap(({ logs }) => logs), ...defined({ stack }) }
  if (outcome instanceof EtalonError) fail(outcome, debugging, json)
  const rows = [...resultRows(outcome), ['fuel used', `${fuel}, including ${loadFuel} for loading`] as const]
  printResult(json, { ...outcome, ...debugging }, card(trial.file.declaration.name, rows))
}

async function runAsProgram(
  path: string,
  program: ProgramFile,
  rawData: Uint8Array,
  parameters: object,
  json: boolean | undefined,
): Promise<void> {
  checkProgram(program, say)
  const sourceMap = readSourceMap(path, program.hash)
  const input = { rawData, parameters: parametersArgument(parameters), surroundings: 'usual', sourceMap } as const
  const [run] = (await runProgram(program, [{ ...input, diagnose: true }])) as [ProgramRun]
  const { stderr = '', backtrace, stdout } = run
  const logs = stderr.split(/\r?\n/).filter((line) => line !== '')
  sayDiagnostics(run, say)
  if (backtrace !== undefined && program.kind === 'js' && sourceMap === undefined) sayMapIsMissing(path)
  if (run.sawNaN === true) say('warning: the program computed a NaN, so without a profile its result can vary')
  warnOfLimits(run, say)
  let result: Computed
  try {
    result = resultOf(run)
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    fail(error, { logs, ...defined({ stack: backtrace, stdout }) }, json)
  }
  const timeMs = Math.round(run.timeMs)
  const rows = [...resultRows(result), ['time used', `${timeMs} ms, including compilation`] as const]
  printResult(json, { ...result, hash: program.hash, timeMs, logs }, card(`program ${program.hash}`, rows))
}

async function runContract(
  trial: Trial,
  input: Readonly<Record<string, unknown>>,
  json: boolean | undefined,
): Promise<void> {
  const outcomes = await tryContract(trial.file, callsIn(input), trial.options)
  const { loadFuel, runs } = trial
  const genesisFuel = runs.find(({ kind }) => kind === 'genesis')?.fuel
  const calls = outcomes.map((it) => ('error' in it ? { ...it, error: errorDocument(it.error) } : it))
  const text = card(trial.file.declaration.name, [
    ['loading', `${loadFuel} fuel`],
    ...(genesisFuel === undefined ? [] : [['genesis', `${genesisFuel} fuel`] as const]),
    ...outcomes.map((it) => [`${it.kind} ${it.name}`, outcomeText(it)] as const),
  ])
  printResult(json, { loadFuel, ...defined({ genesisFuel }), calls }, text)
  failUnless(outcomes.every((it) => !('error' in it)))
}

function outcomeText(outcome: TrialOutcome): string {
  const answer = 'error' in outcome ? `${outcome.error.code}: ${outcome.error.message}` : JSON.stringify(outcome.result)
  return `${outcome.fuel ?? 0} fuel, ${'error' in outcome ? 'refused with' : 'result'} ${answer}`
}
