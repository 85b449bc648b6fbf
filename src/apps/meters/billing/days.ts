import { DAY_MS } from '../../../base/units.ts'
import type { SeriesCharge, SeriesVerdict } from '../../bills/index.ts'
import type { Bill } from '../readers/lists/bills.ts'
import { type Checker, type Others, otherParty, verdictAround } from './nearby.ts'

/**
 * Finds the charges that a row with dates but no times may refer to. A table may date each charge by the day on which
 * it began, the day on which it ended, or both. The convention is inferred from the meter's other rows, never from the
 * amounts.
 */

/** How far before and after a row's dates to look for other rows that reveal the table's convention, in ms. */
const DAYS_AROUND_MS = 7 * DAY_MS

type Dating = (row: Bill, charge: SeriesCharge) => boolean

/** Whether a charge began within a row's dates. A charge with a missing start or end is assumed to last up to a day. */
const begins: Dating = ({ fromMs, toMs }, { beginMs, endMs }) =>
  (beginMs ?? endMs ?? 0) >= fromMs && (beginMs ?? (endMs ?? 0) - DAY_MS) < toMs
const ends: Dating = ({ fromMs, toMs }, { beginMs, endMs }) =>
  (endMs ?? (beginMs ?? 0) + DAY_MS) >= fromMs && (endMs ?? beginMs ?? 0) < toMs

/** Returns whether a bill covers a single day. With daylight saving time, a day can have 23 to 25 hours. */
const isOneDay = ({ fromMs, toMs }: Bill): boolean => toMs - fromMs < 1.5 * DAY_MS

const spans: Dating = (row, charge) =>
  begins(isOneDay(row) ? row : { ...row, toMs: row.fromMs + DAY_MS }, charge) &&
  ends(isOneDay(row) ? row : { ...row, fromMs: row.toMs - DAY_MS }, charge)

export interface DayFit {
  readonly around: SeriesVerdict
  /** The charges that began or ended on the row's days, and that match its card, outlet and meter. */
  readonly touching: readonly SeriesCharge[]
  /**
   * The charges in `touching` that match the row's date under some dating convention (a rule for which day a charge is
   * billed on). Only conventions that agree with the table count. If none does, this is all of `touching`.
   */
  readonly fitting: readonly SeriesCharge[]
  /**
   * The line number of another row that also bills the charge `fitting[0]`, or `undefined` if there is none. A row
   * counts only if it bills the same register and no other charge fits it.
   */
  readonly rival: number | undefined
}

export async function fitByDays(bill: Bill, others: Others, checker: Checker): Promise<DayFit> {
  // Fetch the records for one more day than `marginMs` on each side, to see both ends of the outermost charges.
  const fitWithin = async (marginMs: number): Promise<DayFit> => {
    const near = others.filter(
      ([, it]) => it.isOfDays && it.toMs > bill.fromMs - marginMs && it.fromMs < bill.toMs + marginMs,
    )
    return fitAmong(bill, near, await verdictAround(bill, marginMs + DAY_MS, checker))
  }
  const narrow = await fitWithin(0)
  // Widen the search only if needed, because verifying two weeks of records is slow. The convention matters only if a
  // charge spans midnight or the row covers several days.
  const isInside = narrow.touching.every((it) => begins(bill, it) && ends(bill, it))
  return others.length === 0 || (isInside && isOneDay(bill)) ? narrow : fitWithin(DAYS_AROUND_MS)
}

function fitAmong(bill: Bill, near: Others, around: SeriesVerdict): DayFit {
  const charges = around.energy?.charges ?? []
  const touchingOf = (row: Bill): SeriesCharge[] =>
    charges.filter((it) => (begins(row, it) || ends(row, it)) && otherParty(row, it, charges) === undefined)
  const rows = [bill, ...near.map(([, it]) => it)].map((row) => ({ row, touching: touchingOf(row) }))
  // A row that has no charges on its dates is not evidence for or against a convention.
  const explains = (dating: Dating): boolean =>
    rows.every(({ row, touching }) => touching.length === 0 || touching.some((it) => dating(row, it)))
  const hasBothDates = rows.some(({ row }) => !isOneDay(row)) && explains(spans)
  const datings = hasBothDates ? [spans] : [begins, ends].filter(explains)
  const [fitting = [], ...ofOthers] = rows.map(({ row, touching }) =>
    touching.filter((it) => datings.length === 0 || datings.some((dating) => dating(row, it))),
  )
  const rival = near.find(
    ([, row], i) => ofOthers[i]?.length === 1 && ofOthers[i][0] === fitting[0] && isSameQuantity(bill, row),
  )
  return { around, touching: touchingOf(bill), fitting, rival: rival?.[0] }
}

/** Returns whether two rows bill the same register. One charge may have separate rows for import and export. */
function isSameQuantity(a: Bill, b: Bill): boolean {
  const [first, second] = [a, b].map(({ register = '1.8.0' }) =>
    register.replace(/^.*:|\*.*$/g, '').replace(/^17[6-9]\./, '1.'),
  )
  return first === second
}
