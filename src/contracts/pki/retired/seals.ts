import { isSealBroken } from '../../../metrology/rules/pki/key-status.ts'
import type { Role } from '../../../protocol/types/index.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, Reason, Seals } from '../arguments.ts'
import { entryOf, isParty, loadInstrument, pastTime, store } from '../keys/new-key.ts'

/** Organizations with one of these roles can report a broken seal on any instrument. */
const AUTHORITIES: readonly Role[] = ['nmi', 'notified-body', 'surveillance']

export const breakSeal = defineMethod({
  summary:
    'Records that a seal was broken in a repair or an inspection. The instrument may not measure until the seal is renewed.',
  args: object({ instrument: Instrument, reason: Reason, sinceMs: Type.Optional(Time) }),
  roles: 'any',
  signed: true,
  events: ['pki/seal-broken'],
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
    return { instrument, seals: record.seals, sinceMs: since }
  },
})

export const renewSeal = defineMethod({
  summary: 'Records the seals of a new verification. They replace all previous seals.',
  args: object({ instrument: Instrument, seals: Seals, reason: Type.Optional(Reason) }),
  roles: ['nmi', 'notified-body'],
  signed: true,
  events: ['pki/seal-renewed'],
  refusals: ['pki/unknown-instrument', 'pki/own-proposal', 'pki/history-full'],
  handler(ctx, { instrument, seals, reason = '' }) {
    const record = loadInstrument(ctx, instrument)
    const { organization, member: by } = ctx.caller
    if (record.organization === organization) {
      return ctx.refuse('pki/own-proposal', `${organization} registered ${instrument}`)
    }
    store(ctx, { ...record, seals }, entryOf(ctx, 'seal-renewed', null, { reason }))
    ctx.emit('pki/seal-renewed', { instrument, organization, reason, seals, replaced: record.seals, by })
    return { instrument, seals, replaced: record.seals }
  },
})
