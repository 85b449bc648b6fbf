import { EtalonError } from '../../base/errors.ts'
import { encodeCanonical } from '../../contracts/engine/canonical.ts'
import type { Computed } from '../../sealed/contracts/measuring/algorithms/algorithm.ts'
import type { Say } from '../reporting/index.ts'
import type { ProgramRun } from './attestation/program-process.ts'
import { type ProgramFile, parametersArgument, resultOf, runProgram, sayDiagnostics, warnOfLimits } from './programs.ts'

export interface Vector {
  readonly name: string
  readonly rawData: Uint8Array
  /** The version's parameters, merged with the vector's device values. */
  readonly parameters: object
  /** The result that the proposal on the ledger states for this vector. */
  readonly proposed?: Computed
}

/**
 * Runs a test vector three times: as a replica would, with a different clock and random bytes, and with short reads.
 * @throws EtalonError `measure/vector-differs`, and the errors of `resultOf`
 */
export async function runVector(program: ProgramFile, vector: Vector, say: Say): Promise<Computed> {
  const { name, rawData, proposed } = vector
  const input = { rawData, parameters: parametersArgument(vector.parameters) }
  const [usual, other, inPieces] = (await runProgram(program, [
    { ...input, surroundings: 'usual', diagnose: true },
    { ...input, surroundings: 'other' },
    { ...input, surroundings: 'short-reads' },
  ])) as [ProgramRun, ProgramRun, ProgramRun]
  if (!('result' in usual)) sayDiagnostics(usual, say)
  warnOfLimits(usual, say)
  const result = resultOf(usual, name)
  const text = encodeCanonical(result)
  const isSame = (run: ProgramRun): boolean => 'result' in run && encodeCanonical(run.result) === text
  if (usual.sawNaN === true)
    say(`warning: a NaN arose for ${name}, and without a profile its sign can differ between runs`)
  if (!isSame(other))
    throw new EtalonError('measure/vector-differs', `the result for ${name} depends on the clock or on random bytes`)
  if (!isSame(inPieces))
    say(
      `warning: the result for ${name} changes with short reads, so other runtimes may not reproduce it; read until EOF`,
    )
  if (proposed !== undefined && encodeCanonical(proposed) !== text) {
    const detail = `${name} gives ${text}, but the proposal states ${encodeCanonical(proposed)}`
    throw new EtalonError('measure/vector-differs', detail, { remedy: 'Do not approve this version.' })
  }
  return result
}
