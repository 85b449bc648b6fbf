import { assert } from '../../../base/assert.ts'
import { concatBytes, equalBytes, fromBase64, fromUtf8, toBase64, toHex } from '../../../base/bytes.ts'
import type { Digest } from '../../../protocol/types/index.ts'
import { CODE_LENGTH_MAX, readCodeFile } from '../../code/code-file.ts'
import { Hash } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext, type MutableStateView, type StateView } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { type ObjectOf, object, Type } from '../../engine/type.ts'
import {
  fileParts,
  files,
  PART_BYTES,
  PROGRAM_BYTES_MAX,
  type ProgramKind,
  type ProgramRecord,
  partCount,
} from './records.ts'

/**
 * Uploads of programs and test vectors. Each part is written directly to its final state key, so parts can arrive in
 * any order.
 */

/**
 * Maximum number of uploaded programs and test vectors per manufacturer that no approved version uses.
 * @limit files. Beyond the limit: The next upload removes the oldest one. Since `measuring` 1.3.0, pending proposals
 * keep their files.
 */
export const DRAFTS_MAX = 10
/** The start of a WebAssembly module: the magic number, followed by version 1. */
const WASM_HEADER = Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0)

/** Each manufacturer's drafts, oldest first. A draft is an uploaded file that no approved version uses yet. */
export const drafts = table<readonly Digest[]>('draft-files')

const partNumbers = (bytes: number): readonly number[] => Array.from({ length: partCount(bytes) }, (_, part) => part)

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

export function deleteFile(state: MutableStateView, organization: string, hash: Digest): void {
  const { bytes, status } = files.expect(state, [organization, hash])
  assert(status !== 'kept', 'the files of an approved version are never deleted')
  for (const part of partNumbers(bytes)) fileParts.delete(state, [organization, hash, part])
  files.delete(state, [organization, hash])
}

export const otherDrafts = (state: StateView, organization: string, hash: Digest): readonly Digest[] =>
  (drafts.get(state, organization) ?? []).filter((other) => other !== hash)

/** Makes a file the manufacturer's newest draft, and deletes the oldest one if there are too many. */
function touchDraft(state: MutableStateView, organization: string, hash: Digest): void {
  const held = [...otherDrafts(state, organization, hash), hash]
  drafts.set(state, organization, held.slice(-DRAFTS_MAX))
  for (const oldest of held.slice(0, -DRAFTS_MAX)) deleteFile(state, organization, oldest)
}

export const filesOf = ({ codeHash, vectors }: ProgramRecord): readonly Digest[] => [
  codeHash,
  ...vectors.map(({ rawData }) => rawData),
]

/** Keeps a complete file forever. */
export function keepFile(state: MutableStateView, organization: string, hash: Digest): void {
  const record = files.expect(state, [organization, hash])
  assert(record.status === 'complete', 'only a complete file can be kept')
  files.set(state, [organization, hash], { ...record, status: 'kept' })
  drafts.set(state, organization, otherDrafts(state, organization, hash))
}

const PART = {
  hash: Hash,
  bytes: Type.Integer({ minimum: 0, maximum: PROGRAM_BYTES_MAX }),
  part: Type.Integer({ minimum: 0, maximum: partCount(PROGRAM_BYTES_MAX) - 1 }),
  data: Type.String({ maxLength: 4 * Math.trunc((PART_BYTES + 2) / 3) }),
}

/** Makes a file the manufacturer's newest draft. */
type Touch = (state: MutableStateView, organization: string, hash: Digest) => unknown

export function uploadPart(ctx: MethodContext, { hash, bytes, part, data }: ObjectOf<typeof PART>, touch: Touch) {
  const { organization } = ctx.caller
  const partBytes = Math.min(PART_BYTES, bytes - part * PART_BYTES)
  if (part >= partCount(bytes) || fromBase64(data)?.length !== partBytes)
    return ctx.refuse('measuring/bad-file', `the data is not part ${part} of a file of ${bytes} bytes, in base64`)
  const begun = files.get(ctx.state, [organization, hash])
  if (begun !== undefined && begun.status !== 'uploading') return { hash }
  if (begun?.bytes !== bytes) {
    if (begun !== undefined) deleteFile(ctx.state, organization, hash)
    files.set(ctx.state, [organization, hash], { bytes, status: 'uploading', kind: null })
    touch(ctx.state, organization, hash)
  }
  fileParts.set(ctx.state, [organization, hash, part], data)
  return { hash }
}

export function complete(ctx: MethodContext, hash: string, touch: Touch) {
  const { organization } = ctx.caller
  const record = files.need(ctx, [organization, hash], 'measuring/unknown-code')
  if (record.status !== 'kept') touch(ctx.state, organization, hash)
  if (record.status !== 'uploading') return { hash, kind: record.kind }
  const content = fileContent(ctx.state, organization, hash)
  if (content === undefined) return ctx.refuse('measuring/bad-file', `a part of ${hash} is missing`)
  const found = toHex(ctx.crypto.sha256(content))
  if (found !== hash) return ctx.refuse('measuring/bad-file', `the parts have the hash ${found}`)
  const kind = kindOfFile(content)
  files.set(ctx.state, [organization, hash], { ...record, status: 'complete', kind })
  return { hash, kind }
}

export const uploadFile = defineMethod({
  summary: 'Uploads one 32 KiB part of a program or a test vector, in base64. The file is named by its SHA-256.',
  args: object(PART),
  roles: ['manufacturer'],
  signed: true,
  cost: 100,
  events: [],
  refusals: ['measuring/bad-file'],
  handler: (ctx, args) => uploadPart(ctx, args, touchDraft),
})

export const completeFile = defineMethod({
  summary: 'Checks that the uploaded parts of a file match its hash. After that, they cannot change.',
  args: object({ hash: Hash }),
  roles: ['manufacturer'],
  signed: true,
  cost: 1_000,
  events: [],
  refusals: ['measuring/unknown-code', 'measuring/bad-file'],
  handler: (ctx, { hash }) => complete(ctx, hash, touchDraft),
})
