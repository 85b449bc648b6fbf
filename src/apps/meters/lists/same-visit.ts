import { encodeCanonical } from '../../../contracts/engine/canonical.ts'
import { ENTRY_LENGTH, HISTORY_MAX } from '../../../contracts/pki/model.ts'
import { asStated, type Fact, isSameEvent } from '../../../metrology/rules/pki/condition.ts'
import { renews, standingEntries } from '../../../metrology/rules/pki/inspections.ts'
import type { HistoryEntry, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { LicenceRecord } from '../../../metrology/rules/pki/licences.ts'
import { conflict, type Plan } from './action.ts'

/** Compares an inspection or a repair, which this folder calls a visit, with other rows and with the ledger. */

type Details = 'sinceMs' | 'latestMs' | 'order' | 'untilMs' | 'dueMs' | 'errorPpm' | 'certificate' | 'seals' | 'kind'
/** The arguments of `pki/inspect`, or without `passed`, of `pki/repair`. */
export type Visit = Partial<Pick<HistoryEntry, Details | 'repairer' | 'reason'>> & { readonly passed?: boolean }

function eventOf({ passed, kind }: Visit): HistoryEntry['event'] {
  if (passed === undefined) return 'repaired'
  return passed ? (renews(kind) ? 'passed' : 'checked') : 'rejected'
}

/** Returns the entry that records a visit, unless it was withdrawn. */
export function entryFor({ history }: InstrumentRecord, visit: Visit, by: string): Fact | undefined {
  const wanted = { ...visit, event: eventOf(visit), by }
  return standingEntries(history).find((it) => it.sinceMs === visit.sinceMs && isSameEvent(asStated(it), wanted))
}

/** Starts of days that are closer than this are the same date in two time zones. */
export const ZONES_APART_MS = 20 * 3_600_000

/** What a visit may have or lack, and still be the same event for the contract. */
const DETAILS = { dueMs: 'deadline', certificate: 'certificate', seals: 'set of seals', kind: 'kind', reason: 'reason' }
export type Detail = keyof typeof DETAILS
const ALL_DETAILS = Object.keys(DETAILS) as readonly Detail[]
/** The details that a long history drops. */
const DROPPABLE: readonly Detail[] = ['certificate', 'seals', 'reason']

const detailOf = (visit: Visit, detail: Detail) =>
  detail === 'seals' ? visit.seals?.toSorted().join() : visit[detail] || undefined

const differencesOf = (a: Visit, b: Visit): Detail[] => ALL_DETAILS.filter((it) => detailOf(a, it) !== detailOf(b, it))

/**
 * Returns what two accounts of one result disagree on, apart from their details. Several measured errors or repairers
 * on one day are separate visits, but they cannot end in different periods.
 */
function disagreement(a: Visit, b: Visit): string | undefined {
  if (a.order !== b.order) return undefined
  const apartMs = Math.abs((a.sinceMs ?? 0) - (b.sinceMs ?? 0))
  if (apartMs > 0) return a.latestMs && b.latestMs && apartMs < ZONES_APART_MS ? 'time zone' : undefined
  if (a.passed && renews(a.kind) !== renews(b.kind)) return 'kind'
  return a.untilMs === b.untilMs ? undefined : 'last valid day'
}

const isSameVisit = (a: Visit, b: Visit): boolean =>
  a.sinceMs === b.sinceMs && a.order === b.order && a.errorPpm === b.errorPpm && a.repairer === b.repairer

/** Returns what two rows disagree on, if they cannot both be right. */
export function clashOf(a: Visit, b: Visit): string | undefined {
  if (a.passed !== b.passed) return undefined
  const [detail] = isSameVisit(a, b) ? differencesOf(a, b) : []
  return disagreement(a, b) ?? (detail && DETAILS[detail])
}

/** Returns whether the contract may have dropped these details of an entry, to keep its history within its room. */
function mayHaveDropped(
  history: readonly HistoryEntry[],
  position: number,
  { certificate, seals, reason }: Visit,
): boolean {
  if (DROPPABLE.some((it) => detailOf(history[position] ?? {}, it) !== undefined)) return false
  // A long history drops no more than it must, so it stays within the details of one entry of its room.
  if (history.length > HISTORY_MAX && encodeCanonical(history).length > (HISTORY_MAX - 2) * ENTRY_LENGTH) return true
  const details = JSON.stringify({ certificate, seals, previousSeals: seals, reason })
  return encodeCanonical(history.slice(0, position + 1)).length + details.length > (position + 1) * ENTRY_LENGTH
}

/** Returns whether a repair's deadline is the one that a licence gives when the row states none. */
function isLicensedDeadline(
  { sinceMs = 0, latestMs }: Visit,
  dueMs: number | undefined,
  licence?: LicenceRecord,
): boolean {
  const endMs = latestMs === undefined ? sinceMs : latestMs + 1
  return licence?.terms.some(({ verifyWithinMs: ms }) => ms !== null && endMs + ms === dueMs) === true
}

/** What a row is compared with, besides its instrument's history. */
export interface Comparison {
  readonly organization: string
  /** The details for which the list has a column. It says nothing about the others, unless an option gives them. */
  readonly columns: readonly Detail[]
  /** Whether a withdrawn entry settles a row. A command for one visit records it again. */
  readonly isList: boolean
  /** For a repair, the repairer's licence. */
  readonly licence?: LicenceRecord | undefined
}

/** Returns the details in which a row differs from an entry of the same visit. */
function detailsAgainst(entry: HistoryEntry, visit: Visit, { columns, licence }: Comparison): Detail[] {
  return differencesOf(entry, visit).filter((it) => {
    // Entries from before pki 2.5.0 have no kind, although their rows do.
    if (it === 'kind') return entry.kind !== undefined
    // `--reason` is a remark on the run, and not a fact about the visit.
    if (it === 'reason') return columns.includes(it)
    return it !== 'dueMs' || visit.dueMs !== undefined || !isLicensedDeadline(visit, entry.dueMs, licence)
  })
}

/** Returns how the history settles a row, or `undefined` if the row is new. */
export function settledBy(
  { instrument, history }: InstrumentRecord,
  visit: Visit,
  comparison: Comparison,
): Plan | undefined {
  const { sinceMs, passed } = visit
  if (sinceMs === undefined) return undefined
  const events = passed ? ['passed', 'checked'] : [eventOf(visit)]
  let contradiction: Plan | undefined
  let withdrawal: Plan | undefined
  for (const [position, stored] of history.entries()) {
    const isNear = Math.abs(stored.sinceMs - sinceMs) < ZONES_APART_MS
    if (!isNear || stored.by !== comparison.organization || !events.includes(stored.event)) continue
    const entry = asStated(stored)
    const what = disagreement(visit, entry)
    if (what === undefined && !isSameVisit(visit, entry)) continue
    const details = what === undefined ? detailsAgainst(entry, visit, comparison) : []
    const isDropped = details.some((it) => DROPPABLE.includes(it)) && mayHaveDropped(history, position, visit)
    const held = details.filter((it) => !isDropped || !DROPPABLE.includes(it))
    const name = `entry ${position} of ${instrument}`
    if (!history.some(({ withdraws }) => withdraws === position)) {
      const stated = held.find((it) => detailOf(visit, it) !== undefined || comparison.columns.includes(it))
      const other = what ?? (stated && DETAILS[stated])
      if (other === undefined) return 'already'
      const remedy = 'if that is wrong, withdraw it first, and if this is another visit, give it an order'
      contradiction ??= conflict(`${name} has this event with another ${other}; ${remedy}`)
    } else if (comparison.isList && what === undefined && held.length === 0 && !visit.latestMs === !entry.latestMs) {
      const remedy = 'if the row corrects them, record it without --list, and otherwise delete it'
      withdrawal = isDropped
        ? conflict(`${name} was withdrawn, and its details have been dropped since; ${remedy}`)
        : { skipped: `${name} was withdrawn` }
    }
  }
  // The row that was withdrawn naturally contradicts the entry that has corrected it.
  return withdrawal ?? contradiction
}
