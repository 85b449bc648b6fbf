import { openEntries } from '../../../metrology/rules/pki/cases.ts'
import type { HistoryEntry, InstrumentRecord, PkiEvent } from '../../../metrology/rules/pki/key-status.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { instruments } from '../records.ts'
import type { Rules } from '../versions.ts'
import { ENTRY_LENGTH, HISTORY_MAX, store, storeLife } from './history.ts'
import { listSerial } from './serials.ts'

/**
 * Appends to an instrument's history, so that whatever takes it out of use always finds room.
 *
 * A history's load is its length without the open suspensions, and without the details that the events also hold. Each
 * kind of entry may raise the load up to its own limit. What is left of the state value holds the open suspensions.
 */

/**
 * Maximum load of an instrument's history for inspections and repairs: about 200, or 120 if it has keys. Withdrawals,
 * transfers, changes to keys, suspensions, a rejection, a removal and revocations have room beyond it.
 * @limit characters. Beyond the limit: `pki/history-full`
 */
export const HISTORY_LOAD_MAX = 39_000
/**
 * Maximum number of entries in a history for keys and transfers together, and again for repairers' own reports. Neither
 * an operator nor a repairer can thus use up the authorities' room. A retirement and a revocation still find room.
 * @limit entries. Beyond the limit: `pki/history-full`
 */
export const PARTY_ENTRIES_MAX = 88

/** The load up to which each kind of entry is accepted. */
const ROOMS = {
  repairer: HISTORY_LOAD_MAX,
  authority: HISTORY_LOAD_MAX,
  withdrawal: 40_000,
  /** A transfer, an exchange, a new key or a correction. */
  operation: 41_600,
  revocation: 47_000,
  /** A removal, a broken seal, or a rejection of an instrument in use. None can be repeated without an entry of another kind. */
  ban: 48_000,
  retirement: 48_800,
  /** An open suspension adds no load. */
  suspension: Number.POSITIVE_INFINITY,
} as const

export type Room = keyof typeof ROOMS

/** The rooms of pki 2.4.0, where operations and retirements are limited by the number of all entries. */
const SHARED_ROOMS = { ...ROOMS, withdrawal: HISTORY_LOAD_MAX, revocation: 44_800, ban: 46_000 } as const

const OPERATIONS: readonly PkiEvent[] = [
  'proposed',
  'endorsed',
  'activated',
  'retired',
  'transferred',
  'exchanged',
  'installed',
  'corrected',
]

/** Returns the number of entries that count against `PARTY_ENTRIES_MAX` for a new entry of this kind. */
function partyEntries(rules: Rules, history: readonly HistoryEntry[], room: Room): number {
  if (room === 'operation') return history.filter(({ event }) => OPERATIONS.includes(event)).length
  if (room !== 'repairer') return 0
  if (!rules.separatesRooms) return history.length
  // A report also causes derived entries, and may cause a withdrawal.
  const repairers = new Set(history.filter(({ reported }) => reported).map(({ by }) => by))
  return history.filter(({ by, event }) => repairers.has(by) && !OPERATIONS.includes(event)).length
}

/** Returns the `suspended` entries in force, also those of keys that are no longer in use. */
export const allOpenEntries = ({ history, keys }: InstrumentRecord): readonly HistoryEntry[] =>
  [null, ...keys.map(({ number }) => number)].flatMap((key) => openEntries(history, key))

function withoutDetails(entry: HistoryEntry): HistoryEntry {
  const { case: _case, certificate: _certificate, seals: _seals, previousSeals: _previousSeals, ...rest } = entry
  return { ...rest, reason: '' }
}

const lengthOf = (value: HistoryEntry | readonly HistoryEntry[]): number => encodeCanonical(value).length

/** Stores a record, and drops details from its history as needed. */
function storeWithin(
  ctx: MethodContext<'pki/history-full'>,
  rules: Rules,
  record: InstrumentRecord,
  room: Room,
): InstrumentRecord {
  const history = [...record.history]
  const refuse = (): never => ctx.refuse('pki/history-full', `the history of ${record.instrument} is full`)
  if (partyEntries(rules, history, room) > PARTY_ENTRIES_MAX) refuse()
  const length = lengthOf(history)
  // Earlier versions rely on the average length of an entry.
  let excess = length - Math.min(history.length, HISTORY_MAX) * ENTRY_LENGTH
  if (excess > 0 || length > HISTORY_LOAD_MAX) {
    const open = allOpenEntries(record)
    const others = [...history.entries()].filter(([, entry]) => !open.includes(entry))
    if (
      lengthOf(others.map(([, entry]) => withoutDetails(entry))) > (rules.separatesRooms ? ROOMS : SHARED_ROOMS)[room]
    )
      refuse()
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

/** Appends the entries of a change to an instrument's keys, and stores its record. */
export function storeKeyChange(
  ctx: MethodContext<'pki/history-full'>,
  rules: Rules,
  record: InstrumentRecord,
  room: 'operation' | 'revocation' | 'retirement',
  ...entries: readonly HistoryEntry[]
): InstrumentRecord {
  const isByLoad = room === 'revocation' ? rules.limitsHistoryByLoad : rules.separatesRooms
  if (!isByLoad) return store(ctx, record, ...entries)
  return storeWithin(ctx, rules, { ...record, history: [...record.history, ...entries] }, room)
}

/** Appends entries to an instrument's history, and stores its record. */
export function append(
  ctx: MethodContext<'pki/history-full', 'pki/serial-listed'>,
  rules: Rules,
  record: InstrumentRecord,
  room: Room,
  ...entries: readonly HistoryEntry[]
): InstrumentRecord {
  if (room === 'operation' && !rules.separatesRooms) return storeLife(ctx, record, ...entries)
  const after = storeWithin(ctx, rules, { ...record, history: [...record.history, ...entries] }, room)
  listSerial(ctx, after)
  return after
}
