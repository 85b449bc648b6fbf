import { defaultKey, type InstrumentRecord, standingOf } from '../../../metrology/rules/pki/key-status.ts'
import { verifiedUntilMs } from '../../../metrology/rules/pki/legal-life.ts'
import { PAGE_MAX } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Approval, Instrument } from '../arguments.ts'
import { approvals, instruments } from '../records.ts'
import { REGISTER_SCAN_MAX, ROWS_LENGTH_MAX } from '../register/selection.ts'
import type { Rules } from '../versions.ts'

/**
 * Maximum number of instruments that one `byApproval` query of pki 2.3.0 examines.
 * @limit instruments. Beyond the limit: Request the next page.
 */
export const SCANNED_INSTRUMENTS_MAX = 500

const rowOf = (record: InstrumentRecord) => ({
  instrument: record.instrument,
  serial: record.serial,
  operator: record.operator,
  status: standingOf(record, defaultKey(record)),
  verifiedUntilMs: verifiedUntilMs(record, Number.MAX_SAFE_INTEGER) ?? null,
})

/** Scans the instruments, because an index would miss those that have had no event since the switch to 2.3.0. */
export const byApproval = (rules: Rules) => {
  const rowsMax = rules.hasLongPages ? REGISTER_SCAN_MAX : PAGE_MAX
  const scannedMax = rules.hasLongPages ? REGISTER_SCAN_MAX : SCANNED_INSTRUMENTS_MAX
  return defineQuery({
    summary:
      'The instruments that name a type approval, sorted by id. Pass `next` as `after` until it is null, even if a page is empty. Summed over all pages, `withoutApproval` counts the instruments of the same type and manufacturer that name no approval.',
    args: object({
      approval: Approval,
      limit: Type.Optional(Type.Integer({ minimum: 1, maximum: rowsMax })),
      after: Type.Optional(Instrument),
    }),
    refusals: ['pki/unknown-approval'],
    ...(rules.hasLongPages && { hasLongAnswers: true }),
    async handler(ctx, { approval, limit = rowsMax, after }) {
      const { type, manufacturer } = approvals.need(ctx, approval, 'pki/unknown-approval')
      const rows: ReturnType<typeof rowOf>[] = []
      let [withoutApproval, length] = [0, 0]
      let last = after
      const pageUpTo = (next: string | null) => ({ instruments: rows, withoutApproval, next })
      for (let scanned = 0; scanned < scannedMax; scanned += PAGE_MAX) {
        const records = await instruments.list(ctx, { limit: PAGE_MAX, after: last })
        for (const record of records) {
          last = record.instrument
          if (record.approval === null && record.type === type && record.organization === manufacturer)
            withoutApproval++
          if (record.approval !== approval) continue
          const row = rowOf(record)
          rows.push(row)
          length += encodeCanonical(row).length + 1
          if (rows.length === limit || length > ROWS_LENGTH_MAX) return pageUpTo(last)
        }
        if (records.length < PAGE_MAX) return pageUpTo(null)
      }
      return pageUpTo(last ?? null)
    },
  })
}
