import type { Digest } from '../../../protocol/types/index.ts'
import { table } from '../../engine/table.ts'

/** The files of programs and their test vectors. */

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
