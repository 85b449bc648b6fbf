import { assert } from '../../../base/assert.ts'
import type { Digest } from '../../../protocol/types/index.ts'
import type { MethodContext, MutableStateView, StateView } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { type ProgramRecord, softwareVersions } from '../software/records.ts'
import type { Rules } from '../versions.ts'
import { partNumbers } from './content.ts'
import { fileParts, files } from './records.ts'

/** Limits the uploaded files that no approved version uses, and keeps those of pending proposals. */

/**
 * Maximum number of uploaded programs and test vectors per manufacturer that no approved version uses.
 * @limit files. Beyond the limit: The next upload removes the oldest one. Since `measuring` 1.3.0, pending proposals
 * keep their files.
 */
const DRAFTS_MAX = 10
/**
 * Maximum number of older files that a manufacturer can keep for pending proposals, in addition to its ten newest
 * uploads.
 * @limit files. Beyond the limit: `measuring/too-much-code`
 */
const HELD_FILES_MAX = 10
/**
 * Maximum number of pending program proposals per manufacturer.
 * @limit proposals. Beyond the limit: `measuring/too-much-code`
 */
const PENDING_MAX = 32

type Context = MethodContext<'measuring/too-much-code', never>
type VersionId = [software: string, version: string]

/** Each manufacturer's drafts, oldest first. A draft is an uploaded file that no approved version uses yet. */
const drafts = table<readonly Digest[]>('draft-files')
/**
 * Each manufacturer's pending proposals. Approved and withdrawn ones are removed only when the next proposal is added,
 * so it does not matter which contract version approved or withdrew them.
 */
const proposals = table<readonly VersionId[]>('pending-programs')
/**
 * Files that have dropped out of the drafts list but are not deleted yet, oldest first. They have their own list so
 * that, after a downgrade, 1.2.0 never has to delete many files at once.
 */
const heldFiles = table<readonly Digest[]>('held-files')

const pendingOf = (state: StateView, organization: string): readonly ProgramRecord[] =>
  (proposals.get(state, organization) ?? [])
    .map((id) => softwareVersions.expect(state, id) as ProgramRecord)
    .filter(({ approved, withdrawn }) => approved === null && withdrawn === null)

const idOf = ({ software, version }: ProgramRecord): VersionId => [software, version]

function refuseAtLimit(ctx: Context, pending: readonly ProgramRecord[], limit: string): never {
  const oldest = pending.slice(0, 1).flatMap(idOf).join(' ')
  return ctx.refuse(
    'measuring/too-much-code',
    `${limit}. Have one approved, or withdraw one: etalon measure withdraw ${oldest}`,
  )
}

/** Keeps the files of a new proposal until it is approved or withdrawn. */
export function holdFiles(ctx: Context, record: ProgramRecord): void {
  if (record.approved !== null) return
  const { organization } = record
  const pending = pendingOf(ctx.state, organization)
  if (pending.length >= PENDING_MAX) refuseAtLimit(ctx, pending, `${organization} has ${PENDING_MAX} pending proposals`)
  proposals.set(ctx.state, organization, [...pending, record].map(idOf))
}

export function deleteFile(state: MutableStateView, organization: string, hash: Digest): void {
  const { bytes, status } = files.expect(state, [organization, hash])
  assert(status !== 'kept', 'the files of an approved version are never deleted')
  for (const part of partNumbers(bytes)) fileParts.delete(state, [organization, hash, part])
  files.delete(state, [organization, hash])
}

const otherDrafts = (state: StateView, organization: string, hash: Digest): readonly Digest[] =>
  (drafts.get(state, organization) ?? []).filter((other) => other !== hash)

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

/**
 * Makes a file the newest draft. Deletes at most one older file that no pending proposal needs.
 * @returns the number of files left in the manufacturer's `heldFiles`
 */
export function touchDraft(state: MutableStateView, rules: Rules, organization: string, hash: Digest): number {
  const all = [...otherDrafts(state, organization, hash), hash]
  drafts.set(state, organization, all.slice(-DRAFTS_MAX))
  const dropped = all.slice(0, -DRAFTS_MAX)
  if (!rules.holdsPendingFiles) {
    for (const oldest of dropped) deleteFile(state, organization, oldest)
    return 0
  }
  const isHeld = (file: Digest): boolean =>
    !all.includes(file) && (files.get(state, [organization, file])?.status ?? 'kept') !== 'kept'
  const earlier = heldFiles.get(state, organization) ?? []
  const held = [...earlier.filter(isHeld), ...dropped]
  if (earlier.length + held.length === 0) return 0
  const needed = new Set(pendingOf(state, organization).flatMap(filesOf))
  const spare = held.find((file) => !needed.has(file))
  if (spare !== undefined) deleteFile(state, organization, spare)
  const left = held.filter((file) => file !== spare)
  heldFiles.set(state, organization, left)
  return left.length
}

/** Like `touchDraft`, but refuses the call if pending proposals then hold too many files. */
export function addDraft(ctx: Context, rules: Rules, organization: string, hash: Digest): void {
  if (touchDraft(ctx.state, rules, organization, hash) <= HELD_FILES_MAX) return
  const limit = `the pending proposals of ${organization} leave no room for another file`
  refuseAtLimit(ctx, pendingOf(ctx.state, organization), limit)
}
