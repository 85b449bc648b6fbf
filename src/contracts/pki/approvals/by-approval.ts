import { defaultKey, type InstrumentRecord, standingOf } from '../../../metrology/rules/pki/key-status.ts'
import { verifiedUntilMs } from '../../../metrology/rules/pki/legal-life.ts'
import { Limit, PAGE_MAX } from '../../engine/argument-types.ts'
import { defineQuery, type Json, type Method, type QueryContext } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { object, Type } from '../../engine/type.ts'
import { Approval, Instrument } from '../arguments.ts'
import { approvals, instruments } from '../records.ts'

/** Links instruments to their type approvals, and finds the instruments of an approval. */

/**
 * Maximum number of instruments that one `byApproval` query of pki 2.3.0 examines.
 * @limit instruments. Beyond the limit: Request the next page.
 */
export const SCANNED_INSTRUMENTS_MAX = 500

/** The approval of each instrument for which `pki/approval-linked` has been emitted. */
const links = table<string>('approval-links')

/** Wraps a method so that it also emits `pki/approval-linked`, once in the life of each instrument that it changes. */
export const linkingApproval = <A, J extends Json, R extends string>(method: Method<A, J, R>): Method<A, J, R> => ({
  ...method,
  events: [...method.events, 'pki/approval-linked'],
  handler(ctx, args: { readonly instrument: string; readonly successor?: string }) {
    const result = method.handler(ctx, args as never)
    for (const instrument of [args.instrument, args.successor]) {
      if (instrument === undefined) continue
      const { approval } = instruments.expect(ctx.state, instrument)
      if (approval === null || links.has(ctx.state, instrument)) continue
      links.set(ctx.state, instrument, approval)
      ctx.emit('pki/approval-linked', { instrument, approval })
    }
    return result
  },
})

const rowOf = (record: InstrumentRecord) => ({
  instrument: record.instrument,
  serial: record.serial,
  operator: record.operator,
  status: standingOf(record, defaultKey(record)),
  verifiedUntilMs: verifiedUntilMs(record, Number.MAX_SAFE_INTEGER) ?? null,
})

export type ApprovalRow = ReturnType<typeof rowOf>

export const BY_APPROVAL = {
  summary:
    'The instruments that name a type approval, sorted by id. Pass `next` as `after` until it is null, even if a page is empty. Summed over all pages, `withoutApproval` counts the instruments of the same type and manufacturer that name no approval.',
  refusals: ['pki/unknown-approval'],
} as const

/** The bounds of one page. `isFull` is called once for each row, with the number of rows up to that one. */
interface PageBounds {
  readonly scannedMax: number
  isFull(row: ApprovalRow, count: number): boolean
}

/** Scans the instruments, because an index would miss those that have had no event since the switch to 2.3.0. */
export async function pageOfApproval(
  ctx: QueryContext<'pki/unknown-approval'>,
  approval: string,
  after: string | undefined,
  { scannedMax, isFull }: PageBounds,
) {
  const { type, manufacturer } = approvals.need(ctx, approval, 'pki/unknown-approval')
  const rows: ApprovalRow[] = []
  let withoutApproval = 0
  let last = after
  const pageUpTo = (next: string | null) => ({ instruments: rows, withoutApproval, next })
  for (let scanned = 0; scanned < scannedMax; scanned += PAGE_MAX) {
    const records = await instruments.list(ctx, { limit: PAGE_MAX, after: last })
    for (const record of records) {
      last = record.instrument
      if (record.approval === null && record.type === type && record.organization === manufacturer) withoutApproval++
      if (record.approval !== approval) continue
      const row = rowOf(record)
      rows.push(row)
      if (isFull(row, rows.length)) return pageUpTo(last)
    }
    if (records.length < PAGE_MAX) return pageUpTo(null)
  }
  return pageUpTo(last ?? null)
}

export const byApproval = defineQuery({
  ...BY_APPROVAL,
  args: object({ approval: Approval, limit: Type.Optional(Limit), after: Type.Optional(Instrument) }),
  handler: (ctx, { approval, limit = PAGE_MAX, after }) =>
    pageOfApproval(ctx, approval, after, {
      scannedMax: SCANNED_INSTRUMENTS_MAX,
      isFull: (_, count) => count === limit,
    }),
})
