import {
  type HistoryEntry,
  type InstrumentKey,
  type InstrumentRecord,
  KEY_USAGES,
  type KeyUsage,
  standingOf,
  statusAt,
} from '../../../metrology/rules/pki/key-status.ts'
import { Name, Time } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { organizations } from '../../identity/model.ts'
import {
  Approval,
  Attested,
  Instrument,
  InstrumentType,
  KeyNumber,
  NEW_KEY,
  Seals,
  Serial,
  Usages,
} from '../arguments.ts'
import { type ApprovalRecord, approvals, instruments } from '../records.ts'
import type { Settings } from '../settings.ts'
import { examineKey } from '../tasks.ts'
import { SIGNATURE_COST } from './measuring-key.ts'
import {
  admitKey,
  demandFreeUsages,
  distinct,
  entryOf,
  keyRecord,
  loadInstrument,
  loadKey,
  NEW_KEY_REFUSALS,
  pastTime,
  reserveActive,
  store,
  withKey,
} from './new-key.ts'

const MEASURE: readonly KeyUsage[] = ['measure']

export const propose = defineMethod({
  summary:
    'Registers an instrument with its key. Instruments cannot be overwritten. Without a proof of possession, an authority must attest the key before it becomes active.',
  args: object({
    instrument: Instrument,
    type: InstrumentType,
    ...NEW_KEY,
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
  events: ['pki/proposed', 'pki/activated'],
  refusals: [
    'pki/already-registered',
    ...NEW_KEY_REFUSALS,
    'pki/unknown-organization',
    'pki/unknown-approval',
    'pki/approval-not-valid',
    'pki/approval-required',
  ],
  handler(
    ctx,
    { instrument, type, operator = ctx.caller.organization, approval, serial = null, seals = [], ...given },
  ) {
    const { organization } = ctx.caller
    const existing = instruments.get(ctx.state, instrument)
    if (existing !== undefined) {
      return ctx.refuse('pki/already-registered', `${existing.organization} registered ${instrument}`)
    }
    if (!organizations.has(ctx.other('identity'), operator)) {
      return ctx.refuse('pki/unknown-organization', `${operator} is not in organizations`)
    }
    checkApproval(ctx, approval, type)
    const { parsed, possession } = admitKey(ctx, instrument, given, serial)
    const usages = distinct(given.usages ?? MEASURE, KEY_USAGES)
    const { validUntilMs = null } = given
    const key = keyRecord(1, parsed, { usages, validUntilMs, replaces: null, possession })
    const history = birthOf(ctx, instrument, key)
    const base = { instrument, type, approval: approval ?? null, serial, organization, operator, seals }
    const record: InstrumentRecord = { history, keys: [key], ...base }
    instruments.set(ctx.state, instrument, record)
    return announce(ctx, record, key)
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

function announce(ctx: Announcing, record: InstrumentRecord, { number, key, curve }: InstrumentKey) {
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

/**
 * Checks a type approval (OIML D 19; Directive 2014/32/EU, module B). It only has to be valid when the instrument is
 * registered.
 */
function checkApproval(
  ctx: MethodContext<'pki/unknown-approval' | 'pki/approval-not-valid' | 'pki/approval-required'>,
  approval: string | undefined,
  type: string,
): void {
  if (approval === undefined) {
    if (ctx.settings<Settings>().approvalRequired) ctx.refuse('pki/approval-required', 'expected an approval')
    return
  }
  const record = approvals.need(ctx, approval, 'pki/unknown-approval')
  const problem = record && approvalProblem(record, ctx.caller.organization, type, ctx.timeMs)
  if (problem !== undefined) ctx.refuse('pki/approval-not-valid', `the type approval ${approval} ${problem}`)
}

function approvalProblem(
  record: ApprovalRecord,
  manufacturer: string,
  type: string,
  timeMs: number,
): string | undefined {
  const { withdrawn, validUntilMs } = record
  if (withdrawn !== null) return `was withdrawn at height ${withdrawn.height}`
  if (validUntilMs !== null && timeMs >= validUntilMs) return `expired at ${validUntilMs}`
  if (record.manufacturer !== manufacturer) return `covers instruments of ${record.manufacturer}`
  return record.type === type ? undefined : `covers the type ${record.type}`
}

export const addKey = defineMethod({
  summary:
    'Proposes another key for a registered instrument, either for another usage or to succeed a key that is no longer valid.',
  args: object({ instrument: Instrument, ...NEW_KEY, usages: Type.Optional(Usages) }),
  roles: ['manufacturer'],
  cost: SIGNATURE_COST,
  events: ['pki/proposed', 'pki/activated'],
  refusals: [
    'pki/unknown-instrument',
    'pki/not-proposer',
    'pki/usage-taken',
    ...NEW_KEY_REFUSALS,
    'pki/too-many-keys',
    'pki/history-full',
  ],
  handler(ctx, { instrument, ...given }) {
    const before = loadInstrument(ctx, instrument)
    if (before.organization !== ctx.caller.organization) {
      return ctx.refuse('pki/not-proposer', `${before.organization} registered ${instrument}`)
    }
    const usages = distinct(given.usages ?? MEASURE, KEY_USAGES)
    demandFreeUsages(ctx, before, usages)
    const { parsed, possession } = admitKey(ctx, instrument, given, before.serial)
    const { validUntilMs = null } = given
    const { record, key } = withKey(ctx, before, parsed, { usages, validUntilMs, replaces: null, possession })
    return announce(ctx, store(ctx, record, ...birthOf(ctx, instrument, key)), key)
  },
})

export const endorse = defineMethod({
  summary:
    "Endorses a proposed key on behalf of the caller's organization. The key becomes active once it has enough endorsements. An endorsement can attest that the key belongs to the instrument, and since when.",
  args: object({
    instrument: Instrument,
    key: Type.Optional(KeyNumber),
    attested: Type.Optional(Attested),
    sinceMs: Type.Optional(Time),
  }),
  roles: ['notified-body', 'nmi'],
  signed: true,
  events: ['pki/endorsed', 'pki/activated'],
  refusals: [
    'pki/unknown-instrument',
    'pki/unknown-key',
    'pki/revoked',
    'pki/retired',
    'pki/expired',
    'pki/already-active',
    'pki/own-proposal',
    'pki/already-endorsed',
    'pki/not-attested',
    'pki/invalid-since-in-future',
    'pki/key-in-use',
    'pki/history-full',
  ],
  handler(ctx, { instrument, key: wanted, attested, sinceMs }) {
    const { organization } = ctx.caller
    const record = loadInstrument(ctx, instrument)
    const open = record.keys.find(({ number }) => standingOf(record, number) === 'proposed')?.number
    const key = loadKey(ctx, record, wanted ?? open)
    const { number } = key
    const given = demandEndorsable(ctx, record, key)
    const possession = key.possession === 'none' ? attested : key.possession
    if (possession === undefined) {
      return ctx.refuse('pki/not-attested', `nothing proves that ${instrument} has key ${number}`)
    }
    const since = pastTime(ctx, sinceMs)
    const endorsements = given.length + 1
    const active = endorsements >= ctx.parameters.endorsements
    // The key is active only from a time at which all endorsers agree that it was in use.
    const activeSince = Math.max(since, ...given.map((it) => it.sinceMs))
    const activated = active ? [entryOf(ctx, 'activated', number, { sinceMs: activeSince })] : []
    if (active) reserveActive(ctx, instrument, key)
    const keys = record.keys.map((it) => (it.number === number ? { ...it, possession } : it))
    const endorsed = entryOf(ctx, 'endorsed', number, { sinceMs: since })
    const after = store(ctx, { ...record, keys }, endorsed, ...activated)
    const attestation = attested === undefined ? {} : { attested, sinceMs: since }
    ctx.emit('pki/endorsed', { instrument, number, organization, by: ctx.caller.member, ...attestation })
    if (active) ctx.emit('pki/activated', { instrument, number })
    const status = statusAt(after, number, ctx.timeMs)
    return { instrument, key: number, status, endorsements, endorsementsNeeded: ctx.parameters.endorsements }
  },
})

type Endorsing = MethodContext<
  'pki/revoked' | 'pki/retired' | 'pki/already-active' | 'pki/expired' | 'pki/own-proposal' | 'pki/already-endorsed'
>

/** Refuses the call unless the key is proposed and the caller may endorse it. Returns its existing endorsements. */
function demandEndorsable(
  ctx: Endorsing,
  record: InstrumentRecord,
  { number, validUntilMs }: InstrumentKey,
): readonly HistoryEntry[] {
  const { organization } = ctx.caller
  const standing = standingOf(record, number)
  const what = `key ${number} of ${record.instrument}`
  if (standing === 'revoked') return ctx.refuse('pki/revoked', `${what} is revoked`)
  if (standing === 'retired') return ctx.refuse('pki/retired', `${what} is retired`)
  if (standing !== 'proposed') return ctx.refuse('pki/already-active', `${what} has the status ${standing}`)
  if (validUntilMs !== null && ctx.timeMs >= validUntilMs)
    return ctx.refuse('pki/expired', `${what} expired at ${validUntilMs}`)
  if (record.organization === organization) return ctx.refuse('pki/own-proposal', `${organization} proposed ${what}`)
  const given = record.history.filter(({ event, key }) => event === 'endorsed' && key === number)
  if (given.some(({ by }) => by === organization)) {
    return ctx.refuse('pki/already-endorsed', `${organization} has already endorsed ${what}`)
  }
  return given
}
