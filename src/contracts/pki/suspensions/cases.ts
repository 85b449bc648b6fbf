import { defined } from '../../../base/defined.ts'
import {
  casesMeant,
  casesOf,
  hasClosedBeside,
  mayClose,
  openCases,
  type SuspensionCase,
} from '../../../metrology/rules/pki/cases.ts'
import type { HistoryEntry, InstrumentRecord, PkiEvent } from '../../../metrology/rules/pki/key-status.ts'
import { liftedBy, openSuspensions } from '../../../metrology/rules/pki/suspensions.ts'
import { Name, Time } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Reason, SCOPE } from '../arguments.ts'
import { announceChange, changeEvents } from '../instruments/announcements.ts'
import { AUTHORITIES, restrictSurveillance } from '../instruments/callers.ts'
import { causeOf, entryOf, pastTime } from '../instruments/history.ts'
import { isGoneSince, loadInstrument, loadKey, named } from '../instruments/instrument.ts'
import { allOpenEntries, append } from '../instruments/room.ts'
import { CaseName } from '../register/arguments.ts'
import type { Rules } from '../versions.ts'

/** Opening and closing the cases for which an instrument is suspended. */

/**
 * Maximum number of suspensions in force for an instrument and its keys together. One organization may impose half.
 * @limit suspensions. Beyond the limit: `pki/too-many-suspensions`
 */
export const OPEN_SUSPENSIONS_MAX = 16

const REFUSALS = [
  'pki/unknown-instrument',
  'pki/unknown-key',
  'pki/invalid-since-in-future',
  'pki/history-full',
] as const

export const suspend = (rules: Rules) =>
  defineMethod({
    summary:
      "Suspends a key or an instrument for a case, as of the block or an earlier time. The case's name defaults to the reason. Only the caller's organization or an NMI can lift a `reserved` suspension.",
    args: object({
      ...SCOPE,
      reason: Reason,
      case: Type.Optional(CaseName),
      sinceMs: Type.Optional(Time),
      reserved: Type.Optional(Type.Boolean()),
    }),
    roles: AUTHORITIES,
    signed: true,
    events: ['pki/suspended', 'pki/serial-listed', ...changeEvents(rules)],
    refusals: [...REFUSALS, 'pki/wrong-state', 'pki/already-suspended', 'pki/too-many-suspensions'],
    handler(ctx, { instrument, key = null, reason, case: name = reason, reserved = false, ...given }) {
      const { organization } = ctx.caller
      const record = loadInstrument(ctx, instrument)
      if (key !== null) loadKey(ctx, record, key)
      const what = named(instrument, key)
      const sinceMs = pastTime(ctx, given.sinceMs)
      if (isGoneSince(record, key, sinceMs, ctx.timeMs))
        return ctx.refuse('pki/wrong-state', `${what} was no longer in use at ${sinceMs}`)
      const same = openCases(record.history, key).find((it) => it.by === organization && it.name === name)
      if (same !== undefined && same.sinceMs <= sinceMs && (same.reserved || !reserved))
        return ctx.refuse('pki/already-suspended', `${what} is already suspended for this case`)
      const open = allOpenEntries(record)
      const own = open.filter(({ by }) => by === organization)
      if (open.length >= OPEN_SUSPENSIONS_MAX || own.length >= OPEN_SUSPENSIONS_MAX / 2)
        return ctx.refuse(
          'pki/too-many-suspensions',
          `${instrument} has ${open.length}, ${own.length} by ${organization}`,
        )
      const marks = defined({ reserved: reserved || undefined })
      ctx.emit('pki/suspended', { ...causeOf(ctx, instrument, reason), number: key, sinceMs, case: name, ...marks })
      const entry = { ...entryOf(ctx, 'suspended', key, { sinceMs, reason }), ...marks }
      announceChange(
        ctx,
        rules,
        append(ctx, rules, record, 'suspension', name === reason ? entry : { ...entry, case: name }),
      )
      return { instrument, key, sinceMs, case: name }
    },
  })

const listed = (cases: readonly SuspensionCase[]): string =>
  cases.map(({ name, by }) => `"${name}" by ${by}`).join(', ')

type Choosing = MethodContext<'pki/not-suspended' | 'pki/ambiguous-case' | 'pki/suspension-reserved'>

