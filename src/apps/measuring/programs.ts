import { toHex, utf8 } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { encodingOf } from '../../base/file-text.ts'
import { MIB } from '../../base/units.ts'
import { encodeCanonical } from '../../contracts/engine/canonical.ts'
import type { Json } from '../../contracts/engine/contract.ts'
import {
  kindOfFile,
  NEWEST_PROFILE,
  PROGRAM_BYTES_MAX,
  type Profile,
  type ProgramKind,
  parseObject,
} from '../../contracts/measuring/model.ts'
import { remedyOf } from '../../contracts/remedies.ts'
import { ATTESTATION_DEFAULTS } from '../../node/api/index.ts'
import { readBinaryFile } from '../../platform/whole-file.ts'
import type { Digest } from '../../protocol/types/index.ts'
import type { Computed } from '../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { readBuiltFile } from '../code/index.ts'
import type { Say } from '../reporting/index.ts'
import { profileProblem, stackWarning } from './attestation/profile.ts'
import type { ProgramInput } from './attestation/program.ts'
import { ProgramProcess, type ProgramRun } from './attestation/program-process.ts'

/** Reads measuring programs from files, and runs them on this machine as a replica would. */

/**
 * The limits for local runs. They are the highest that a replica can configure, so that every attested result can be
 * recomputed.
 */
const LOCAL_LIMITS = { timeMsMax: 600_000, memoryBytesMax: 8 * 1024 * MIB }

export interface ProgramFile {
  readonly content: Uint8Array
  readonly hash: Digest
  readonly kind: ProgramKind
  /**
   * The profile that the program runs under (see docs/reference/program-profile.md). Without one, the host deviates
   * from WASI.
   */
  readonly profile?: Profile | undefined
}

export const sha256Of = (content: Uint8Array): Digest => toHex(nativeSuite.sha256(content))

/** Detects a binary file by its zero bytes. UTF-16 text contains zero bytes too, so the encoding is also checked. */
const isBinary = (content: Uint8Array): boolean =>
  content.subarray(0, 256).includes(0) && encodingOf(content) === 'utf-8'

/**
 * Returns whether a file is binary, like a compiler's output, rather than text, like that of `etalon code build`.
 * @throws EtalonError `cli/unreadable`
 */
export const isBinaryFile = (path: string): boolean => isBinary(readBinaryFile(path))

/**
 * Reads a WASI module, or an algorithm from `etalon code build`.
 * @param expected the expected hash. A file that matches it is used as is, without normalizing its line endings
 * @throws EtalonError `cli/unreadable`, `code/invalid`
 */
export function readProgramFile(path: string, expected?: Digest): ProgramFile {
  const tooLarge = (): EtalonError =>
    new EtalonError('code/invalid', `${path} is larger than ${PROGRAM_BYTES_MAX / MIB} MiB`, {
      remedy: 'Build it with optimization, and strip its debug information.',
    })
  const content = readBinaryFile(path, PROGRAM_BYTES_MAX, tooLarge)
  const [kind, hash] = [kindOfFile(content), sha256Of(content)]
  if (kind === 'wasi' || (kind === 'js' && hash === expected)) return { content, hash, kind }
  if (isBinary(content)) {
    throw new EtalonError('code/invalid', `${path} is not a WebAssembly core module`, {
      remedy: 'Compile it for WASI preview 1 (wasm32-wasip1). Native programs and WASI 0.2 components cannot run.',
    })
  }
  // Read the file again with normalized line endings, because an editor or git may have changed them since the
  // algorithm was built.
  const built = readBuiltFile(path, 'algorithm')
  return { content: utf8(built.text), hash: built.hash, kind: 'js' }
}

/**
 * Encodes parameters as the canonical JSON that a program receives.
 * @throws EtalonError `measuring/bad-parameters`
 */
export function parametersArgument(parameters: object): string {
  const parsed = parseObject(JSON.stringify(parameters), 'the parameters')
  if (!('problem' in parsed)) return encodeCanonical(parsed.value as Json)
  throw EtalonError.reported('measuring/bad-parameters', parsed.problem, 'Write decimal numbers as strings.')
}

