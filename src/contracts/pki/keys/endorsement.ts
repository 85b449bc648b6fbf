import {
  type HistoryEntry,
  type InstrumentKey,
  type InstrumentRecord,
  standingOf,
  statusAt,
} from '../../../metrology/rules/pki/key-status.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Attested, Instrument, KeyNumber } from '../arguments.ts'
import { announceChange, changeEvents } from '../instruments/announcements.ts'
import { entryOf, pastTime } from '../instruments/history.ts'
import { loadInstrument, loadKey } from '../instruments/instrument.ts'
import { storeKeyChange } from '../instruments/room.ts'
import type { Rules } from '../versions.ts'
import { reserveActive } from './new-key.ts'

export const endorse = (rules: Rules) =>
  defineMethod({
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
    events: ['pki/endorsed', 'pki/activated', ...changeEvents(rules)],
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
      const after = storeKeyChange(ctx, rules, { ...record, keys }, 'operation', endorsed, ...activated)
      const attestation = attested === undefined ? {} : { attested, sinceMs: since }
      ctx.emit('pki/endorsed', { instrument, number, organization, by: ctx.caller.member, ...attestation })
      if (active) ctx.emit('pki/activated', { instrument, number })
      announceChange(ctx, rules, after)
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
