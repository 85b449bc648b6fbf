import { defined } from '../../../base/defined.ts'
import { DAY_MS } from '../../../base/units.ts'
import { asStated, conditionsOf, factsOf, isSameEvent } from '../../../metrology/rules/pki/condition.ts'
import { renews, standingEntries } from '../../../metrology/rules/pki/inspections.ts'
import type { HistoryEntry, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import { type LicenceTerm, termAt } from '../../../metrology/rules/pki/licences.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { type ObjectOf, object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { Instrument, Reason, Seals } from '../arguments.ts'
import { AUTHORITIES, demandIndependent, isAuthority } from '../instruments/callers.ts'
import { causeOf, entryOf, pastTime } from '../instruments/history.ts'
import { loadInstrument } from '../instruments/instrument.ts'
import type { Room } from '../instruments/room.ts'
import type { Rules } from '../versions.ts'
import { ErrorPpm, Kind, Order, RegisterText, Repairer } from './arguments.ts'
import { appendCondition, type ConditionEvent, conditionEvents, withSeals } from './condition.ts'
import { licences } from './records.ts'

/** Inspections and repairs. They serve instruments with and without keys. */

/** The longest day, which has a change of the clocks. */
const DAY_MS_MAX = 26 * 3_600_000

/**
 * Maximum age of a repair that its repairer reports itself. An older one needs an authority.
 * @limit days. Beyond the limit: `pki/report-too-late`
 */
export const REPORT_AGE_DAYS_MAX = 14

const VISIT = {
  instrument: Instrument,
  sinceMs: Type.Optional(Time),
  latestMs: Type.Optional(Time),
  order: Type.Optional(Order),
  dueMs: Type.Optional(Time),
  seals: Type.Optional(Seals),
  reason: Type.Optional(Reason),
} as const

const VISIT_REFUSALS = [
  'pki/unknown-instrument',
  'pki/own-instrument',
  'pki/invalid-since-in-future',
  'pki/bad-period',
  'pki/wrong-state',
  'pki/already-recorded',
  'pki/history-full',
] as const

type Visiting = MethodContext<(typeof VISIT_REFUSALS)[number], ConditionEvent>

/** Returns the history entry for an inspection or a repair. */
function visitOf(ctx: Visiting, event: HistoryEntry['event'], args: ObjectOf<typeof VISIT>): HistoryEntry {
  const sinceMs = pastTime(ctx, args.sinceMs)
  const { latestMs = sinceMs, order, dueMs, seals, reason = '' } = args
  if (latestMs < sinceMs || latestMs >= sinceMs + DAY_MS_MAX)
    ctx.refuse('pki/bad-period', 'latestMs must be on the day of sinceMs')
  if (dueMs !== undefined && dueMs <= sinceMs) ctx.refuse('pki/bad-period', `the deadline must be after ${sinceMs}`)
  // The event happened before it was recorded, so one that is recorded later without a date follows it.
  const span = latestMs > sinceMs ? { latestMs: Math.min(latestMs, ctx.timeMs) } : {}
  return {
    ...entryOf(ctx, event, null, { sinceMs, reason }),
    ...span,
    ...defined({ order: order || undefined, dueMs, seals }),
  }
}

function recordVisit(ctx: Visiting, rules: Rules, record: InstrumentRecord, entry: HistoryEntry, room: Room) {
  const { instrument } = record
  if ([entry.sinceMs, ctx.timeMs].every((it) => legalStatusAt(record, it).status === 'removed'))
    ctx.refuse('pki/wrong-state', `${instrument} was no longer in use at ${entry.sinceMs}`)
  const others = rules.knowsKinds ? standingEntries(record.history).map(asStated) : factsOf(record.history)
  const same = others.find((it) => isSameEvent(it, entry))
  if (same !== undefined) ctx.refuse('pki/already-recorded', `this is entry ${same.position} of ${instrument}`)
  return outcomeOf(ctx, appendCondition(ctx, rules, ...withSeals(rules, record, entry), room), record.history.length)
}

/** Returns a call's result: the new entry's position, and the instrument's legal status as of the block. */
export function outcomeOf({ timeMs }: { readonly timeMs: TimeMs }, after: InstrumentRecord, entry: number) {
  const { status, untilMs } = legalStatusAt(after, timeMs)
  return { instrument: after.instrument, entry, status, untilMs }
}

/** Returns the data of the event for a new entry. */
function eventOf(ctx: Visiting, { instrument, history }: InstrumentRecord, entry: HistoryEntry) {
  const { event: _event, key: _key, height: _height, timeMs: _timeMs, ...details } = entry
  return { ...details, ...causeOf(ctx, instrument, entry.reason), entry: history.length }
}

export const inspect = (rules: Rules) =>
  defineMethod({
    summary:
      "Records a verification until `untilMs`, or a rejection with the deadline `dueMs`. If only the day is known, `sinceMs` and `latestMs` are its first and last moment. A day's rejection outranks its pass, unless that has a higher `order`. Passing a spot check or a complaint is recorded, but changes no status.",
    args: object({
      ...VISIT,
      passed: Type.Boolean(),
      untilMs: Type.Optional(Time),
      errorPpm: Type.Optional(ErrorPpm),
      certificate: Type.Optional(RegisterText),
      kind: Type.Optional(Kind),
    }),
    roles: AUTHORITIES,
    signed: true,
    events: ['pki/inspected', ...when(rules.knowsKinds, 'pki/checked'), ...conditionEvents(rules)],
    refusals: VISIT_REFUSALS,
    handler(ctx, { passed, untilMs, errorPpm, certificate, kind, ...args }) {
      const record = loadInstrument(ctx, args.instrument)
      demandIndependent(ctx, record)
      const event = passed ? (renews(kind) ? 'passed' : 'checked') : 'rejected'
      const entry = { ...visitOf(ctx, event, args), ...defined({ untilMs, errorPpm, certificate, kind }) }
      if (event === 'checked' && untilMs !== undefined) return ctx.refuse('pki/bad-period', `a ${kind} sets no period`)
      if (passed ? args.dueMs !== undefined : untilMs !== undefined)
        return ctx.refuse('pki/bad-period', passed ? 'a pass has no deadline' : 'a rejection has no period')
      if (untilMs !== undefined && untilMs <= entry.sinceMs)
        return ctx.refuse('pki/bad-period', `the period begins at ${entry.sinceMs}`)
      ctx.emit(event === 'checked' ? 'pki/checked' : 'pki/inspected', { ...eventOf(ctx, record, entry), passed })
      const isRejected = (history: readonly HistoryEntry[]): boolean =>
        conditionsOf(history)(ctx.timeMs).condition === 'rejected'
      const bans = !passed && !isRejected(record.history) && isRejected([...record.history, entry])
      const isTied =
        event === 'passed' && record.history.some((it) => it.event === event && it.sinceMs === entry.sinceMs)
      const stated = rules.storesEffectiveEnds && isTied ? { statedUntilMs: untilMs ?? null } : {}
      return recordVisit(ctx, rules, record, { ...entry, ...stated }, bans ? 'ban' : 'authority')
    },
  })

type Repairing = MethodContext<
  'pki/unknown-licence' | 'pki/not-licensed' | 'pki/not-repairer' | 'pki/own-instrument',
  never
>

/** Returns the term under which a repair was made, or refuses the call if the caller may not report it. */
function demandLicensed(ctx: Repairing, record: InstrumentRecord, repairer: string, sinceMs: TimeMs): LicenceTerm {
  const { organization } = ctx.caller
  const licence = licences.need(ctx, repairer, 'pki/unknown-licence')
  const term = termAt(licence, record.type, sinceMs)
  if (term === undefined)
    return ctx.refuse('pki/not-licensed', `${repairer} was not licensed for "${record.type}" at ${sinceMs}`)
  if (term.organization === organization) {
    if (termAt(licence, record.type, ctx.timeMs)?.organization !== organization)
      ctx.refuse('pki/not-licensed', `${repairer} is no longer licensed, so only an authority can record its repairs`)
  } else if (isAuthority(ctx.caller)) demandIndependent(ctx, record)
  else ctx.refuse('pki/not-repairer', `${organization} does not hold the licence ${repairer}`)
  return term
}

export const repair = (rules: Rules) =>
  defineMethod({
    summary:
      "Records a repair under a licence that was valid on its date. The instrument may be used until the licence's deadline for its verification, or until `dueMs` if an authority gives one, unless its period had ended before its rejection. A repairer must send its own report within 14 days. It lifts no suspension.",
    args: object({ ...VISIT, repairer: Repairer }),
    roles: 'any',
    signed: true,
    events: ['pki/repaired', ...conditionEvents(rules)],
    refusals: [
      ...VISIT_REFUSALS,
      'pki/unknown-licence',
      'pki/not-licensed',
      'pki/not-repairer',
      ...when(rules.checksReports, 'pki/report-too-late'),
    ],
    handler(ctx, { repairer, ...args }) {
      const record = loadInstrument(ctx, args.instrument)
      const visit = visitOf(ctx, 'repaired', args)
      const { organization, verifyWithinMs } = demandLicensed(ctx, record, repairer, visit.sinceMs)
      const isOwnReport = organization === ctx.caller.organization
      if (isOwnReport && args.dueMs !== undefined)
        return ctx.refuse('pki/bad-period', 'a repairer cannot set its own deadline')
      const isChecked = isOwnReport && rules.checksReports
      if (isChecked && (visit.latestMs ?? visit.sinceMs) < ctx.timeMs - REPORT_AGE_DAYS_MAX * DAY_MS)
        return ctx.refuse('pki/report-too-late', `the repair was more than ${REPORT_AGE_DAYS_MAX} days ago`)
      // A deadline runs from the end of the repair's day.
      const endMs = args.latestMs === undefined ? visit.sinceMs : args.latestMs + 1
      const licensedMs = verifyWithinMs === null ? undefined : Math.min(endMs + verifyWithinMs, Number.MAX_SAFE_INTEGER)
      const dueMs = args.dueMs ?? licensedMs
      const entry = { ...visit, repairer, ...defined({ dueMs, reported: isChecked || undefined }) }
      ctx.emit('pki/repaired', eventOf(ctx, record, entry))
      const stated = rules.storesEffectiveEnds ? { statedDueMs: dueMs ?? null } : {}
      return recordVisit(ctx, rules, record, { ...entry, ...stated }, isOwnReport ? 'repairer' : 'authority')
    },
  })
