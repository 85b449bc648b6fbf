import { existsSync } from 'node:fs'
import type { ProgramRun } from '../../../apps/measuring/index.ts'
import {
  DisputeFolder,
  demandHash,
  type Measured,
  type ProgramFile,
  parametersArgument,
  parseSalt,
  profileProblem,
  provenFile,
  readProgramFile,
  readVersion,
  resultOf,
  runProgram,
  sayDiagnostics,
} from '../../../apps/measuring/index.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import { encodeCanonical } from '../../../contracts/engine/canonical.ts'
import type { Json } from '../../../contracts/engine/contract.ts'
import { parametersHash } from '../../../contracts/engine/settings.ts'
import type { ProgramKind, SoftwareRecord } from '../../../contracts/measuring/model.ts'
import {
  type Evaluated,
  findingHash,
  findingWith,
  NEWEST_PROFILE,
  type Profile,
  profileOf,
} from '../../../contracts/measuring/model.ts'
import { saltedInputHash } from '../../../metrology/rules/attestation.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import type { NetworkOptions } from '../../command.ts'
import { parseArguments } from '../../options/arguments.ts'
import { say, usage } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { readRawBytes } from './raw-data.ts'

/** Implements `measure reevaluate` for programs. */

interface RecomputeOptions extends NetworkOptions {
  readonly salt?: string
  readonly code?: string
  readonly parameters?: string
}

interface Given {
  readonly receipt: string
  readonly rawData: string | undefined
  /** The version's proven record, if the folder or a replica had it. */
  readonly record: SoftwareRecord | undefined
}

/**
 * A recomputed result. `sawNaN` says whether the program computed a NaN, and is set only for a run without a profile.
 */
export type Recomputed = Evaluated & { readonly sawNaN?: boolean | undefined }

/**
 * Recomputes a program's result. Each input comes from the command line if given, and otherwise from the folder next to
 * the receipt. The program and its parameters can also come from the ledger.
 */
export async function recomputeProgram(
  measured: Measured,
  kind: ProgramKind,
  given: Given,
  options: RecomputeOptions,
): Promise<Recomputed> {
  const { finding, calibration } = measured
  const folder = new DisputeFolder(given.receipt)
  const saved = (path: string): string | undefined => (existsSync(path) ? path : undefined)
  const rawDataArgument = given.rawData ?? (saved(folder.rawData) && `@${folder.rawData}`)
  const saltText = options.salt ?? (saved(folder.salt) && readTextFile(folder.salt))
  if (rawDataArgument === undefined || saltText === undefined) {
    const remedy = `Pass the raw data and --salt, or put the folder ${folder.path} beside the receipt.`
    throw usage("a program's result can only be recomputed from its raw data and its salt", remedy)
  }
  const rawData = readRawBytes(rawDataArgument, options)
  const salt = parseSalt(saltText, options.salt === undefined ? folder.salt : '--salt')
  demandHash('raw data and salt', saltedInputHash(nativeSuite, salt, rawData), finding.inputHash)

  let { record } = given
  const version = async (): Promise<SoftwareRecord> => {
    record ??= await readVersion(readerOf(options), finding.software, finding.version)
    return record
  }
  const parametersPath = options.parameters ?? saved(folder.parameters)
  const stated =
    parametersPath === undefined
      ? (await version()).parameters
      : parseArguments(readTextFile(parametersPath), parametersPath)
  // The parameters file may omit the device values. If it has them, they override those in the receipt, so that the
  // hash check catches a mismatch. Wrong values must not go unnoticed, because other runtimes use the file as it is.
  const merged = { ...calibration?.values, ...stated }
  const parameters = parametersArgument(merged)
  demandHash('parameters', parametersHash(nativeSuite, merged as Json), finding.parametersHash)

  const { codeHash: hash } = finding
  const codePath = options.code ?? saved(folder.program(kind))
  const program: ProgramFile =
    codePath === undefined
      ? { kind, hash, content: await provenFile(readerOf(options), (await version()).organization, hash) }
      : readProgramFile(codePath, hash)
  if (program.hash !== hash) {
    const remedy = 'Save the program with `etalon measure show SOFTWARE VERSION --code FILE`.'
    throw new EtalonError('measure/other-code', `${codePath} does not have the hash ${hash}`, { remedy })
  }

  const runs: ProgramRun[] = []
  const input = { rawData, parameters, surroundings: 'usual', diagnose: true } as const
  for (const profile of possibleProfiles(measured, program, record))
    runs.push(...(await runProgram({ ...program, profile }, [input])))
  const run = agreedRun(runs)
  if (!('result' in run)) sayDiagnostics(run, say)
  const { sawNaN } = run
  if ('rejected' in run) return { problem: run.rejected, sawNaN }
  // A trap or a limit on this machine does not show that the result is wrong, so it is an error and not a verdict.
  const again = findingWith(finding, finding.inputHash, resultOf(run))
  return { finding: again, hash: findingHash(nativeSuite, again), sawNaN }
}

/**
 * Returns the profiles that the program may have run under. Only the version's record states the profile. Without the
 * record, a result from `measuring` 1.3.0 or later could have been computed with or without one.
 */
function possibleProfiles(
  { calibration }: Measured,
  { kind, content }: ProgramFile,
  record: SoftwareRecord | undefined,
): readonly (Profile | undefined)[] {
  if (record !== undefined) return [profileOf(record)]
  const mayHaveProfile = calibration !== undefined && (kind === 'js' || profileProblem(content) === undefined)
  return mayHaveProfile ? [NEWEST_PROFILE, undefined] : [undefined]
}

/**
 * Returns the first run if the runs under all possible profiles agree, and throws otherwise. This prevents anyone from
 * choosing the profile, and thereby the verdict, by withholding the proof of approval.
 */
function agreedRun(runs: readonly ProgramRun[]): ProgramRun {
  const outcomes = runs.map((run) => ('result' in run ? encodeCanonical(run.result) : 'rejected' in run))
  if (new Set(outcomes).size === 1) return runs[0] as ProgramRun
  throw usage(
    "the result depends on the version's profile, which only the proof of its approval gives",
    'Pass the address of a replica with --url, or get approval.json from whoever saved the folder.',
  )
}
