import type { Digest } from '../../../protocol/types/index.ts'
import { Hash, Name } from '../../engine/argument-types.ts'
import { defineMethod, defineQuery, type Moment } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { object, Type } from '../../engine/type.ts'
import { BATCH_RECORDS_MAX } from '../arguments.ts'

/**
 * Fleet batches: a single Merkle root over records from any number of instruments. The network never sees the records.
 */

/**
 * The roots that have been anchored. They are keyed by organization, so that no organization can block another's root
 * by anchoring it first.
 */
const anchoredRoots = table<
  Moment & { readonly transaction: Digest; readonly count: number },
  [organization: string, root: Digest]
>('roots')

export const anchorRecords = defineMethod({
  summary: 'Anchors records from any instruments by their RFC 6962 tree root. Checks neither signatures nor counters.',
  args: object({ root: Hash, count: Type.Integer({ minimum: 1, maximum: BATCH_RECORDS_MAX }) }),
  // Anyone may call this, because a root does not affect any instrument and a record's proof shows who anchored it.
  roles: 'any',
  events: ['pki/records-anchored'],
  refusals: ['pki/already-anchored'],
  handler(ctx, { root, count }) {
    const { transaction, height, timeMs } = ctx
    const { organization } = ctx.caller
    const first = anchoredRoots.get(ctx.state, [organization, root])
    if (first !== undefined) {
      return ctx.refuse(
        'pki/already-anchored',
        `transaction ${first.transaction} at height ${first.height} anchored it`,
      )
    }
    anchoredRoots.set(ctx.state, [organization, root], { transaction, count, height, timeMs })
    ctx.emit('pki/records-anchored', { root, count, organization })
    return { entry: transaction, root, count }
  },
})

export const anchoredRoot = defineQuery({
  summary: 'The transaction in which an organization anchored a root with `anchorRecords`, or null if there is none.',
  args: object({ organization: Name, root: Hash }),
  refusals: [],
  handler: (ctx, { organization, root }) => anchoredRoots.get(ctx.state, [organization, root]) ?? null,
})
