import { isInspection, standingEntries } from '../../../metrology/rules/pki/inspections.ts'
import { legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import type { InspectionCount, ReportPage, StatusCount } from '../../../metrology/rules/pki/register-row.ts'
import { Name, Time } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineQuery, type Json } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument } from '../arguments.ts'
import { ROWS_LENGTH_MAX, SELECTION, scan } from './selection.ts'

/** The length that a count adds to its row, at most. */
const COUNT_LENGTH = 16

/** Counts equal rows. */
class Tally<Row extends Record<string, Json>> {
  /** An upper bound for the length of the rows in an answer. */
  length = 0
  readonly #counted = new Map<string, Row & { count: number }>()

  add(row: Row): void {
    const key = encodeCanonical(row)
    const count = (this.#counted.get(key)?.count ?? 0) + 1
    if (count === 1) this.length += key.length + COUNT_LENGTH
    this.#counted.set(key, { ...row, count })
  }

  rows(): (Row & { count: number })[] {
    return [...this.#counted.values()]
  }
}

export const report = defineQuery({
  summary:
    'Counts the inspections dated from `fromMs` until before `toMs` by instrument type, kind and result, and the instruments by type and legal status at the end of that period. `by` selects the inspecting organization. Instruments without any entry by then are left out. Pass `next` as `after` until it is null, and sum up the pages.',
  args: object({ fromMs: Time, toMs: Time, by: Type.Optional(Name), ...SELECTION, after: Type.Optional(Instrument) }),
  refusals: ['pki/bad-period'],
  hasLongAnswers: true,
  async handler(ctx, { fromMs, toMs, by, ...wanted }): Promise<ReportPage> {
    if (toMs <= fromMs) return ctx.refuse('pki/bad-period', `the period begins at ${fromMs}`)
    const inspections = new Tally<Omit<InspectionCount, 'count'>>()
    const statuses = new Tally<Omit<StatusCount, 'count'>>()
    const next = await scan(ctx, wanted, (record) => {
      const { type, history } = record
      const entries = standingEntries(history).filter(({ sinceMs }) => sinceMs < toMs)
      // An older entry shows that the instrument was in use before it came onto the ledger, unless it was withdrawn.
      const isKnown = history.some(({ event, key, sinceMs }) => (event === 'entered' || key !== null) && sinceMs < toMs)
      if (!isKnown && entries.length === 0) return false
      statuses.add({ type, status: legalStatusAt(record, toMs - 1).status })
      for (const entry of entries.filter(isInspection))
        if (entry.sinceMs >= fromMs && entry.by === (by ?? entry.by))
          inspections.add({ type, kind: entry.kind ?? null, passed: entry.event !== 'rejected' })
      return inspections.length + statuses.length > ROWS_LENGTH_MAX
    })
    return { inspections: inspections.rows(), statuses: statuses.rows(), next }
  },
})
