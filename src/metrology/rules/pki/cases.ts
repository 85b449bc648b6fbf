import { type HistoryEntry, type InstrumentRecord, isOver, standingOf } from './key-status.ts'
import { openSuspensions } from './suspensions.ts'

/**
 * Every suspension belongs to a case, which is identified by the imposing organization and a name. Since pki 2.4.0,
 * cases are closed one at a time. Earlier versions' suspensions are cases too, named by their reasons.
 */

/** The suspensions that one organization has imposed on an instrument or key under one name. */
export interface SuspensionCase {
  readonly name: string
  readonly by: string
  /** The key number, or `null` for the whole instrument. */
  readonly key: number | null
  readonly sinceMs: number
  /** Whether only the imposing organization or an NMI can close it. */
  readonly reserved: boolean
  /** Its `suspended` entries. A later one backdates or reserves the case. */
  readonly entries: readonly HistoryEntry[]
}

/** Selects a case by its name, and if several organizations use that name, by the one that imposed it. */
export interface CaseSelector {
  readonly name?: string | undefined
  readonly by?: string | undefined
}

export const caseNameOf = (entry: Pick<HistoryEntry, 'case' | 'reason'>): string => entry.case ?? entry.reason

/** Returns the `suspended` entries in force for a key, or for the whole instrument if `key` is `null`. */
export function openEntries(history: readonly HistoryEntry[], key: number | null): readonly HistoryEntry[] {
  const counted = openSuspensions(history, key)
  if (counted.length === 0) return counted
  const closed = new Set(history.flatMap(({ closes = [] }) => closes.map((position) => history[position])))
  const open = counted.filter((it) => !closed.has(it))
  // After a vote back, pki 2.3.0 does not know that a case was closed, and keeps the instrument suspended for it.
  return open.length > 0 ? open : counted
}

/** Returns the open cases of a key, or of the whole instrument if `key` is `null`, oldest first. */
export function openCases(history: readonly HistoryEntry[], key: number | null): readonly SuspensionCase[] {
  const open = openEntries(history, key)
  const isSameCase = (a: HistoryEntry, b: HistoryEntry): boolean => a.by === b.by && caseNameOf(a) === caseNameOf(b)
  const firsts = open.filter((entry) => open.find((it) => isSameCase(it, entry)) === entry)
  return firsts.map((first) => {
    const entries = open.filter((it) => isSameCase(it, first))
    const sinceMs = Math.min(...entries.map((it) => it.sinceMs))
    return { name: caseNameOf(first), by: first.by, key, sinceMs, reserved: entries.some((it) => it.reserved), entries }
  })
}

/**
 * Returns the open cases of an instrument, and of those of its keys that are not revoked or retired.
 * @example
 * const { value } = await client.state(instrumentStateKey('meter-7'))
 * for (const { name, by } of casesOf(value as InstrumentRecord)) console.log(name, by)
 */
export function casesOf(record: InstrumentRecord): readonly SuspensionCase[] {
  const keys = record.keys.map(({ number }) => number).filter((number) => !isOver(standingOf(record, number)))
  return [null, ...keys].flatMap((key) => openCases(record.history, key))
}

export const mayClose = ({ by, reserved }: SuspensionCase, organization: string, isNmi: boolean): boolean =>
  isNmi || !reserved || by === organization

/**
 * Returns the open cases that an organization may mean by a selector. Its own take precedence, and then those that it
 * may close. The selection is unambiguous if there is exactly one.
 */
export function casesMeant(
  open: readonly SuspensionCase[],
  { name, by }: CaseSelector,
  organization: string,
  isNmi: boolean,
): readonly SuspensionCase[] {
  const matching = open.filter((it) => it.name === (name ?? it.name) && it.by === (by ?? it.by))
  const own = matching.filter((it) => it.by === organization)
  const closable = matching.filter((it) => mayClose(it, organization, isNmi))
  return [own, closable].find((it) => it.length > 0) ?? matching
}

/**
 * Returns whether an organization has closed another case while this one was open. A `resume` that does not identify
 * its case may then be a repetition, and must not go on to this one.
 * @param name only closed cases with this name count
 */
export function hasClosedBeside(
  history: readonly HistoryEntry[],
  open: SuspensionCase,
  organization: string,
  name?: string,
): boolean {
  const isNamed = (position: number): boolean => caseNameOf(history[position] ?? { reason: '' }) === name
  const isClosing = ({ event, key, by, closes = [] }: HistoryEntry): boolean =>
    (event === 'case-closed' || event === 'lifted') &&
    key === open.key &&
    by === organization &&
    (name === undefined || closes.some(isNamed))
  return history.slice(history.findIndex((it) => open.entries.includes(it))).some(isClosing)
}
