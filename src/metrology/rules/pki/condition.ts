import { defined } from '../../../base/defined.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { HistoryEntry, PkiEvent } from './key-status.ts'

/**
 * An instrument's metrological condition over time, from its verifications, rejections, repairs and seals. Inspections
 * and repairs count by their dates, whatever the order in which they were recorded.
 */

/** What is known about an instrument's accuracy, apart from suspensions and its removal. */
export type Condition = 'verified' | 'repaired' | 'rejected' | 'seal-broken' | 'expired' | 'unknown'

/** An instrument's condition at one time. */
export type ConditionAt = {
  readonly condition: Condition
  /** When the condition began, or `null` if it is `unknown`. */
  readonly sinceMs: TimeMs | null
  /** When the verification, or the use after a repair, ends or ended (exclusive). `null` if no end is known. */
  readonly untilMs: TimeMs | null
  /** The deadline for repairing a rejected instrument, or for verifying a repaired one. */
  readonly dueMs: TimeMs | null
}

/** An entry that counts, with its position in the history. */
export type Fact = HistoryEntry & { readonly position: number }

/** The events that determine the condition. Among simultaneous ones, they apply in this order. */
export const CONDITION_EVENTS: readonly PkiEvent[] = [
  'rejected',
  'seal-broken',
  'repaired',
  'seal-renewed',
  'passed',
  'verified',
]

/** Returns the entries that determine the condition, without derived and withdrawn ones. */
export function factsOf(history: readonly HistoryEntry[]): readonly Fact[] {
  const withdrawn = new Set(history.map(({ withdraws }) => withdraws))
  return history.flatMap((entry, position) =>
    CONDITION_EVENTS.includes(entry.event) && !entry.derived && !withdrawn.has(position) ? { ...entry, position } : [],
  )
}

/** Whether the event ends a rejection and a broken seal. */
const mends = ({ event }: Fact): boolean => event === 'passed' || event === 'repaired' || event === 'seal-renewed'
const latestOf = ({ latestMs, sinceMs }: Fact): TimeMs => latestMs ?? sinceMs
const orderOf = ({ order = 0 }: Fact): number => order
const isUndated = ({ sinceMs, timeMs }: Fact): boolean => sinceMs === timeMs

/** Returns whether the data shows that `a` happened after `b`. */
const follows = (a: Fact, b: Fact): boolean =>
  a.sinceMs > latestOf(b) ||
  (isUndated(a) && a.position > b.position) ||
  (latestOf(a) >= b.sinceMs && orderOf(a) > orderOf(b))

interface Step {
  readonly fact: Fact
  readonly atMs: TimeMs
}

/**
 * Puts the facts in the order in which they apply. Where the data leaves that open, a pass follows a repair, and a
 * rejection cancels both.
 */
function stepsOf(facts: readonly Fact[]): readonly Step[] {
  const rejections = facts.filter(({ event }) => event === 'rejected')
  const steps = facts.flatMap((fact): Step | [] => {
    if (!mends(fact)) return fact.event === 'seal-broken' ? [] : { fact, atMs: fact.sinceMs }
    const comesBefore = (other: Fact): boolean =>
      other.event === 'rejected'
        ? follows(fact, other)
        : other.event === 'repaired' && fact.event === 'passed' && !follows(other, fact)
    const atMs = facts.reduce((at, it) => (it.sinceMs > at && comesBefore(it) ? it.sinceMs : at), fact.sinceMs)
    return rejections.some((it) => it.sinceMs <= atMs && !follows(fact, it)) ? [] : { fact, atMs }
  })
  const rankOf = ({ event }: Fact): number => CONDITION_EVENTS.indexOf(event)
  // The sort is stable, so the order of recording decides last. A mend that is still here follows every rejection.
  return steps.sort(
    ({ fact: a, atMs: aMs }, { fact: b, atMs: bMs }) =>
      aMs - bMs || Math.sign(rankOf(a)) - Math.sign(rankOf(b)) || orderOf(a) - orderOf(b) || rankOf(a) - rankOf(b),
  )
}

/** Returns the earlier of two optional times. */
export const earlierOf = (a: TimeMs | null, b: TimeMs | null): TimeMs | null =>
  a === null || b === null ? (a ?? b) : Math.min(a, b)

const UNKNOWN: ConditionAt = { condition: 'unknown', sinceMs: null, untilMs: null, dueMs: null }

/** The condition after a step, with the end of the last verification period, which a rejection does not change. */
export type Phase = ConditionAt & Step & { readonly periodEndMs: TimeMs | null }

