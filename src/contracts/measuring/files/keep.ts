import type { Digest } from '../../../protocol/types/index.ts'
import { approveCode, codeFiles } from '../../code/store.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { type Refusing, table } from '../../engine/table.ts'
import type { ProgramRecord, SoftwareRecord } from '../software/records.ts'
import { filesOf, keepFile } from './drafts.ts'
import { type FileRecord, files, PART_BYTES, partCount } from './records.ts'

/** Stores the code files and programs of approved versions permanently, within each manufacturer's limits. */

/**
 * Maximum number of approved algorithm files per manufacturer.
 *
 * A limit is needed because approved files are kept forever, and a network that requires no endorsements approves every
 * proposal immediately.
 * @limit files. Beyond the limit: `measuring/too-much-code`
 */
const KEPT_FILES_MAX = 256
/**
 * Maximum total size of a manufacturer's approved programs and test vectors, each rounded up to a multiple of 32 KiB.
 * They are kept forever.
 * @limit bytes. Beyond the limit: `measuring/too-much-code`
 */
const KEPT_BYTES_MAX = 64 * 1024 * 1024

/** The number of approved files per manufacturer. A file counts against the first manufacturer to have it approved. */
const keptFiles = table<number>('kept-code')
/** The total size of each manufacturer's kept files in bytes, with each file rounded up to a whole number of parts. */
const keptBytes = table<number>('kept-bytes')

export const KEEP_REFUSALS = ['measuring/unknown-code', 'measuring/too-much-code'] as const

type Context = MethodContext<(typeof KEEP_REFUSALS)[number], never>

/**
 * Refuses the call if a version's code is not on the ledger, or would exceed the manufacturer's limit. Once the version
 * is approved, stores the code permanently.
 */
export function keepCode(ctx: Context, { codeHash, organization, approved }: SoftwareRecord): void {
  if (codeFiles.need(ctx, codeHash, 'measuring/unknown-code').isApproved) return
  const kept = keptFiles.get(ctx.state, organization) ?? 0
  if (kept >= KEPT_FILES_MAX) ctx.refuse('measuring/too-much-code', `${organization} has ${kept} approved files`)
  if (approved === null) return
  keptFiles.set(ctx.state, organization, kept + 1)
  approveCode(ctx.state, codeHash)
}

export function needComplete(ctx: Refusing<'measuring/unknown-code'>, organization: string, hash: Digest): FileRecord {
  const file = files.get(ctx.state, [organization, hash])
  if (file !== undefined && file.status !== 'uploading') return file
  return ctx.refuse('measuring/unknown-code', `${organization} has no complete file ${hash}`)
}

/**
 * Refuses the call if a version's files are not complete on the ledger, or would exceed the manufacturer's limit. Once
 * the version is approved, stores the files permanently.
 */
export function keepProgram(ctx: Context, record: ProgramRecord): void {
  const { organization, approved } = record
  const hashes = new Set(filesOf(record))
  const added = [...hashes]
    .map((hash) => ({ hash, ...needComplete(ctx, organization, hash) }))
    .filter(({ status }) => status !== 'kept')
  const addedBytes = added.reduce((sum, { bytes }) => sum + partCount(bytes) * PART_BYTES, 0)
  const total = (keptBytes.get(ctx.state, organization) ?? 0) + addedBytes
  if (total > KEPT_BYTES_MAX) {
    const detail = `${organization} would keep ${total} bytes of programs, and the limit is ${KEPT_BYTES_MAX}`
    ctx.refuse('measuring/too-much-code', detail)
  }
  if (approved === null) return
  keptBytes.set(ctx.state, organization, total)
  for (const { hash } of added) keepFile(ctx.state, organization, hash)
}
