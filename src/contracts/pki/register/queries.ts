import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { isDue, LEGAL_STATUSES, legalStatusAt, type StatusCounts } from '../../../metrology/rules/pki/legal-status.ts'
import { isAt } from '../../../metrology/rules/pki/register.ts'
import { type RegisterRow, registerRow } from '../../../metrology/rules/pki/register-row.ts'
import { HeightArgument, Name, Time } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineQuery } from '../../engine/contract.ts'
import { ANSWER_LENGTH_MAX } from '../../engine/run-query.ts'
import { type ObjectOf, object, Type } from '../../engine/type.ts'
import { Instrument, InstrumentType } from '../arguments.ts'
import { loadInstrument } from '../instruments/instrument.ts'
import { instruments } from '../records.ts'
import { Place, Pump, RegisterText } from './arguments.ts'

/** Queries for the legal status of one instrument, and of all. */

/**
 * Maximum number of instruments that one `register` or `byApproval` query examines.
 * @limit instruments. Beyond the limit: Request the next page.
 */
export const REGISTER_SCAN_MAX = 10_000
/**
 * Maximum number of history entries that one `register` query examines.
 * @limit entries. Beyond the limit: Request the next page.
 */
export const REGISTER_SCAN_ENTRIES_MAX = 200_000
/** Number of instruments per read. The replica does its other work between two reads. */
const READ_RECORDS = 100
/** The length of the rows that ends an answer. The rest is room for one more row, and for the counts. */
export const ROWS_LENGTH_MAX = ANSWER_LENGTH_MAX - 4_096

export const legalStatus = defineQuery({
  summary: "An instrument's legal status at a given time, as known now or at a given height.",
  args: object({ instrument: Instrument, timeMs: Time, knownAtHeight: Type.Optional(HeightArgument) }),
  refusals: ['pki/unknown-instrument'],
  handler(ctx, { instrument, timeMs, knownAtHeight }) {
    const record = loadInstrument(ctx, instrument)
    return { instrument, timeMs, ...legalStatusAt(record, timeMs, knownAtHeight) }
  },
})

const SELECTION = {
  registrar: Type.Optional(Name),
  place: Type.Optional(Place),
  pump: Type.Optional(Pump),
  type: Type.Optional(InstrumentType),
  approval: Type.Optional(RegisterText),
  search: Type.Optional(RegisterText),
} as const

/** Lowers only ASCII letters, because the others depend on the version of Unicode. */
const folded = (text: string): string => text.replace(/[A-Z]+/g, (it) => it.toLowerCase())

function isSelected(record: InstrumentRecord, wanted: ObjectOf<typeof SELECTION>): boolean {
  const { registration, instrument, serial } = record
  const { search } = wanted
  return (
    (wanted.registrar === undefined || registration?.registrar === wanted.registrar) &&
    (wanted.place === undefined || isAt(registration?.place, wanted.place)) &&
    (wanted.pump === undefined || registration?.pump === wanted.pump) &&
    (wanted.type === undefined || record.type === wanted.type) &&
    (wanted.approval === undefined || (record.approval ?? registration?.approval) === wanted.approval) &&
    (search === undefined || [instrument, serial ?? ''].some((it) => folded(it).includes(folded(search))))
  )
}

/** Scans the instruments, because an index would miss those that have had no event since the switch to 2.4.0. */
export const register = defineQuery({
  summary:
    'Instruments with their legal status at `timeMs`, sorted by id. `onlyDue` selects those that need a repair or a verification by `dueByMs`, and `search` a part of the id or serial number. Pass `next` as `after` until it is null, and sum up the pages. `counts` and `due` ignore `statuses` and `onlyDue`. With a `limit`, the scan ends at that many rows, unless `countAll` is set.',
  args: object({
    timeMs: Time,
    ...SELECTION,
    statuses: Type.Optional(
      Type.Array(Type.Union(LEGAL_STATUSES.map(Type.Literal)), { minItems: 1, maxItems: LEGAL_STATUSES.length }),
    ),
    dueByMs: Type.Optional(Time),
    onlyDue: Type.Optional(Type.Boolean()),
    limit: Type.Optional(Type.Integer({ minimum: 0, maximum: REGISTER_SCAN_MAX })),
    countAll: Type.Optional(Type.Boolean()),
    after: Type.Optional(Instrument),
  }),
  refusals: [],
  hasLongAnswers: true,
  async handler(
    ctx,
    { timeMs, statuses, dueByMs = timeMs, onlyDue, limit = REGISTER_SCAN_MAX, countAll, after, ...wanted },
  ) {
    const rows: RegisterRow[] = []
    const counts = Object.fromEntries(LEGAL_STATUSES.map((it) => [it, 0])) as StatusCounts
    let [due, length, scanned, entries] = [0, 0, 0, 0]
    let last = after
    const pageUpTo = (next: string | null) => ({ instruments: rows, counts, due, next })
    while (scanned < REGISTER_SCAN_MAX && entries < REGISTER_SCAN_ENTRIES_MAX) {
      const records = await instruments.list(ctx, { limit: READ_RECORDS, after: last })
      for (const record of records) {
        last = record.instrument
        scanned += 1
        entries += record.history.length
        if (!isSelected(record, wanted)) continue
        const standing = legalStatusAt(record, timeMs)
        const needsAction = isDue(standing, dueByMs)
        counts[standing.status] += 1
        if (needsAction) due += 1
        if (rows.length === limit || (onlyDue && !needsAction) || statuses?.includes(standing.status) === false)
          continue
        const row = registerRow(record, standing)
        rows.push(row)
        length += encodeCanonical(row).length + 1
        if (length > ROWS_LENGTH_MAX || (rows.length === limit && !countAll)) return pageUpTo(last)
      }
      if (records.length < READ_RECORDS) return pageUpTo(null)
    }
    return pageUpTo(last ?? null)
  },
})
