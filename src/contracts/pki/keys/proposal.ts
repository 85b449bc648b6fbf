import type { HistoryEntry, InstrumentKey, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { authorityOf, registerId } from '../../../metrology/rules/pki/register.ts'
import { Name } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { organizations } from '../../identity/model.ts'
import { checkApproval } from '../approvals/validity.ts'
import { Approval, Instrument, InstrumentType, newKeyArguments, Seals, Serial, Usages } from '../arguments.ts'
import { announceChange, changeEvents } from '../instruments/announcements.ts'
import { entryOf } from '../instruments/history.ts'
import { loadInstrument } from '../instruments/instrument.ts'
import { storeKeyChange } from '../instruments/room.ts'
import { listSerial } from '../instruments/serials.ts'
import { instruments } from '../records.ts'
import { examineKey } from '../tasks.ts'
import type { Rules } from '../versions.ts'
import { demandExpiryKept, expiryOf } from './expiry.ts'
import { SIGNATURE_COST } from './measuring-key.ts'
import { admitKey, demandFreeUsages, keyRecord, NEW_KEY_REFUSALS, reserveActive, usagesOf, withKey } from './new-key.ts'

export const propose = (rules: Rules) =>
  defineMethod({
    summary:
      'Registers an instrument with its key. Instruments cannot be overwritten. Without a proof of possession, an authority must attest the key before it becomes active.',
    args: object({
      instrument: Instrument,
      type: InstrumentType,
      ...newKeyArguments(rules),
      operator: Type.Optional(Name),
      approval: Type.Optional(Approval),
      serial: Type.Optional(Serial),
      seals: Type.Optional(Seals),
      usages: Type.Optional(Usages),
    }),
    roles: ['manufacturer'],
    cost: SIGNATURE_COST,
    ahead: {
      task: examineKey,
      keys: ({ instrument }) => [`pki/${instruments.key(instrument)}`],
      // Skip the task if the instrument already exists, because the call will be refused. Repeating an import produces
      // many such calls.
      input: ({ organization, state }, { instrument, serial = null }) =>
        instruments.has(state, instrument) ? undefined : { organization, serial },
    },
    events: ['pki/proposed', 'pki/activated', ...when(rules.listsSerials, 'pki/serial-listed'), ...changeEvents(rules)],
    refusals: [
      'pki/already-registered',
      ...NEW_KEY_REFUSALS,
      'pki/unknown-organization',
      'pki/unknown-approval',
      'pki/approval-not-valid',
      'pki/approval-required',
      ...when(rules.keepsRegister, 'pki/not-registrar'),
    ],
    handler(
      ctx,
      { instrument, type, operator = ctx.caller.organization, approval, serial = null, seals = [], ...given },
    ) {
      const { organization } = ctx.caller
      const authority = rules.keepsRegister ? authorityOf(instrument) : undefined
      if (authority !== undefined) {
        const prefix = registerId(authority, '')
        return ctx.refuse('pki/not-registrar', `ids that start with ${prefix} are reserved for its register`)
      }
      const existing = instruments.get(ctx.state, instrument)
      if (existing !== undefined) {
        return ctx.refuse('pki/already-registered', `${existing.organization} registered ${instrument}`)
      }
      if (!organizations.has(ctx.other('identity'), operator)) {
        return ctx.refuse('pki/unknown-organization', `${operator} is not in organizations`)
      }
      checkApproval(ctx, approval, type)
      const { validUntilMs = null } = given
      const { parsed, possession } = admitKey(ctx, instrument, validUntilMs, serial)
      const key = keyRecord(1, parsed, { usages: usagesOf(given.usages), validUntilMs, replaces: null, possession })
      const history = birthOf(ctx, instrument, key)
      const base = { instrument, type, approval: approval ?? null, serial, organization, operator, seals }
      const record: InstrumentRecord = { history, keys: [key], ...base }
      instruments.set(ctx.state, instrument, record)
      const result = announceKey(ctx, record, key)
      if (rules.listsSerials) listSerial(ctx, record)
      announceChange(ctx, rules, record)
      return result
    },
  })

type Announcing = MethodContext<string, 'pki/proposed' | 'pki/activated'>

/**
 * Returns a new key's first history entries. If the network requires no endorsements, the key is active immediately.
 */
function birthOf(ctx: Announcing, instrument: string, key: InstrumentKey): readonly HistoryEntry[] {
  const { number, possession } = key
  const proposed = entryOf(ctx, 'proposed', number)
  if (ctx.parameters.endorsements > 0) return [proposed]
  if (possession === 'none') return ctx.refuse('pki/bad-possession', 'expected possession or record')
  reserveActive(ctx, instrument, key)
  return [proposed, entryOf(ctx, 'activated', number)]
}

function announceKey(ctx: Announcing, record: InstrumentRecord, { number, key, curve }: InstrumentKey) {
  const { instrument, type, organization, operator } = record
  const { endorsements } = ctx.parameters
  ctx.emit('pki/proposed', { instrument, type, organization, operator, key, curve, number })
  if (endorsements <= 0) ctx.emit('pki/activated', { instrument, number })
  return {
    instrument,
    key: number,
    status: endorsements <= 0 ? 'active' : 'proposed',
    endorsementsNeeded: endorsements,
  }
}

export const addKey = (rules: Rules) =>
  defineMethod({
    summary:
      'Proposes another key for a registered instrument, either for another usage or to succeed a key that is no longer valid.',
    args: object({ instrument: Instrument, ...newKeyArguments(rules), usages: Type.Optional(Usages) }),
    roles: ['manufacturer'],
    cost: SIGNATURE_COST,
    events: ['pki/proposed', 'pki/activated', ...changeEvents(rules)],
    refusals: [
      'pki/unknown-instrument',
      'pki/not-proposer',
      'pki/usage-taken',
      ...NEW_KEY_REFUSALS,
      'pki/too-many-keys',
      'pki/history-full',
      ...when(rules.keepsExpiry, 'pki/expiry-extended'),
    ],
    handler(ctx, { instrument, ...given }) {
      const before = loadInstrument(ctx, instrument)
      if (before.organization !== ctx.caller.organization) {
        return ctx.refuse('pki/not-proposer', `${before.organization} registered ${instrument}`)
      }
      const usages = usagesOf(given.usages)
      demandFreeUsages(ctx, before, usages)
      const expiry = expiryOf(ctx, rules, before, usages, given.validUntilMs)
      const { validUntilMs } = expiry
      const { parsed, possession } = admitKey(ctx, instrument, validUntilMs, before.serial)
      const { record, key } = withKey(ctx, before, parsed, { usages, validUntilMs, replaces: null, possession })
      const after = storeKeyChange(ctx, rules, record, 'operation', ...birthOf(ctx, instrument, key))
      demandExpiryKept(ctx, instrument, expiry)
      const result = announceKey(ctx, after, key)
      announceChange(ctx, rules, after)
      return result
    },
  })