/** Returns the condition after each step, apart from broken seals and the passing of time. */
export function phasesOf(facts: readonly Fact[]): readonly Phase[] {
  // A period that was still running when `setVerification` recorded it replaces the later ones recorded before it.
  const overriding = facts.filter(({ event, past }) => event === 'verified' && !past)
  let periodEndMs: TimeMs | null = null
  let rejection: ConditionAt | undefined
  let use = UNKNOWN
  return stepsOf(facts).map(({ fact, atMs }) => {
    const { event, position, dueMs = null } = fact
    if (event === 'passed' || event === 'verified') {
      periodEndMs = (overriding.findLast((it) => it.position > position && it.sinceMs <= atMs) ?? fact).untilMs ?? null
      use = { condition: 'verified', sinceMs: atMs, untilMs: periodEndMs, dueMs: null }
    } else if (event === 'rejected') {
      // A rejection ends the period, so new seals alone leave the instrument expired.
      use = { condition: 'verified', sinceMs: atMs, untilMs: Math.min(use.untilMs ?? atMs, atMs), dueMs: null }
      rejection = { ...use, condition: 'rejected', dueMs }
    } else if (event === 'repaired') {
      // Only the repair that answers a rejection can extend the use. Otherwise repeated repairs would do so for ever.
      const untilMs = rejection === undefined ? earlierOf(dueMs, use.untilMs) : (dueMs ?? periodEndMs)
      use = { condition: 'repaired', sinceMs: atMs, untilMs, dueMs: untilMs }
    }
    if (mends(fact)) rejection = undefined
    return { ...(rejection ?? use), atMs, fact, periodEndMs }
  })
}

/** Returns when each seal was broken. A break lasts until a mend that is recorded after it, and not dated before it. */
export function breaksOf(facts: readonly Fact[]): readonly { readonly fromMs: TimeMs; readonly toMs: TimeMs }[] {
  return facts
    .filter(({ event }) => event === 'seal-broken')
    .map(({ position, sinceMs }) => {
      const ends = facts.filter((it) => mends(it) && it.position > position && latestOf(it) >= sinceMs)
      return { fromMs: sinceMs, toMs: Math.min(...ends.map((it) => it.sinceMs)) }
    })
}

/** Evaluates a history once, and returns a function that gives the condition at any time. */
export function conditionsOf(history: readonly HistoryEntry[]): (timeMs: TimeMs) => ConditionAt {
  const facts = factsOf(history)
  const [phases, breaks] = [phasesOf(facts), breaksOf(facts)]
  return (timeMs) => {
    const { condition, sinceMs, untilMs, dueMs } = phases.findLast(({ atMs }) => atMs <= timeMs) ?? UNKNOWN
    if (condition === 'rejected') return { condition, sinceMs, untilMs, dueMs }
    const broken = breaks.find(({ fromMs, toMs }) => fromMs <= timeMs && timeMs < toMs)
    if (broken !== undefined) return { condition: 'seal-broken', sinceMs: broken.fromMs, untilMs, dueMs: null }
    if (untilMs !== null && timeMs >= untilMs) return { condition: 'expired', sinceMs: untilMs, untilMs, dueMs }
    return { condition, sinceMs, untilMs, dueMs }
  }
}

/** Returns an entry with the period and the deadline that its author stated, instead of those that apply. */
export function asStated<Entry extends HistoryEntry>(entry: Entry): Entry {
  const { untilMs, dueMs, ...rest } = entry
  const { statedUntilMs = untilMs, statedDueMs = dueMs } = entry
  return { ...rest, ...defined({ untilMs: statedUntilMs ?? undefined, dueMs: statedDueMs ?? undefined }) } as Entry
}

/** The fields that make two inspections or repairs the same event. */
const IDENTIFYING = ['event', 'by', 'sinceMs', 'order', 'untilMs', 'errorPpm', 'repairer'] as const

/** Returns whether an entry records the same inspection or repair as `wanted`. */
export const isSameEvent = (entry: HistoryEntry, wanted: Partial<HistoryEntry>): boolean =>
  IDENTIFYING.every((field) => entry[field] === wanted[field])

/**
 * Returns whether setting a verification period at `nowMs` would change nothing. Without `sinceMs`, only the end is
 * compared.
 */
export function hasPeriodSet(
  history: readonly HistoryEntry[],
  sinceMs: TimeMs | undefined,
  untilMs: TimeMs,
  nowMs: TimeMs,
): boolean {
  const periods = factsOf(history).filter(({ event }) => event === 'verified')
  // A running period replaces those that were set in the meantime, so only the last one can be the same.
  const candidates = untilMs > nowMs ? periods.slice(-1) : periods
  return candidates.some((it) => it.untilMs === untilMs && it.sinceMs === (sinceMs ?? it.sinceMs))
}
