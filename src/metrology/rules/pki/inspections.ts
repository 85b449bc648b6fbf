import { CONDITION_EVENTS, type Fact } from './condition.ts'
import type { HistoryEntry } from './key-status.ts'
import type { InspectionKind } from './register.ts'

/** The kinds of inspection, and the entries of a history that still stand. */

export { INSPECTION_KINDS, type InspectionKind } from './register.ts'

/** Returns whether passing an inspection of this kind renews the verification. One without a kind does. */
export const renews = (kind: InspectionKind | undefined): boolean => kind !== 'spot-check' && kind !== 'complaint'

export const isInspection = ({ event }: HistoryEntry): boolean =>
  event === 'passed' || event === 'rejected' || event === 'checked'

/** Returns the inspections, repairs, periods and seal entries that somebody submitted, and nobody has withdrawn. */
export function standingEntries(history: readonly HistoryEntry[]): readonly Fact[] {
  const withdrawn = new Set(history.map(({ withdraws }) => withdraws))
  return history.flatMap((entry, position) => {
    const isSubmitted = entry.event === 'checked' || (CONDITION_EVENTS.includes(entry.event) && !entry.derived)
    return isSubmitted && !withdrawn.has(position) ? { ...entry, position } : []
  })
}
