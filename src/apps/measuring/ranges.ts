import { encodeCanonical } from '../../contracts/engine/canonical.ts'
import type { DeviceParameter } from '../../contracts/measuring/model.ts'
import type { ProgramRun } from './attestation/program-process.ts'
import { type ProgramFile, parametersArgument, runProgram } from './programs.ts'
import type { Vector } from './vectors.ts'

/**
 * Runs the program with each device parameter at both ends of its range, on one test vector after another, until the
 * parameter changes the result. Returns warnings for parameters that never change it, and for values that give no
 * result. If a program ignored a parameter, its attested results would still list the device's value for it, as if that
 * value had been applied.
 */
export async function rangeWarnings(
  program: ProgramFile,
  declared: readonly DeviceParameter[],
  vectors: readonly Vector[],
): Promise<{ readonly warnings: readonly string[]; readonly mayIgnoreValues: boolean }> {
  const warnings: string[] = []
  let withoutEffect = declared.filter(({ minimum, maximum }) => minimum < maximum)
  for (const { name: vector, rawData, parameters } of vectors) {
    if (withoutEffect.length === 0) break
    const inputAt = (name: string, value: number) =>
      ({ rawData, parameters: parametersArgument({ ...parameters, [name]: value }), surroundings: 'usual' }) as const
    const runs = await runProgram(
      program,
      withoutEffect.flatMap(({ name, minimum, maximum }) => [inputAt(name, minimum), inputAt(name, maximum)]),
    )
    const unchanged: DeviceParameter[] = []
    for (const [i, parameter] of withoutEffect.entries()) {
      const [low, high] = runs.slice(2 * i, 2 * i + 2).map(resultText)
      const { name, minimum, maximum } = parameter
      if (low === undefined) warnings.push(`with ${name}=${minimum}, the program gives no result for ${vector}`)
      if (high === undefined) warnings.push(`with ${name}=${maximum}, the program gives no result for ${vector}`)
      if (low !== undefined && low === high) unchanged.push(parameter)
    }
    withoutEffect = unchanged
  }
  for (const { name, minimum, maximum } of withoutEffect)
    warnings.push(`no test vector's result changes from ${name}=${minimum} to ${maximum}, so the program may ignore it`)
  return { warnings, mayIgnoreValues: withoutEffect.length > 0 }
}

const resultText = (run: ProgramRun): string | undefined => ('result' in run ? encodeCanonical(run.result) : undefined)
