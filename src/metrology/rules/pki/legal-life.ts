import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import { defaultKey, type HistoryEntry, type InstrumentRecord, isOver, standingOf } from './key-status.ts'

/**
 * Queries over the lifecycle events that pki 2.2.0 adds to an instrument's history. A key's status does not follow from
 * those events. An exchange affects it through separate `retired` entries, and a corrected endorsement through the
 * key's `activated` entries.
 */

/**
 * Returns the end of the verification period that applies at a time. Among the periods that had started by then, the
 * last one recorded applies.
 */
export const verifiedUntilMs = ({ history }: Pick<InstrumentRecord, 'history'>, timeMs: TimeMs): TimeMs | undefined =>
  history.findLast(({ event, sinceMs }) => event === 'verified' && sinceMs <= timeMs)?.untilMs

/** Returns whether the verification period had ended at the given time. */
export const isVerificationOver = (record: Pick<InstrumentRecord, 'history'>, timeMs: TimeMs): boolean =>
  timeMs >= (verifiedUntilMs(record, timeMs) ?? Number.POSITIVE_INFINITY)

/**
 * Returns whether the most recently set verification period has the given start and end. Without `sinceMs`, only the
 * end is compared.
 */
export function hasPeriod({ history }: InstrumentRecord, sinceMs: TimeMs | undefined, untilMs: TimeMs): boolean {
  const last = history.findLast(({ event }) => event === 'verified')
  return last?.untilMs === untilMs && last.sinceMs === (sinceMs ?? last.sinceMs)
}

/** Returns the organizations that operated an instrument from `fromMs` up to but excluding `toMs`, in order. */
export function operatorsBetween({ history, operator }: InstrumentRecord, fromMs: TimeMs, toMs: TimeMs): string[] {
  const later = history.filter(({ event, sinceMs }) => event === 'transferred' && sinceMs > fromMs)
  const successors = later.filter(({ sinceMs }) => sinceMs < toMs).flatMap(({ to }) => to ?? [])
  return [later[0]?.from ?? operator, ...successors]
}

/** Returns whether an organization has operated an instrument at any point from block `since` onwards. */
export const operatesSince = ({ history, operator }: InstrumentRecord, organization: string, since: Height): boolean =>
  organization === operator ||
  history.some(({ event, from, height }) => event === 'transferred' && from === organization && height >= since)

/** Returns an organization's endorsement of a key, or its latest endorsement if no key is given. */
export const endorsementBy = ({ history }: InstrumentRecord, by: string, key?: number): HistoryEntry | undefined =>
  history.findLast((it) => it.event === 'endorsed' && it.by === by && it.key === (key ?? it.key))

/** Returns whether the history records that `successor` replaced the instrument at `sinceMs`. */
export const isExchanged = ({ history }: InstrumentRecord, successor: string, sinceMs: TimeMs): boolean =>
  history.some((it) => it.event === 'exchanged' && it.successor === successor && it.sinceMs === sinceMs)

/** Returns the instrument's most recent `installed` or `exchanged` event. */
export const lastMove = ({ history }: InstrumentRecord): HistoryEntry | undefined =>
  history.findLast(({ event }) => event === 'exchanged' || event === 'installed')

/** Returns the reason why `next` cannot have replaced `old` at `sinceMs`, or `undefined` if it can. */
export function exchangeProblem(old: InstrumentRecord, next: InstrumentRecord, sinceMs: TimeMs): string | undefined {
  const [left, came] = [lastMove(old), lastMove(next)]
  if (old.instrument === next.instrument) return `${old.instrument} cannot succeed itself`
  if (left?.event === 'exchanged') return `${left.successor} has already taken the place of ${old.instrument}`
  if (came?.event === 'installed') return `${next.instrument} has already taken the place of ${came.predecessor}`
  const standing = standingOf(next, defaultKey(next))
  if (isOver(standing)) return `the key of ${next.instrument} is ${standing}`
  // An operator must not backdate an exchange to invalidate readings from a previous operator's time.
  const transfer = old.history.findLast(({ event }) => event === 'transferred')
  const later = [left, transfer, came].find((it) => it !== undefined && it.sinceMs > sinceMs)
  return later && `${later === came ? next.instrument : old.instrument} was ${later.event} later, at ${later.sinceMs}`
}
