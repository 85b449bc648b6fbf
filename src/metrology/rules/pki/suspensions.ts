import { type HistoryEntry, type InstrumentRecord, isOver, standingOf } from './key-status.ts'

/**
 * Since pki 2.3.0, a key or an instrument can have several suspensions at once: an ordinary one, and a reserved one per
 * organization. A `lifted` entry ends some of them, and `resumed` ends all. A key's status thus still depends only on
 * the last `suspended` or `resumed` entry, which is what verifiers of every release read.
 */

/**
 * Returns the suspensions that an organization ends by resuming: its own, or if it has none, all that it may lift. So
 * closing one's own case never closes another authority's.
 */
export function liftedBy(open: readonly HistoryEntry[], organization: string, isNmi: boolean): readonly HistoryEntry[] {
  const own = open.filter(({ by }) => by === organization)
  return own.length > 0 ? own : open.filter(({ reserved }) => isNmi || reserved !== true)
}

/** Returns the `suspended` entries in force for a key, or for the whole instrument if `key` is `null`. */
export function openSuspensions(history: readonly HistoryEntry[], key: number | null): readonly HistoryEntry[] {
  let open: readonly HistoryEntry[] = []
  for (const entry of history.filter((it) => it.key === key)) {
    if (entry.event === 'suspended') open = [...open, entry]
    else if (entry.event === 'resumed') open = []
    else if (entry.event === 'lifted') {
      // The role does not matter here. An NMI that lifts others' suspensions lifts them all, which writes `resumed`.
      const ended = liftedBy(open, entry.by, false)
      open = open.filter((it) => !ended.includes(it))
    }
  }
  return open
}

/** Returns the suspensions in force for an instrument, and for those of its keys that are not revoked or retired. */
export function suspensionsOf(record: InstrumentRecord): readonly HistoryEntry[] {
  const keys = record.keys.map(({ number }) => number).filter((number) => !isOver(standingOf(record, number)))
  return [null, ...keys].flatMap((key) => openSuspensions(record.history, key))
}
