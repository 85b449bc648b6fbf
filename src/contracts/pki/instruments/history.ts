import { openEntries } from '../../../metrology/rules/pki/cases.ts'
import { CONDITION_EVENTS, conditionsOf } from '../../../metrology/rules/pki/condition.ts'
import { type HistoryEntry, type InstrumentRecord, isSealBroken } from '../../../metrology/rules/pki/key-status.ts'
import { verifiedUntilMs } from '../../../metrology/rules/pki/legal-life.ts'
import { isBarred } from '../../../metrology/rules/pki/legal-status.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { entryOf, HISTORY_MAX, REVOCATIONS_RESERVE_MAX, type Store } from '../keys/new-key.ts'
import { instruments } from '../records.ts'
import { causeOf, ENTRY_LENGTH } from '../v2-2/life-events.ts'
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

/** Maximum number of derived entries per call, which keeps its events within the limit of a receipt. */
const DERIVED_MAX = 48

/** The end of a derived period that stands for none, because readers of earlier releases require an end. */
const LAST_DAY_MS = 253_402_214_400_000

type Storing = Parameters<Store>[0]

/** Returns the `suspended` entries in force, also those of keys that are no longer in use. */
export const allOpenEntries = ({ history, keys }: InstrumentRecord): readonly HistoryEntry[] =>
  [null, ...keys.map(({ number }) => number)].flatMap((key) => openEntries(history, key))

function withoutDetails(entry: HistoryEntry): HistoryEntry {
  const { case: _case, certificate: _certificate, seals: _seals, previousSeals: _previousSeals, ...rest } = entry
  return { ...rest, reason: '' }
}

const lengthOf = (value: HistoryEntry | readonly HistoryEntry[]): number => encodeCanonical(value).length

/** Stores a record, and drops details from its history as needed. */
function storeWithin(ctx: Storing, record: InstrumentRecord, room: Room): InstrumentRecord {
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

export const storeRevocation: Store = (ctx, record, ...entries) =>
  storeWithin(ctx, { ...record, history: [...record.history, ...entries] }, 'revocation')

/**
 * Returns the entries to append so that a key's status and the verification period, as every release computes them,
 * agree with the instrument's condition at all times. There the last recorded entry applies, so a correction at one
 * time hides all later entries, which the loop then restates.
 */
function derivedEntries(ctx: Storing, recorded: readonly HistoryEntry[]): readonly HistoryEntry[] {
  const conditionAt = conditionsOf(recorded)
  const history = [...recorded]
  const times = recorded.filter(({ event }) => CONDITION_EVENTS.includes(event)).map(({ sinceMs }) => sinceMs)
  for (const sinceMs of [...new Set(times)].sort((a, b) => a - b)) {
    const { condition, untilMs } = conditionAt(sinceMs)
    const derive = (event: HistoryEntry['event']): HistoryEntry => ({
      ...entryOf(ctx, event, null, { sinceMs, reason: condition }),
      derived: true,
    })
    if (isBarred(condition) !== isSealBroken(history.filter((it) => it.sinceMs <= sinceMs)))
      history.push(derive(isBarred(condition) ? 'seal-broken' : 'seal-renewed'))
    // A rejected instrument's key may not sign, so its period does not matter.
    if (condition !== 'rejected' && (untilMs ?? LAST_DAY_MS) !== (verifiedUntilMs({ history }, sinceMs) ?? LAST_DAY_MS))
      history.push({ ...derive('verified'), untilMs: untilMs ?? LAST_DAY_MS })
  }
  return history.slice(recorded.length)
}

/** The events that `append` may emit. */
export const APPEND_EVENTS = ['pki/serial-listed', 'pki/seal-broken', 'pki/seal-renewed', 'pki/verified'] as const

/** Appends an entry that changes the condition, along with the derived entries that the instrument's keys need. */
export function appendCondition(
  ctx: MethodContext<'pki/history-full', (typeof APPEND_EVENTS)[number]>,
  record: InstrumentRecord,
  entry: HistoryEntry,
  room: Room,
): InstrumentRecord {
  const recorded = [...record.history, entry]
  const derived = record.keys.length === 0 ? [] : derivedEntries(ctx, recorded)
  if (derived.length > DERIVED_MAX) ctx.refuse('pki/history-full', `${record.instrument} has too many later events`)
  for (const { event, reason, sinceMs, untilMs = null } of derived) {
    const data = { ...causeOf(ctx, record.instrument, reason), sinceMs, derived: true }
    if (event === 'verified') ctx.emit('pki/verified', { ...data, untilMs })
    else ctx.emit(event === 'seal-broken' ? 'pki/seal-broken' : 'pki/seal-renewed', { ...data, seals: record.seals })
  }
  return append(ctx, record, room, entry, ...derived)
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
