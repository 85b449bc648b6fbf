import { CONDITION_EVENTS, conditionsOf, factsOf } from '../../../metrology/rules/pki/condition.ts'
import { type HistoryEntry, type InstrumentRecord, isSealBroken } from '../../../metrology/rules/pki/key-status.ts'
import { verifiedUntilMs } from '../../../metrology/rules/pki/legal-life.ts'
import { isBarred } from '../../../metrology/rules/pki/legal-status.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { announceChange, changeEvents } from '../instruments/announcements.ts'
import { causeOf, entryOf } from '../instruments/history.ts'
import { append, type Room } from '../instruments/room.ts'
import type { Rules } from '../versions.ts'

/** Records a change of an instrument's condition, and restates it for the readers of keys' histories. */

/** Maximum number of derived entries per call, which keeps its events within the limit of a receipt. */
const DERIVED_MAX = 48

/** The end of a derived period that stands for none, because readers of earlier releases require an end. */
const LAST_DAY_MS = 253_402_214_400_000

/**
 * Returns the entries to append so that a key's status and the verification period, as every release computes them,
 * agree with the instrument's condition at all times. There the last recorded entry applies, so a correction at one
 * time hides all later entries, which the loop then restates.
 */
function derivedEntries(ctx: MethodContext<never>, recorded: readonly HistoryEntry[]): readonly HistoryEntry[] {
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

/** The events that `appendCondition` may emit. */
export const conditionEvents = (rules: Rules) =>
  ['pki/serial-listed', 'pki/seal-broken', 'pki/seal-renewed', 'pki/verified', ...changeEvents(rules)] as const

export type ConditionEvent = ReturnType<typeof conditionEvents>[number]

/** Appends and announces an entry that changes the condition, with the derived entries that the keys need. */
export function appendCondition(
  ctx: MethodContext<'pki/history-full', ConditionEvent>,
  rules: Rules,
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
  const after = append(ctx, record, room, entry, ...derived)
  announceChange(ctx, rules, after)
  return after
}

/** Gives the instrument an entry's seals, unless an entry with a later date has applied others. */
export function withSeals(record: InstrumentRecord, entry: HistoryEntry): readonly [InstrumentRecord, HistoryEntry] {
  const { seals, sinceMs } = entry
  const reseals = (it: HistoryEntry): boolean =>
    it.event === 'seal-renewed' || (it.event !== 'seal-broken' && 'seals' in it)
  if (seals === undefined || factsOf(record.history).some((it) => reseals(it) && it.sinceMs > sinceMs))
    return [record, entry]
  return [
    { ...record, seals },
    { ...entry, previousSeals: record.seals },
  ]
}
