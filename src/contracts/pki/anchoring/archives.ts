import {
  type ArchiveRecord,
  type ClosingRecord,
  closingDigest,
  NO_DIGEST,
} from '../../../metrology/rules/pki/archive.ts'
import { Hash, Name, PAGE_MAX } from '../../engine/argument-types.ts'
import { defineMethod, defineQuery } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { object, Type } from '../../engine/type.ts'

/**
 * Archives and their closings. The network sees only Merkle roots, and ensures that each organization has only one
 * current archive, so that it cannot keep two versions of its records.
 */

/** The current archive of each organization. */
const archives = table<ArchiveRecord>('archives')
const endedArchives = table<ArchiveRecord, [organization: string, archive: number]>('ended-archives')
const closings = table<ClosingRecord, [organization: string, archive: number, closing: number]>('closings')

const Ordinal = Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER })

export const openArchive = defineMethod({
  summary: "Opens the calling organization's next archive, and ends its current one. `archive` is the new number.",
  args: object({ archive: Ordinal, id: Hash }),
  roles: 'any',
  events: ['pki/archive-opened'],
  refusals: ['pki/wrong-archive'],
  handler(ctx, { archive, id }) {
    const { organization } = ctx.caller
    const current = archives.get(ctx.state, organization)
    const next = (current?.archive ?? 0) + 1
    if (archive !== next) return ctx.refuse('pki/wrong-archive', `the next archive of ${organization} is ${next}`)
    const now = { height: ctx.height, timeMs: ctx.timeMs }
    if (current !== undefined) endedArchives.set(ctx.state, [organization, current.archive], { ...current, ended: now })
    archives.set(ctx.state, organization, { organization, archive, id, opened: now, ended: null, last: null })
    ctx.emit('pki/archive-opened', { organization, archive })
    return { archive }
  },
})

export const closeArchive = defineMethod({
  summary:
    "Adds the next closing to the current archive with this `id`. `previous` is the previous closing's root, or zeros.",
  args: object({ id: Hash, closing: Ordinal, previous: Hash, root: Hash }),
  roles: 'any',
  events: ['pki/archive-closed'],
  refusals: ['pki/wrong-archive', 'pki/wrong-closing'],
  handler(ctx, { id, closing, previous, root }) {
    const { height, timeMs } = ctx
    const { organization } = ctx.caller
    const current = archives.get(ctx.state, organization)
    if (current?.id !== id) {
      const which = current === undefined ? 'no archive' : `archive ${current.archive}, whose id is another one`
      return ctx.refuse('pki/wrong-archive', `${organization} has ${which}`)
    }
    const { archive, opened } = current
    const last = current.last ?? { closing: 0, root: NO_DIGEST, digest: NO_DIGEST }
    if (closing !== last.closing + 1 || previous !== last.root) {
      return ctx.refuse('pki/wrong-closing', `the newest closing is ${last.closing}, with the root ${last.root}`)
    }
    const digest = closingDigest(ctx.crypto.sha256, last.digest, root, timeMs)
    const added = { closing, root, digest, height, timeMs }
    archives.set(ctx.state, organization, { ...current, last: added })
    const record = { organization, archive, openedMs: opened.timeMs, ...added }
    closings.set(ctx.state, [organization, archive, closing], record)
    ctx.emit('pki/archive-closed', { organization, archive, closing, root })
    return { archive, closing, digest }
  },
})

export const archiveList = defineQuery({
  summary: "Each organization's current archive with its latest closing, starting after the name `after`.",
  args: object({ after: Type.Optional(Name), limit: Type.Optional(Type.Integer({ minimum: 1, maximum: PAGE_MAX })) }),
  refusals: [],
  handler: (ctx, page) => archives.list(ctx, page),
})

export const archiveQuery = defineQuery({
  summary: "An organization's archive by number, even if it has ended, or null if there is none.",
  args: object({ organization: Name, archive: Ordinal }),
  refusals: [],
  handler(ctx, { organization, archive }) {
    const current = archives.get(ctx.state, organization)
    return current?.archive === archive ? current : (endedArchives.get(ctx.state, [organization, archive]) ?? null)
  },
})
