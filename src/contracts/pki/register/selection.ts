import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { isAt } from '../../../metrology/rules/pki/register.ts'
import { Name } from '../../engine/argument-types.ts'
import type { QueryContext } from '../../engine/contract.ts'
import { ANSWER_LENGTH_MAX } from '../../engine/run-query.ts'
import { type ObjectOf, Type } from '../../engine/type.ts'
import { InstrumentType } from '../arguments.ts'
import { instruments } from '../records.ts'
import { Holder, Place, Pump, RegisterText } from './arguments.ts'

/** Scans the instruments for a query, because an index would miss those that have had no event since the switch to 2.4.0. */

/**
 * Maximum number of instruments that one `register`, `report` or `byApproval` query examines.
 * @limit instruments. Beyond the limit: Request the next page.
 */
export const REGISTER_SCAN_MAX = 10_000
/**
 * Maximum number of history entries that one `register` or `report` query examines.
 * @limit entries. Beyond the limit: Request the next page.
 */
export const REGISTER_SCAN_ENTRIES_MAX = 200_000
/** Number of instruments per read. The replica does its other work between two reads. */
const READ_RECORDS = 100
/** The length of the rows that ends an answer. The rest is room for one more instrument's rows, and for the counts. */
export const ROWS_LENGTH_MAX = ANSWER_LENGTH_MAX - 4_096

export const SELECTION = {
  registrar: Type.Optional(Name),
  place: Type.Optional(Place),
  pump: Type.Optional(Pump),
  type: Type.Optional(InstrumentType),
  approval: Type.Optional(RegisterText),
  search: Type.Optional(RegisterText),
  holder: Type.Optional(Holder),
  operator: Type.Optional(Name),
} as const

type Selection = ObjectOf<typeof SELECTION>

/** Lowers only ASCII letters, because the others depend on the version of Unicode. */
const folded = (text: string): string => text.replace(/[A-Z]+/g, (it) => it.toLowerCase())

function isSelected(record: InstrumentRecord, wanted: Selection): boolean {
  const { registration, instrument, serial } = record
  const { search } = wanted
  return (
    (wanted.registrar === undefined || registration?.registrar === wanted.registrar) &&
    (wanted.place === undefined || isAt(registration?.place, wanted.place)) &&
    (wanted.pump === undefined || registration?.pump === wanted.pump) &&
    (wanted.holder === undefined || registration?.holder === wanted.holder) &&
    (wanted.operator === undefined || record.operator === wanted.operator) &&
    (wanted.type === undefined || record.type === wanted.type) &&
    (wanted.approval === undefined || (record.approval ?? registration?.approval) === wanted.approval) &&
    (search === undefined || [instrument, serial ?? ''].some((it) => folded(it).includes(folded(search))))
  )
}

/**
 * Visits one page of the selected instruments, sorted by id.
 * @param visit returns whether the page is full
 * @returns the `after` of the next page, or `null` if there is none
 */
export async function scan(
  ctx: QueryContext<never>,
  { after, ...wanted }: Selection & { readonly after?: string | undefined },
  visit: (record: InstrumentRecord) => boolean,
): Promise<string | null> {
  let [scanned, entries] = [0, 0]
  let last = after
  while (scanned < REGISTER_SCAN_MAX && entries < REGISTER_SCAN_ENTRIES_MAX) {
    const records = await instruments.list(ctx, { limit: READ_RECORDS, after: last })
    for (const record of records) {
      last = record.instrument
      scanned += 1
      entries += record.history.length
      if (isSelected(record, wanted) && visit(record)) return last
    }
    if (records.length < READ_RECORDS) return null
  }
  return last ?? null
}