/** Runs a program in a child process, once for each input. */
export async function runProgram(
  program: ProgramFile,
  inputs: readonly ProgramInput[],
): Promise<readonly ProgramRun[]> {
  const process = new ProgramProcess(LOCAL_LIMITS)
  try {
    const runs: ProgramRun[] = []
    for (const input of inputs) runs.push(await process.run({ ...program, file: () => program.content }, input))
    return runs
  } finally {
    process.stop()
  }
}

/** @throws EtalonError `measuring/bad-input`, `measure/program-failed` */
export function resultOf(run: ProgramRun, rawData = 'the raw data'): Computed {
  if ('result' in run) return run.result
  if ('failed' in run)
    throw new EtalonError('measure/program-failed', `the program failed on ${rawData}: ${run.failed}`)
  const code = 'measuring/bad-input'
  throw EtalonError.reported(code, `the program rejects ${rawData}: ${run.rejected}`, remedyOf(code))
}

/** Warns if a replica with the default limits would have killed a run. */
export function warnOfLimits({ timeMs, memoryBytes = 0 }: ProgramRun, say: Say): void {
  const { timeMsMax, memoryBytesMax } = ATTESTATION_DEFAULTS
  if (timeMs > timeMsMax)
    say(`warning: the program ran for ${Math.round(timeMs)} ms, but replicas allow ${timeMsMax} ms by default`)
  if (memoryBytes > memoryBytesMax) {
    const [used, allowed] = [memoryBytes, memoryBytesMax].map((bytes) => Math.round(bytes / MIB))
    say(`warning: the program used ${used} MiB of memory, but replicas allow ${allowed} MiB by default`)
  }
}

/** Returns whether tail calls are the only feature that the program uses outside the profile. */
const needsOnlyTailCalls = ({ kind, content }: ProgramFile): boolean =>
  kind === 'wasi' &&
  profileProblem(content) !== undefined &&
  profileProblem(content, { ignoreTailCalls: true }) === undefined

/**
 * Returns the profile for a new program. A program that violates the profile only by using tail calls gets none,
 * because such programs gave correct results before profiles existed and must keep working.
 */
export const defaultProfile = (program: ProgramFile): Profile | undefined =>
  needsOnlyTailCalls(program) ? undefined : NEWEST_PROFILE

/** Throws if a program is outside its profile, and warns of a risky stack layout. @throws EtalonError `code/invalid` */
export function checkProgram(program: ProgramFile, say: Say): void {
  const { kind, content, profile } = program
  if (kind !== 'wasi') return
  // Report other features before tail calls, because tail calls alone do not prevent proposing a new program.
  const problem =
    profile === undefined ? undefined : (profileProblem(content, { ignoreTailCalls: true }) ?? profileProblem(content))
  if (problem !== undefined) {
    const remedy =
      'Rebuild it with the features that docs/reference/program-profile.md lists. To run or propose it anyway, pass --no-profile, but features other than tail calls can then give wrong results.'
    throw new EtalonError('code/invalid', `the program is outside profile ${profile}: ${problem}`, { remedy })
  }
  if (profile === undefined && needsOnlyTailCalls(program))
    say('note: the program uses tail calls, so it runs without a profile; to get one, build it without -mtail-call')
  const warning = stackWarning(content)
  if (warning !== undefined) say(`warning: ${warning}`)
}

/**
 * Prints a run's log, its invalid output and its backtrace. The program's lines are indented to set them apart from
 * ours.
 */
export function sayDiagnostics({ stderr, stdout, backtrace }: ProgramRun, say: Say): void {
  const sections = { "the program's log": stderr, "the program's output": stdout, backtrace }
  for (const [title, text = ''] of Object.entries(sections)) {
    const lines = text.split(/\r?\n/).filter((line) => line !== '')
    if (lines.length > 0) say(`${title}:`)
    for (const line of lines) say(`  | ${line}`)
  }
}