/** Returns the one case that the caller means and may close, or refuses the call. */
function chooseCase(
  ctx: Choosing,
  record: InstrumentRecord,
  key: number | null,
  name?: string,
  by?: string,
): SuspensionCase {
  const { organization, roles } = ctx.caller
  const isNmi = roles.includes('nmi')
  const what = named(record.instrument, key)
  const open = openCases(record.history, key)
  const meant = casesMeant(open, { name, by }, organization, isNmi)
  const [chosen] = meant
  if (chosen === undefined)
    return ctx.refuse(
      'pki/not-suspended',
      `${what} is ${open.length === 0 ? 'not suspended' : `suspended only for ${listed(open)}`}`,
    )
  if (!mayClose(chosen, organization, isNmi))
    return ctx.refuse(
      'pki/suspension-reserved',
      `the suspension of ${what} is reserved to ${meant.map((it) => it.by).join(', ')}`,
    )
  // Repeating a call must not close a further case, be it an unnamed one or another organization's of the same name.
  const isExact = name !== undefined && (by !== undefined || chosen.by === organization)
  if (meant.length > 1 || (!isExact && hasClosedBeside(record.history, chosen, organization, name)))
    return ctx.refuse('pki/ambiguous-case', `${what} is suspended for ${listed(open)}`)
  return chosen
}

/** Returns the event that pki 2.3.0 reads correctly after a vote back, or else one that it ignores. */
function closingEvent(history: readonly HistoryEntry[], closed: SuspensionCase, organization: string): PkiEvent {
  const remaining = openCases(history, closed.key)
    .flatMap(({ entries }) => entries)
    .filter((it) => !closed.entries.includes(it))
  if (remaining.length === 0) return 'resumed'
  const lifted = liftedBy(openSuspensions(history, closed.key), organization, false)
  return closed.entries.every((it) => lifted.includes(it)) && !remaining.some((it) => lifted.includes(it))
    ? 'lifted'
    : 'case-closed'
}

const CLOSING: readonly PkiEvent[] = ['resumed', 'lifted', 'case-closed']

export const resume = (rules: Rules) =>
  defineMethod({
    summary:
      "Closes one case of a key or an instrument, as of the block or an earlier time. Without `case`, that is the caller's only case, or else the only one that it may close. `remaining` lists those that are still open.",
    args: object({
      ...SCOPE,
      reason: Type.Optional(Reason),
      case: Type.Optional(Reason),
      imposedBy: Type.Optional(Name),
      sinceMs: Type.Optional(Time),
    }),
    roles: AUTHORITIES,
    signed: true,
    events: ['pki/case-closed', 'pki/resumed', 'pki/suspension-lifted', 'pki/serial-listed', ...changeEvents(rules)],
    refusals: [
      ...REFUSALS,
      'pki/not-suspended',
      'pki/ambiguous-case',
      'pki/suspension-reserved',
      'pki/later-event',
      'pki/own-instrument',
    ],
    handler(ctx, { instrument, key = null, reason = '', ...given }) {
      const record = loadInstrument(ctx, instrument)
      restrictSurveillance(ctx, record)
      if (key !== null) loadKey(ctx, record, key)
      const closed = chooseCase(ctx, record, key, given.case, given.imposedBy)
      const sinceMs = pastTime(ctx, given.sinceMs)
      const later = record.history.filter((it) => it.key === key && it.sinceMs > sinceMs)
      const suspension = later.findLast(({ event }) => event === 'suspended')
      if (suspension !== undefined)
        return ctx.refuse('pki/later-event', `${named(instrument, key)} was suspended at ${suspension.sinceMs}`)
      const event = closingEvent(record.history, closed, ctx.caller.organization)
      // The instrument is free only once the last of its cases has ended, which need not be the last one recorded.
      const ends = event === 'resumed' ? later.filter((it) => CLOSING.includes(it.event)).map((it) => it.sinceMs) : []
      const entry = entryOf(ctx, event, key, { sinceMs: Math.max(sinceMs, ...ends), reason })
      const cause = { ...causeOf(ctx, instrument, reason), number: key }
      if (event === 'resumed') ctx.emit('pki/resumed', { ...cause, sinceMs: entry.sinceMs })
      if (event === 'lifted') ctx.emit('pki/suspension-lifted', { ...cause, sinceMs, imposedBy: closed.by })
      ctx.emit('pki/case-closed', { ...cause, sinceMs, case: closed.name, imposedBy: closed.by })
      const closes = closed.entries.map((it) => record.history.indexOf(it))
      const after = append(ctx, rules, record, 'authority', { ...entry, closes })
      announceChange(ctx, rules, after)
      const remaining = casesOf(after).map((it) => ({ key: it.key, by: it.by, reserved: it.reserved, case: it.name }))
      return { instrument, key, sinceMs, case: closed.name, ...(remaining.length > 0 ? { remaining } : {}) }
    },
  })
