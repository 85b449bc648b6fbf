import { concatBytes, equalBytes, fromBase64, fromUtf8, toBase64 } from '../../../base/bytes.ts'
import type { Digest } from '../../../protocol/types/index.ts'
import { CODE_LENGTH_MAX, readCodeFile } from '../../code/code-file.ts'
import type { StateView } from '../../engine/contract.ts'
import { fileParts, files, PART_BYTES, type ProgramKind, partCount } from './records.ts'

/** Splits files into parts and joins them, for the contract and its clients alike. */

/** The start of a WebAssembly module: the magic number, followed by version 1. */
const WASM_HEADER = Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0)

export const partNumbers = (bytes: number): readonly number[] =>
  Array.from({ length: partCount(bytes) }, (_, part) => part)

/** Returns the arguments of the `uploadFile` calls for a file. */
export const uploadFileCalls = (content: Uint8Array, hash: Digest) =>
  partNumbers(content.length).map((part) => ({
    hash,
    bytes: content.length,
    part,
    data: toBase64(content.subarray(part * PART_BYTES, (part + 1) * PART_BYTES)),
  }))

/** Joins the parts of a file. Returns `undefined` if one is missing or malformed. */
export function joinParts(parts: readonly unknown[]): Uint8Array | undefined {
  const decoded = parts.flatMap((part) => (typeof part === 'string' ? (fromBase64(part) ?? []) : []))
  return decoded.length === parts.length ? concatBytes(...decoded) : undefined
}

/** Returns the content of a file, or `undefined` if the state lacks the file or one of its parts. */
export function fileContent(state: StateView, organization: string, hash: Digest): Uint8Array | undefined {
  const record = files.get(state, [organization, hash])
  return record && joinParts(partNumbers(record.bytes).map((part) => fileParts.get(state, [organization, hash, part])))
}

/**
 * Returns the kind of program in a file, or `null` if it is not a program. It does not compile the file, because
 * compiling WebAssembly can exhaust a machine's resources and must not happen during block execution.
 */
export function kindOfFile(content: Uint8Array): ProgramKind | null {
  if (equalBytes(content.subarray(0, WASM_HEADER.length), WASM_HEADER)) return 'wasi'
  const text = content.length <= CODE_LENGTH_MAX ? fromUtf8(content) : undefined
  if (text === undefined) return null
  const declaration = readCodeFile(text)
  return !('problem' in declaration) && declaration.kind === 'algorithm' ? 'js' : null
}
