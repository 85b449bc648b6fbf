import { nobleSuite } from '../../base/crypto/noble.ts'
import { readCodeFile } from '../code/code-file.ts'
import { encodeCanonical } from '../engine/canonical.ts'
import type { Json } from '../engine/contract.ts'
import { hashText } from '../engine/text.ts'
import { type AlgorithmRun, runAlgorithm as runUnmodified } from '../measuring/model.ts'
import { SandboxFault } from '../sandbox/faults.ts'
import { type Code, machineOfCalls } from '../sandbox/sandbox.ts'
import { loadFuelOf, type Replay } from './debug-run.ts'
import { type DebugOptions, Observer } from './observer.ts'

/**
 * Runs a file from `etalon code build` as a replica would, for tests. No network is needed. The code's logs go to
 * `onRun` if it is given, and otherwise to the console.
 * @throws Error if the code throws, exceeds a limit or returns a malformed result. Its `stack` is the sandboxed code's
 *   stack trace.
 * @example
 * const run = runAlgorithm(readFileSync('taximeter.js', 'utf8'), trip, tariff)
 */
export function runAlgorithm(
  file: string,
  inputs: object,
  parameters: object,
  options: DebugOptions = {},
): AlgorithmRun {
  const observer = new Observer(options)
  const code: Code = { hash: hashText(nobleSuite, file), text: () => file }
  const declaration = readCodeFile(file)
  const about = { code: 'problem' in declaration ? '' : declaration.name, kind: 'algorithm', name: '' } as const
  const replay: Replay = {
    host: () => () => '',
    drive: (machine) => machine.send(encodeCanonical([inputs as Json, parameters as Json])),
  }
  observer.noteLoad(code, about.code)
  try {
    const run = runUnmodified(file, inputs, parameters)
    observer.note(code, { ...about, fuel: run.fuel }, replay)
    return run
  } catch (error) {
    if (!(error instanceof SandboxFault)) throw error
    const fuel = machineOfCalls().fuelUsed
    observer.note(code, { ...about, fuel, error, loadFuel: error.kind === 'fuel' ? loadFuelOf(code) : 0 }, replay)
    throw error
  } finally {
    observer.report()
  }
}
