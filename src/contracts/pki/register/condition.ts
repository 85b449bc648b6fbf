import { factsOf } from '../../../metrology/rules/pki/condition.ts'
import { withEffectiveEnds } from '../../../metrology/rules/pki/effective-ends.ts'
import { standingEntries } from '../../../metrology/rules/pki/inspections.ts'
import type { HistoryEntry, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { announceChange, changeEvents } from '../instruments/announcements.ts'
import { causeOf } from '../instruments/history.ts'
import { append, type Room } from '../instruments/room.ts'
import type { Rules } from '../versions.ts'
import { withDerived } from './derived.ts'

/** Records a change of an instrument's condition, with its seals. */

/**
 * Maximum number of derived events per call, which keeps its events within the limit of a receipt.
 * @limit events. Beyond the limit: Only the last are emitted. The announced statuses are always complete.
 */
export const DERIVED_EVENTS_MAX = 48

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
  const stated = [...record.history, entry]
  const recorded = rules.storesEffectiveEnds ? withEffectiveEnds(stated) : stated
  const history = record.keys.length === 0 ? recorded : withDerived(ctx, rules, recorded)
  // Readers of events also take the last one, so the entries that have moved are announced again.
  const derived = history.filter((it, position) => it !== recorded[position])
  if (derived.length > DERIVED_EVENTS_MAX && !rules.insertsDerived)
    ctx.refuse('pki/history-full', `${record.instrument} has too many later events`)
  for (const { event, reason, sinceMs, untilMs = null } of derived.slice(-DERIVED_EVENTS_MAX)) {
    const data = { ...causeOf(ctx, record.instrument, reason), sinceMs, derived: true }
    if (event === 'verified') ctx.emit('pki/verified', { ...data, untilMs })
    else ctx.emit(event === 'seal-broken' ? 'pki/seal-broken' : 'pki/seal-renewed', { ...data, seals: record.seals })
  }
  const after = append(ctx, rules, { ...record, history }, room)
  announceChange(ctx, rules, after)
  return after
}

const appliesSeals = (it: HistoryEntry): boolean =>
  it.event === 'seal-renewed' || (it.event !== 'seal-broken' && 'seals' in it)

/** Gives the instrument an entry's seals, unless an entry with a later date has applied others. */
export function withSeals(
  rules: Rules,
  record: InstrumentRecord,
  entry: HistoryEntry,
): readonly [InstrumentRecord, HistoryEntry] {
  const { seals, sinceMs } = entry
  if (seals === undefined) return [record, entry]
  const others = rules.knowsKinds ? standingEntries(record.history) : factsOf(record.history)
  if (others.some((it) => appliesSeals(it) && it.sinceMs > sinceMs)) return [record, entry]
  return [
    { ...record, seals },
    { ...entry, previousSeals: record.seals },
  ]
}

/** Returns the seals that an instrument has once the entry at `position` is withdrawn. */
export function sealsWithout(rules: Rules, { history, seals }: InstrumentRecord, position: number): readonly string[] {
  const entry = history[position]
  if (entry?.seals?.join('\n') !== seals.join('\n')) return seals
  if (!rules.restoresStandingSeals) return entry.previousSeals ?? seals
  if (!appliesSeals(entry)) return seals
  const others = standingEntries(history).filter((it) => appliesSeals(it) && it.position !== position)
  const latest = others.toSorted((a, b) => a.sinceMs - b.sinceMs).at(-1)
  // Entries before pki 2.4.0 have no seals, and long histories drop them. The next entry names those that it replaced.
  const next = history.slice((latest?.position ?? -1) + 1).find((it) => 'previousSeals' in it)
  return latest?.seals ?? next?.previousSeals ?? seals
}
