import { breaksOf, conditionsOf, factsOf, hasPeriodSet } from '../../../metrology/rules/pki/condition.ts'
import type { HistoryEntry } from '../../../metrology/rules/pki/key-status.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, Reason, Seals } from '../arguments.ts'
import * as authority from '../instruments/corrections.ts'
import { APPEND_EVENTS, appendCondition } from '../instruments/history.ts'
import { entryOf, isParty, loadInstrument, pastTime } from '../keys/new-key.ts'
import * as before from '../retired/seals.ts'
import { causeOf } from '../v2-2/life-events.ts'
import { AUTHORITIES, demandIndependent, withSeals } from './inspections.ts'

/** Seals and verification periods, which share an instrument's condition with its inspections and repairs. */

const REFUSALS = ['pki/unknown-instrument', 'pki/invalid-since-in-future', 'pki/history-full'] as const

export const breakSeal = defineMethod({
  summary: before.breakSeal.summary,
  args: before.breakSeal.args,
  roles: 'any',
  signed: true,
  events: APPEND_EVENTS,
  refusals: [...REFUSALS, 'pki/not-concerned', 'pki/seal-already-broken'],
  handler(ctx, { instrument, reason, ...given }) {
    const record = loadInstrument(ctx, instrument)
    const { organization, roles } = ctx.caller
    if (!isParty(record, organization) && !roles.some((role) => AUTHORITIES.includes(role)))
      return ctx.refuse('pki/not-concerned', `${record.operator || 'no member'} operates ${instrument}`)
    if (breaksOf(factsOf(record.history)).some(({ toMs }) => toMs > ctx.timeMs))
      return ctx.refuse('pki/seal-already-broken', `the seal of ${instrument} is already broken`)
    const sinceMs = pastTime(ctx, given.sinceMs)
    const { seals } = record
    ctx.emit('pki/seal-broken', { ...causeOf(ctx, instrument, reason), sinceMs, seals })
    appendCondition(ctx, record, { ...entryOf(ctx, 'seal-broken', null, { sinceMs, reason }), seals }, 'ban')
    return { instrument, seals, sinceMs }
  },
})

export const renewSeal = defineMethod({
  summary:
    'Records the seals of a new verification, as of the block or an earlier time. They replace all previous seals.',
  args: object({ instrument: Instrument, seals: Seals, reason: Type.Optional(Reason), sinceMs: Type.Optional(Time) }),
  roles: before.renewSeal.roles,
  signed: true,
  events: APPEND_EVENTS,
  refusals: [...REFUSALS, 'pki/own-proposal', 'pki/own-instrument', 'pki/later-event'],
  handler(ctx, { instrument, seals, reason = '', ...given }) {
    const record = authority.loadOthers(ctx, instrument)
    const sinceMs = pastTime(ctx, given.sinceMs)
    const facts = factsOf(record.history)
    if (facts.some(({ event }) => event === 'rejected')) demandIndependent(ctx, record)
    const later = facts.findLast((it) => it.event === 'seal-broken' && it.sinceMs > sinceMs)
    if (later !== undefined)
      return ctx.refuse('pki/later-event', `the seal of ${instrument} was broken at ${later.sinceMs}`)
    ctx.emit('pki/seal-renewed', { ...causeOf(ctx, instrument, reason), sinceMs, seals, replaced: record.seals })
    const entry = { ...entryOf(ctx, 'seal-renewed', null, { sinceMs, reason }), seals }
    appendCondition(ctx, ...withSeals(record, entry), 'authority')
    return { instrument, seals, replaced: record.seals }
  },
})

export const setVerification = defineMethod({
  summary:
    "Sets an instrument's verification period. From its start, a running period overrides all periods set earlier. One that has ended overrides none that start later.",
  args: authority.setVerification.args,
  roles: authority.setVerification.roles,
  signed: true,
  events: APPEND_EVENTS,
  refusals: [...REFUSALS, 'pki/own-proposal', 'pki/bad-period', 'pki/already-recorded', 'pki/rejected'],
  handler(ctx, { instrument, untilMs, reason = '', ...given }) {
    const record = authority.loadOthers(ctx, instrument)
    const sinceMs = pastTime(ctx, given.sinceMs)
    if (untilMs <= sinceMs) return ctx.refuse('pki/bad-period', `the period begins at ${sinceMs}`)
    const period = { ...entryOf(ctx, 'verified', null, { sinceMs, reason }), untilMs }
    const entry: HistoryEntry = untilMs <= ctx.timeMs ? { ...period, past: true } : period
    if (hasPeriodSet(record.history, given.sinceMs, untilMs, ctx.timeMs))
      return ctx.refuse('pki/already-recorded', `the period of ${instrument} ends at ${untilMs}`)
    // A period would not end the rejection, although the caller would take the instrument to be verified.
    const { condition, sinceMs: rejectedMs } = conditionsOf(record.history)(sinceMs)
    if (condition === 'rejected') return ctx.refuse('pki/rejected', `${instrument} was rejected at ${rejectedMs}`)
    ctx.emit('pki/verified', { ...causeOf(ctx, instrument, reason), sinceMs, untilMs })
    appendCondition(ctx, record, entry, 'authority')
    return { instrument, sinceMs, untilMs }
  },
})
