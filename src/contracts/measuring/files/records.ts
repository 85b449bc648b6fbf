import type { Digest, ReplicaId, ViewId } from '../../../protocol/types/index.ts'
import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { table } from '../../engine/table.ts'
import type { SoftwareRecord } from '../records.ts'

/** State that 1.2.0 adds: programs, which replicas run outside consensus, and their files. */

/**
 * Maximum size of a measuring program.
 * @limit bytes. Beyond the limit: `code/invalid`
 */
export const PROGRAM_BYTES_MAX = 4 * 1024 * 1024
/** Size of one part of an uploaded file. In base64, a part of this size still fits into a transaction's arguments. */
export const PART_BYTES = 32 * 1024

/** Returns the number of parts of a file. An empty file has one. */
export const partCount = (bytes: number): number => Math.max(1, Math.trunc((bytes + PART_BYTES - 1) / PART_BYTES))

/** `wasi` is a WebAssembly module, and `js` an algorithm from `etalon code build`. */
export type ProgramKind = 'wasi' | 'js'

/** A program or the raw data of a test vector. */
export type FileRecord = {
  readonly bytes: number
  /** A `complete` file matches its hash. A `kept` one belongs to an approved version, and is never deleted. */
  readonly status: 'uploading' | 'complete' | 'kept'
  /** The kind of program. `null` while the file is being uploaded, or if it is not a program. */
  readonly kind: ProgramKind | null
}

/** Files are stored per manufacturer, so that nobody can block another's upload by sending wrong parts for its hash. */
export const files = table<FileRecord, [organization: string, hash: Digest]>('files')
/** The contents of the files, as parts in base64. Parts are numbered from 0. */
export const fileParts = table<string, [organization: string, hash: Digest, part: number]>('file-parts')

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
 * The voters that attested a result. A result without an attestation was computed by all replicas as part of its block.
 */
export type Attestation = {
  readonly view: ViewId
  /** The voters that signed the result, sorted by replica id. */
  readonly attesters: readonly { readonly replica: ReplicaId; readonly organization: string }[]
  /**
   * Whether at least one attester belongs to neither the operator nor the manufacturer. Absent before `measuring`
   * 1.3.0.
   */
  readonly independent?: boolean
}
