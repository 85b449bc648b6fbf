import { openEntries } from '../../../metrology/rules/pki/cases.ts'
import type { HistoryEntry, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { instruments } from '../records.ts'
import type { Rules } from '../versions.ts'
import { ENTRY_LENGTH, HISTORY_MAX, REVOCATIONS_RESERVE_MAX, store } from './history.ts'
import { listSerial } from './serials.ts'

/**
 * Appends to an instrument's history, so that whatever takes it out of use always finds room.
 *
 * A history's load is its length without the open suspensions, and without the details that the events also hold. Each
 * kind of entry may raise the load up to its own limit. What is left of the state value holds the open suspensions.
 */

/**
 * Maximum load of an instrument's history for authorities' entries: about 200 inspections. Suspensions, a rejection, a
 * removal and revocations have room beyond it.
 * @limit characters. Beyond the limit: `pki/history-full`
 */
export const HISTORY_LOAD_MAX = 39_000

/** The load up to which each kind of entry is accepted. */
const ROOMS = {
  repairer: HISTORY_LOAD_MAX,
  authority: HISTORY_LOAD_MAX,
  revocation: 44_800,
  /** A removal, a broken seal, or a rejection of an instrument in use. None can be repeated without an `authority` entry. */
  ban: 46_000,
  /** An open suspension adds no load. */
  suspension: Number.POSITIVE_INFINITY,
} as const

export type Room = keyof typeof ROOMS

/** Returns the `suspended` entries in force, also those of keys that are no longer in use. */
export const allOpenEntries = ({ history, keys }: InstrumentRecord): readonly HistoryEntry[] =>
  [null, ...keys.map(({ number }) => number)].flatMap((key) => openEntries(history, key))

function withoutDetails(entry: HistoryEntry): HistoryEntry {
  const { case: _case, certificate: _certificate, seals: _seals, previousSeals: _previousSeals, ...rest } = entry
  return { ...rest, reason: '' }
}

const lengthOf = (value: HistoryEntry | readonly HistoryEntry[]): number => encodeCanonical(value).length

/** Stores a record, and drops details from its history as needed. */
function storeWithin(ctx: MethodContext<'pki/history-full'>, record: InstrumentRecord, room: Room): InstrumentRecord {
  const history = [...record.history]
  const refuse = (): never => ctx.refuse('pki/history-full', `the history of ${record.instrument} is full`)
  // A repairer must not use up the room of the authorities.
  if (room === 'repairer' && history.length > HISTORY_MAX - REVOCATIONS_RESERVE_MAX) refuse()
  const length = lengthOf(history)
  // Earlier versions rely on the average length of an entry.
  let excess = length - Math.min(history.length, HISTORY_MAX) * ENTRY_LENGTH
  if (excess > 0 || length > HISTORY_LOAD_MAX) {
    const open = allOpenEntries(record)
    const others = [...history.entries()].filter(([, entry]) => !open.includes(entry))
    if (lengthOf(others.map(([, entry]) => withoutDetails(entry))) > ROOMS[room]) refuse()
    // In a short history only the new entry is too long. In a long one, the oldest details matter least.
    for (const [position, entry] of history.length > HISTORY_MAX ? others : others.toReversed()) {
      if (excess <= 0) break
      history[position] = withoutDetails(entry)
      excess -= lengthOf(entry) - lengthOf(withoutDetails(entry))
    }
  }
  const after = { ...record, history }
  instruments.set(ctx.state, record.instrument, after)
  return after
}

/** Appends the entries of a revocation, for which every history keeps room. */
export function storeRevocation(
  ctx: MethodContext<'pki/history-full'>,
  rules: Rules,
  record: InstrumentRecord,
  ...entries: readonly HistoryEntry[]
): InstrumentRecord {
  if (!rules.limitsHistoryByLoad) return store(ctx, record, ...entries)
  return storeWithin(ctx, { ...record, history: [...record.history, ...entries] }, 'revocation')
}

/** Appends entries to an instrument's history, and stores its record. */
export function append(
  ctx: MethodContext<'pki/history-full', 'pki/serial-listed'>,
  record: InstrumentRecord,
  room: Room,
  ...entries: readonly HistoryEntry[]
): InstrumentRecord {
  const after = storeWithin(ctx, { ...record, history: [...record.history, ...entries] }, room)
  listSerial(ctx, after)
  return after
}
