import { breaksOf, conditionsOf, factsOf, hasPeriodSet } from '../../../metrology/rules/pki/condition.ts'
import type { HistoryEntry } from '../../../metrology/rules/pki/key-status.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, Reason, Seals } from '../arguments.ts'
import {
  AUTHORITIES,
  demandIndependent,
  demandNotProposer,
  isAuthority,
  isParty,
  restrictSurveillance,
} from '../instruments/callers.ts'
import { causeOf, entryOf, pastTime } from '../instruments/history.ts'
import { loadInstrument } from '../instruments/instrument.ts'
import type { Rules } from '../versions.ts'
import { appendCondition, conditionEvents, withSeals } from './condition.ts'

/** Seals and verification periods, which share an instrument's condition with its inspections and repairs. */

const REFUSALS = ['pki/unknown-instrument', 'pki/invalid-since-in-future', 'pki/history-full'] as const

export const breakSeal = (rules: Rules) =>
  defineMethod({
    summary:
      'Records that a seal was broken in a repair or an inspection. The instrument may not measure until the seal is renewed.',
    args: object({ instrument: Instrument, reason: Reason, sinceMs: Type.Optional(Time) }),
    roles: 'any',
    signed: true,
    events: conditionEvents(rules),
    refusals: [...REFUSALS, 'pki/not-concerned', 'pki/seal-already-broken'],
    handler(ctx, { instrument, reason, ...given }) {
      const record = loadInstrument(ctx, instrument)
      if (!isParty(record, ctx.caller.organization) && !isAuthority(ctx.caller))
        return ctx.refuse('pki/not-concerned', `${record.operator || 'no member'} operates ${instrument}`)
      if (breaksOf(factsOf(record.history)).some(({ toMs }) => toMs > ctx.timeMs))
        return ctx.refuse('pki/seal-already-broken', `the seal of ${instrument} is already broken`)
      const sinceMs = pastTime(ctx, given.sinceMs)
      const { seals } = record
      ctx.emit('pki/seal-broken', { ...causeOf(ctx, instrument, reason), sinceMs, seals })
      appendCondition(ctx, rules, record, { ...entryOf(ctx, 'seal-broken', null, { sinceMs, reason }), seals }, 'ban')
      return { instrument, seals, sinceMs }
    },
  })

export const renewSeal = (rules: Rules) =>
  defineMethod({
    summary:
      'Records the seals of a new verification, as of the block or an earlier time. They replace all previous seals.',
    args: object({ instrument: Instrument, seals: Seals, reason: Type.Optional(Reason), sinceMs: Type.Optional(Time) }),
    roles: AUTHORITIES,
    signed: true,
    events: conditionEvents(rules),
    refusals: [...REFUSALS, 'pki/own-proposal', 'pki/own-instrument', 'pki/later-event'],
    handler(ctx, { instrument, seals, reason = '', ...given }) {
      const record = loadInstrument(ctx, instrument)
      restrictSurveillance(ctx, record)
      demandNotProposer(ctx, record)
      const sinceMs = pastTime(ctx, given.sinceMs)
      const facts = factsOf(record.history)
      if (facts.some(({ event }) => event === 'rejected')) demandIndependent(ctx, record)
      const later = facts.findLast((it) => it.event === 'seal-broken' && it.sinceMs > sinceMs)
      if (later !== undefined)
        return ctx.refuse('pki/later-event', `the seal of ${instrument} was broken at ${later.sinceMs}`)
      ctx.emit('pki/seal-renewed', { ...causeOf(ctx, instrument, reason), sinceMs, seals, replaced: record.seals })
      const entry = { ...entryOf(ctx, 'seal-renewed', null, { sinceMs, reason }), seals }
      appendCondition(ctx, rules, ...withSeals(rules, record, entry), 'authority')
      return { instrument, seals, replaced: record.seals }
    },
  })

export const setVerification = (rules: Rules) =>
  defineMethod({
    summary:
      "Sets an instrument's verification period. From its start, a running period overrides all periods set earlier. One that has ended overrides none that start later.",
    args: object({
      instrument: Instrument,
      sinceMs: Type.Optional(Time),
      untilMs: Time,
      reason: Type.Optional(Reason),
    }),
    roles: AUTHORITIES,
    signed: true,
    events: conditionEvents(rules),
    refusals: [
      ...REFUSALS,
      'pki/own-proposal',
      'pki/bad-period',
      'pki/already-recorded',
      'pki/rejected',
      'pki/own-instrument',
    ],
    handler(ctx, { instrument, untilMs, reason = '', ...given }) {
      const record = loadInstrument(ctx, instrument)
      restrictSurveillance(ctx, record)
      demandNotProposer(ctx, record)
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
      appendCondition(ctx, rules, record, entry, 'authority')
      return { instrument, sinceMs, untilMs }
    },
  })
