import { type InstrumentKey, type InstrumentRecord, standingOf } from '../../../metrology/rules/pki/key-status.ts'
import { checkText } from '../../../metrology/rules/pki/signed-record.ts'
import { rotationStatement } from '../../../metrology/rules/pki/statements.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { Attested, Instrument, KeyNumber, newKeyArguments, Reason, Signature } from '../arguments.ts'
import { announceChange, changeEvents } from '../instruments/announcements.ts'
import { isParty } from '../instruments/callers.ts'
import { entryOf, pastTime } from '../instruments/history.ts'
import { demandActive, loadInstrument, loadKey, NOT_ACTIVE } from '../instruments/instrument.ts'
import { storeKeyChange } from '../instruments/room.ts'
import type { Rules } from '../versions.ts'
import { demandExpiryKept, expiryOf } from './expiry.ts'
import { SIGNATURE_COST } from './measuring-key.ts'
import { admitKey, demandFreeUsages, NEW_KEY_REFUSALS, reserveActive, withKey } from './new-key.ts'

/** Emits the events of a rotation, and returns the method's result. */
function announceRotation(
  ctx: MethodContext<never, 'pki/rotated' | 'pki/approval-linked' | 'pki/status-judged'>,
  rules: Rules,
  record: InstrumentRecord,
  { number, key, curve }: InstrumentKey,
  { number: replaces }: InstrumentKey,
  emergency: boolean,
) {
  const { instrument } = record
  const { organization } = ctx.caller
  ctx.emit('pki/rotated', { instrument, number, replaces, key, curve, organization, emergency })
  announceChange(ctx, rules, record)
  return { instrument, key: number, replaces, status: 'active' as const }
}

export const rotate = (rules: Rules) =>
  defineMethod({
    summary:
      'Replaces an active key with a new one, co-signed by the old key. The new key becomes active and the old one is retired immediately.',
    args: object({
      instrument: Instrument,
      key: Type.Optional(KeyNumber),
      ...newKeyArguments(rules),
      coSignature: Signature,
    }),
    roles: 'any',
    cost: SIGNATURE_COST,
    events: ['pki/rotated', ...changeEvents(rules)],
    refusals: [
      'pki/unknown-instrument',
      'pki/unknown-key',
      'pki/not-operator',
      ...NOT_ACTIVE,
      ...NEW_KEY_REFUSALS,
      'pki/bad-co-signature',
      'pki/too-many-keys',
      'pki/history-full',
      ...when(rules.keepsExpiry, 'pki/expiry-extended'),
    ],
    handler(ctx, { instrument, key: wanted, coSignature, ...given }) {
      const before = loadInstrument(ctx, instrument)
      const old = loadKey(ctx, before, wanted)
      const { organization } = ctx.caller
      if (!isParty(before, organization))
        return ctx.refuse('pki/not-operator', `${before.operator} operates ${instrument}`)
      demandActive(ctx, before, old.number, ctx.timeMs)
      const expiry = expiryOf(ctx, rules, before, old.usages, given.validUntilMs)
      const { parsed, possession } = admitKey(ctx, instrument, expiry.validUntilMs, before.serial)
      if (possession === 'none') return ctx.refuse('pki/bad-possession', 'expected possession or record')
      const verdict = checkText(ctx.crypto, old, rotationStatement(instrument, parsed.key), coSignature)
      if (verdict !== 'good') {
        return ctx.refuse(
          'pki/bad-co-signature',
          `the signature over the rotation text by key ${old.number} is ${verdict}`,
        )
      }
      const terms = { usages: old.usages, validUntilMs: expiry.validUntilMs, replaces: old.number, possession }
      const { record, key } = withKey(ctx, before, parsed, terms)
      reserveActive(ctx, instrument, key)
      const { number } = key
      const after = storeKeyChange(
        ctx,
        rules,
        record,
        'operation',
        entryOf(ctx, 'retired', old.number),
        entryOf(ctx, 'proposed', number),
        entryOf(ctx, 'activated', number),
      )
      demandExpiryKept(ctx, instrument, expiry)
      return announceRotation(ctx, rules, after, key, old, false)
    },
  })

/**
 * Returns whether a key was ever activated. An emergency replacement is active without endorsements of its own, so the
 * key that it replaces must have been active at some point.
 */
const wasActive = ({ history }: InstrumentRecord, number: number): boolean =>
  history.some(({ event, key }) => event === 'activated' && key === number)

export const emergencyRotate = (rules: Rules) =>
  defineMethod({
    summary:
      "Replaces a compromised key on the authority's decision. The old key is revoked and the new one becomes active immediately.",
    args: object({
      instrument: Instrument,
      key: Type.Optional(KeyNumber),
      ...newKeyArguments(rules),
      attested: Type.Optional(Attested),
      reason: Reason,
      invalidSinceMs: Time,
    }),
    roles: ['nmi'],
    signed: true,
    cost: SIGNATURE_COST,
    events: ['pki/revoked', 'pki/rotated', ...changeEvents(rules)],
    refusals: [
      'pki/unknown-instrument',
      'pki/unknown-key',
      'pki/wrong-state',
      'pki/invalid-since-in-future',
      'pki/usage-taken',
      ...NEW_KEY_REFUSALS,
      'pki/too-many-keys',
      'pki/history-full',
      ...when(rules.keepsExpiry, 'pki/expiry-extended'),
    ],
    handler(ctx, { instrument, key: wanted, reason, invalidSinceMs: since, attested, ...given }) {
      const before = loadInstrument(ctx, instrument)
      const old = loadKey(ctx, before, wanted)
      const { organization, member: by } = ctx.caller
      if (!wasActive(before, old.number)) {
        return ctx.refuse('pki/wrong-state', `key ${old.number} of ${instrument} was never active`)
      }
      pastTime(ctx, since)
      demandFreeUsages(ctx, before, old.usages, old.number)
      const expiry = expiryOf(ctx, rules, before, old.usages, given.validUntilMs)
      const { parsed, possession: proven } = admitKey(ctx, instrument, expiry.validUntilMs, before.serial)
      const possession = proven === 'none' ? attested : proven
      if (possession === undefined) return ctx.refuse('pki/bad-possession', 'expected possession, record or attested')
      const terms = { usages: old.usages, validUntilMs: expiry.validUntilMs, replaces: old.number, possession }
      const { record, key } = withKey(ctx, before, parsed, terms)
      reserveActive(ctx, instrument, key)
      const { number } = key
      const revokes = standingOf(before, old.number) !== 'revoked'
      const after = storeKeyChange(
        ctx,
        rules,
        record,
        'revocation',
        ...(revokes ? [entryOf(ctx, 'revoked', old.number, { sinceMs: since, reason })] : []),
        entryOf(ctx, 'proposed', number, { reason }),
        entryOf(ctx, 'activated', number, { reason }),
      )
      demandExpiryKept(ctx, instrument, expiry)
      if (revokes)
        ctx.emit('pki/revoked', { instrument, number: old.number, organization, reason, invalidSinceMs: since, by })
      return announceRotation(ctx, rules, after, key, old, true)
    },
  })
