import { invalidSinceMs, isOver, standingOf } from '../../../metrology/rules/pki/key-status.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { Reason, SCOPE } from '../arguments.ts'
import { announceChange, changeEvents } from '../instruments/announcements.ts'
import { demandRegistrar, isParty } from '../instruments/callers.ts'
import { causeOf, entryOf, pastTime } from '../instruments/history.ts'
import { loadInstrument, loadKey, named } from '../instruments/instrument.ts'
import { storeKeyChange } from '../instruments/room.ts'
import { isRemoved, remove } from '../register/removal.ts'
import type { Rules } from '../versions.ts'

/**
 * Maximum number of revocations per key. Each one after the first must declare the key invalid from an earlier time.
 * @limit revocations. Beyond the limit: `pki/already-revoked`
 */
export const REVOCATIONS_MAX = 8

export const revoke = (rules: Rules) =>
  defineMethod({
    summary: 'Revokes a key as of the block time or earlier. A later revocation can only move that time back.',
    args: object({ ...SCOPE, reason: Reason, invalidSinceMs: Time }),
    roles: ['nmi', 'manufacturer'],
    signed: true,
    events: ['pki/revoked', ...changeEvents(rules)],
    refusals: [
      'pki/unknown-instrument',
      'pki/unknown-key',
      'pki/not-proposer',
      'pki/invalid-since-in-future',
      'pki/already-revoked',
      'pki/history-full',
    ],
    handler(ctx, { instrument, key: wanted, reason, invalidSinceMs: since }) {
      const { organization, roles, member: by } = ctx.caller
      const record = loadInstrument(ctx, instrument)
      const { number } = loadKey(ctx, record, wanted)
      if (record.organization !== organization && !roles.includes('nmi')) {
        return ctx.refuse('pki/not-proposer', `${record.organization} registered ${instrument}`)
      }
      pastTime(ctx, since)
      const known = invalidSinceMs(record, number)
      const count = record.history.filter(({ event, key }) => event === 'revoked' && key === number).length
      if (known !== undefined && (since >= known || count >= REVOCATIONS_MAX)) {
        return ctx.refuse('pki/already-revoked', `${named(instrument, number)} is invalid since ${known}`)
      }
      const after = storeKeyChange(
        ctx,
        rules,
        record,
        'revocation',
        entryOf(ctx, 'revoked', number, { sinceMs: since, reason }),
      )
      ctx.emit('pki/revoked', { instrument, number, organization, reason, invalidSinceMs: since, by })
      announceChange(ctx, rules, after)
      return { instrument, key: number, status: 'revoked', invalidSinceMs: since }
    },
  })

export const retire = (rules: Rules) =>
  defineMethod({
    summary:
      'Retires a key, whose earlier signatures stay valid. An instrument without keys is removed, by its registrar or an NMI.',
    args: object({ ...SCOPE, reason: Type.Optional(Reason) }),
    roles: 'any',
    signed: true,
    events: ['pki/retired', ...when(rules.keepsRegister, 'pki/removed', 'pki/serial-listed'), ...changeEvents(rules)],
    refusals: [
      'pki/unknown-instrument',
      'pki/unknown-key',
      'pki/not-operator',
      ...when(rules.keepsRegister, 'pki/not-registrar'),
      'pki/wrong-state',
      'pki/history-full',
    ],
    handler(ctx, { instrument, key: wanted, reason = '' }) {
      const record = loadInstrument(ctx, instrument)
      if (rules.keepsRegister && record.registration !== undefined && wanted === undefined) {
        demandRegistrar(ctx, instrument, record.registration.registrar)
        if (isRemoved(record)) return ctx.refuse('pki/wrong-state', `${instrument} is removed`)
        announceChange(ctx, rules, remove(ctx, rules, record, reason))
        return { instrument, key: 0, status: 'retired' }
      }
      const { number } = loadKey(ctx, record, wanted)
      if (!isParty(record, ctx.caller.organization))
        return ctx.refuse('pki/not-operator', `${record.operator} operates ${instrument}`)
      const standing = standingOf(record, number)
      if (isOver(standing))
        return ctx.refuse('pki/wrong-state', `the status of ${named(instrument, number)} is ${standing}`)
      const after = storeKeyChange(ctx, rules, record, 'retirement', entryOf(ctx, 'retired', number, { reason }))
      ctx.emit('pki/retired', { ...causeOf(ctx, instrument, reason), number })
      announceChange(ctx, rules, after)
      return { instrument, key: number, status: standingOf(after, number) }
    },
  })
