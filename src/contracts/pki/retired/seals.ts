import { isSealBroken } from '../../../metrology/rules/pki/key-status.ts'
import { hasPeriod } from '../../../metrology/rules/pki/legal-life.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { Instrument, Reason, Seals } from '../arguments.ts'
import { linkApproval } from '../instruments/announcements.ts'
import { AUTHORITIES, demandNotProposer, isParty, restrictSurveillance, VERIFIERS } from '../instruments/callers.ts'
import { causeOf, entryOf, pastTime, store, storeLife } from '../instruments/history.ts'
import { loadInstrument } from '../instruments/instrument.ts'
import type { Rules } from '../versions.ts'

/** Seals and verification periods before `tracksCondition`. */

export const breakSeal = (rules: Rules) =>
  defineMethod({
    summary:
      'Records that a seal was broken in a repair or an inspection. The instrument may not measure until the seal is renewed.',
    args: object({ instrument: Instrument, reason: Reason, sinceMs: Type.Optional(Time) }),
    roles: 'any',
    signed: true,
    events: ['pki/seal-broken', ...when(rules.linksApprovals, 'pki/approval-linked')],
    refusals: [
      'pki/unknown-instrument',
      'pki/not-concerned',
      'pki/seal-already-broken',
      'pki/invalid-since-in-future',
      'pki/history-full',
    ],
    handler(ctx, { instrument, reason, sinceMs }) {
      const record = loadInstrument(ctx, instrument)
      const { organization, roles, member: by } = ctx.caller
      if (!isParty(record, organization) && !roles.some((role) => AUTHORITIES.includes(role))) {
        return ctx.refuse('pki/not-concerned', `${record.operator} operates ${instrument}`)
      }
      if (isSealBroken(record.history))
        return ctx.refuse('pki/seal-already-broken', `the seal of ${instrument} is already broken`)
      const since = pastTime(ctx, sinceMs)
      store(ctx, record, entryOf(ctx, 'seal-broken', null, { sinceMs: since, reason }))
      ctx.emit('pki/seal-broken', { instrument, organization, reason, sinceMs: since, seals: record.seals, by })
      if (rules.linksApprovals) linkApproval(ctx, record)
      return { instrument, seals: record.seals, sinceMs: since }
    },
  })

export const renewSeal = (rules: Rules) =>
  defineMethod({
    summary: 'Records the seals of a new verification. They replace all previous seals.',
    args: object({ instrument: Instrument, seals: Seals, reason: Type.Optional(Reason) }),
    roles: [...VERIFIERS, ...when(rules.admitsSurveillance, 'surveillance')],
    signed: true,
    events: ['pki/seal-renewed', ...when(rules.linksApprovals, 'pki/approval-linked')],
    refusals: [
      'pki/unknown-instrument',
      'pki/own-proposal',
      'pki/history-full',
      ...when(rules.admitsSurveillance, 'pki/own-instrument'),
    ],
    handler(ctx, { instrument, seals, reason = '' }) {
      const record = loadInstrument(ctx, instrument)
      restrictSurveillance(ctx, record)
      demandNotProposer(ctx, record)
      store(ctx, { ...record, seals }, entryOf(ctx, 'seal-renewed', null, { reason }))
      ctx.emit('pki/seal-renewed', { ...causeOf(ctx, instrument, reason), seals, replaced: record.seals })
      if (rules.linksApprovals) linkApproval(ctx, record)
      return { instrument, seals, replaced: record.seals }
    },
  })

export const setVerification = (rules: Rules) =>
  defineMethod({
    summary: "Sets an instrument's verification period. From its start, it overrides all periods set earlier.",
    args: object({
      instrument: Instrument,
      sinceMs: Type.Optional(Time),
      untilMs: Time,
      reason: Type.Optional(Reason),
    }),
    roles: [...VERIFIERS, ...when(rules.admitsSurveillance, 'surveillance')],
    signed: true,
    events: ['pki/verified', 'pki/serial-listed', ...when(rules.linksApprovals, 'pki/approval-linked')],
    refusals: [
      'pki/unknown-instrument',
      'pki/already-recorded',
      'pki/history-full',
      'pki/own-proposal',
      'pki/invalid-since-in-future',
      'pki/bad-period',
      ...when(rules.admitsSurveillance, 'pki/own-instrument'),
    ],
    handler(ctx, { instrument, sinceMs: since, untilMs, reason = '' }) {
      const record = loadInstrument(ctx, instrument)
      restrictSurveillance(ctx, record)
      demandNotProposer(ctx, record)
      const sinceMs = pastTime(ctx, since)
      if (untilMs <= sinceMs) return ctx.refuse('pki/bad-period', `the period begins at ${sinceMs}`)
      if (hasPeriod(record, since, untilMs)) {
        return ctx.refuse('pki/already-recorded', `the period of ${instrument} ends at ${untilMs}`)
      }
      ctx.emit('pki/verified', { ...causeOf(ctx, instrument, reason), sinceMs, untilMs })
      storeLife(ctx, record, { ...entryOf(ctx, 'verified', null, { sinceMs, reason }), untilMs })
      if (rules.linksApprovals) linkApproval(ctx, record)
      return { instrument, sinceMs, untilMs }
    },
  })
