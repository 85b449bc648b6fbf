import type { Digest } from '../../../protocol/types/index.ts'
import type { MethodContext, MutableStateView, StateView } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { softwareVersions } from '../records.ts'
import { files, type ProgramRecord } from './records.ts'
import * as before from './upload.ts'

/** Keeps the files of pending proposals. Version 1.2.0 deletes those files like any other old draft. */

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

type VersionId = [software: string, version: string]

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

function refuseAtLimit(ctx: Refusing, pending: readonly ProgramRecord[], limit: string): never {
  const oldest = pending.slice(0, 1).flatMap(idOf).join(' ')
  return ctx.refuse(
    'measuring/too-much-code',
    `${limit}. Have one approved, or withdraw one: etalon measure withdraw ${oldest}`,
  )
}

type Refusing = MethodContext<'measuring/too-much-code', never>

/** Keeps the files of a new proposal until it is approved or withdrawn. */
export function holdFiles(ctx: Refusing, record: ProgramRecord): void {
  if (record.approved !== null) return
  const { organization } = record
  const pending = pendingOf(ctx.state, organization)
  if (pending.length >= PENDING_MAX) refuseAtLimit(ctx, pending, `${organization} has ${PENDING_MAX} pending proposals`)
  proposals.set(ctx.state, organization, [...pending, record].map(idOf))
}

/**
 * Makes a file the newest draft. Deletes at most one older file that no pending proposal needs.
 * @returns the number of files left in the manufacturer's `heldFiles`
 */
function touchDraft(state: MutableStateView, organization: string, hash: Digest): number {
  const all = [...before.otherDrafts(state, organization, hash), hash]
  before.drafts.set(state, organization, all.slice(-before.DRAFTS_MAX))
  const isHeld = (file: Digest): boolean =>
    !all.includes(file) && (files.get(state, [organization, file])?.status ?? 'kept') !== 'kept'
  const earlier = heldFiles.get(state, organization) ?? []
  const held = [...earlier.filter(isHeld), ...all.slice(0, -before.DRAFTS_MAX)]
  if (earlier.length + held.length === 0) return 0
  const needed = new Set(pendingOf(state, organization).flatMap(before.filesOf))
  const spare = held.find((file) => !needed.has(file))
  if (spare !== undefined) before.deleteFile(state, organization, spare)
  const left = held.filter((file) => file !== spare)
  heldFiles.set(state, organization, left)
  return left.length
}

export const uploadFile: typeof before.uploadFile = {
  ...before.uploadFile,
  refusals: [...before.uploadFile.refusals, 'measuring/too-much-code'],
  handler: (ctx, args) =>
    before.uploadPart(ctx, args, (state, organization, hash) => {
      if (touchDraft(state, organization, hash) <= HELD_FILES_MAX) return
      refuseAtLimit(
        ctx,
        pendingOf(state, organization),
        `the pending proposals of ${organization} leave no room for another file`,
      )
    }),
}

export const completeFile: typeof before.completeFile = {
  ...before.completeFile,
  handler: (ctx, { hash }) => before.complete(ctx, hash, touchDraft),
}
