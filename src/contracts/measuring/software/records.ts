import type { Digest, Height } from '../../../protocol/types/index.ts'
import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import type { Moment } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import type { ProgramKind } from '../files/records.ts'
import type { ParametersOf } from '../schemas.ts'

/** One organization's approval of a software version. */
export type Approval = Moment & { readonly organization: string }

/** A version of legally relevant software: an algorithm with its parameters. */
export type SoftwareRecord = {
  readonly software: string
  readonly version: string
  /** The algorithm's name, such as `brake-2`. Names of deployed algorithms start with `code:`. */
  readonly algorithm: string
  /** Hash of the algorithm that was proposed and approved. */
  readonly codeHash: string
  /** The algorithm's parameters. Deployed algorithms define their own shape. */
  readonly parameters: ParametersOf
  readonly parametersHash: string
  /** The approval certificate's reference, and the document's SHA-256 if known. */
  readonly certificate: string
  readonly certificateHash: string | null
  readonly organization: string
  /** First height at which the version may be used. */
  readonly allowedFrom: Height
  /** The version that this one supersedes. That takes effect once this version is approved and may be used. */
  readonly supersedes: string | null
  readonly proposed: Moment
  readonly approvals: readonly Approval[]
  readonly approved: Moment | null
  /** Set once a superseding version has been approved. */
  readonly supersededBy: { readonly version: string; readonly fromHeight: Height } | null
  readonly withdrawn: (Approval & { readonly reason: string }) | null
}

/**
 * The prefix of custom algorithms' names, used since 1.1.0. Built-in names contain no colon, so a custom algorithm
 * cannot impersonate a built-in one.
 */
export const CODE_PREFIX = 'code:'

/** Returns whether a version or a finding uses a custom algorithm, whose code is stored on the ledger. */
export const isCode = ({ algorithm }: Pick<SoftwareRecord, 'algorithm'>): boolean => algorithm.startsWith(CODE_PREFIX)

/** The rules under which a program runs. A version without a profile runs as under measuring 1.2.0. */
export type Profile = 1

/** The profile of new proposals. */
export const NEWEST_PROFILE: Profile = 1

/** A test vector: the SHA-256 of a raw data file, and the result that the program must produce for it. */
export type TestVector = { readonly rawData: Digest; readonly result: Computed }

/** A version whose algorithm is a program. */
export type ProgramRecord = SoftwareRecord & {
  /** SHA-256 of the source archive with its build instructions. */
  readonly sourceHash: Digest
  readonly vectors: readonly TestVector[]
}

/** A program's algorithm name is this prefix followed by its kind, such as `program:wasi`. */
export const PROGRAM_PREFIX = 'program:'

/** Returns the kind of a version's or a finding's program, or `undefined` if it has none. */
export function programKind({ algorithm }: Pick<SoftwareRecord, 'algorithm'>): ProgramKind | undefined {
  return algorithm.startsWith(PROGRAM_PREFIX) ? (algorithm.slice(PROGRAM_PREFIX.length) as ProgramKind) : undefined
}

export const isProgram = (record: SoftwareRecord): record is ProgramRecord => programKind(record) !== undefined

/**
 * Maximum number of approvals per version.
 * @limit approvals. Beyond the limit: `measuring/already-approved`
 */
export const APPROVALS_MAX = 100

export const softwareVersions = table<SoftwareRecord, [software: string, version: string]>('software')
/** Maps a software name to the organization that proposed its first version. */
export const makers = table<string>('makers')
