import type { HistoryEntry, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { authorityOf, type Registration, registerId } from '../../../metrology/rules/pki/register.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, InstrumentType, Reason, Serial } from '../arguments.ts'
import { announceStatus } from '../instruments/announcements.ts'
import { demandRegistrar } from '../instruments/callers.ts'
import { causeOf, entryOf } from '../instruments/history.ts'
import { append } from '../instruments/room.ts'
import { unlistSerial } from '../instruments/serials.ts'
import { instruments } from '../records.ts'
import type { Rules } from '../versions.ts'
import { Holder, Place, Pump, RegisterText } from './arguments.ts'
import { isRemoved, remove } from './removal.ts'

/** Entering, moving and removing instruments without keys. */

/** Returns the record of an instrument without keys that the caller may change, or a blank one for a new id. */
function loadOrBlank(
  ctx: MethodContext<'pki/not-registrar' | 'pki/already-registered'>,
  instrument: string,
): InstrumentRecord {
  const { organization } = ctx.caller
  const record = instruments.get(ctx.state, instrument)
  if (record === undefined) {
    if (authorityOf(instrument) !== organization)
      ctx.refuse('pki/not-registrar', `a new id must start with ${registerId(organization, '')}`)
    const blank = { type: '', approval: null, serial: null, organization: '', operator: '' }
    return { instrument, ...blank, seals: [], keys: [], history: [] }
  }
  if (record.registration === undefined)
    return ctx.refuse('pki/already-registered', `${record.organization} registered ${instrument} with a key`)
  demandRegistrar(ctx, instrument, record.registration.registrar)
  return record
}

export const enter = (rules: Rules) =>
  defineMethod({
    summary:
      "Enters an instrument without keys under the caller's prefix, as in `office::4711`. Repeating it replaces all values, which records a move, a sale or a removal.",
    args: object({
      instrument: Instrument,
      type: InstrumentType,
      serial: Type.Optional(Serial),
      make: Type.Optional(RegisterText),
      approval: Type.Optional(RegisterText),
      place: Type.Optional(Place),
      pump: Type.Optional(Pump),
      holder: Type.Optional(Holder),
      public: Type.Optional(Type.Boolean()),
      removed: Type.Optional(Type.Boolean()),
      reason: Type.Optional(Reason),
    }),
    roles: ['surveillance', 'nmi'],
    signed: true,
    events: ['pki/entered', 'pki/amended', 'pki/removed', 'pki/serial-listed', 'pki/status-judged'],
    refusals: ['pki/not-registrar', 'pki/already-registered', 'pki/already-recorded', 'pki/history-full'],
    handler(ctx, { instrument, type, serial = null, removed = false, reason = '', ...given }) {
      const known = loadOrBlank(ctx, instrument)
      const { make = null, approval = null, place = null, pump = null, holder = null } = given
      const registrar = known.registration?.registrar ?? ctx.caller.organization
      const registration: Registration = {
        registrar,
        make,
        approval,
        place,
        pump,
        holder,
        public: given.public ?? false,
      }
      let record: InstrumentRecord = { ...known, type, serial, registration }
      const isEntering = known.history.length === 0 || (isRemoved(known) && !removed)
      const isChanged = isEntering || encodeCanonical(record) !== encodeCanonical(known)
      const isRemoving = removed && !isRemoved(known)
      if (!isChanged && !isRemoving) return ctx.refuse('pki/already-recorded', `${instrument} has these values`)
      const event = isEntering ? 'entered' : 'amended'
      if (isChanged) {
        if (serial !== known.serial) unlistSerial(ctx, known)
        ctx.emit(`pki/${event}`, { ...causeOf(ctx, instrument, reason), type, serial, ...registration })
        const entry: HistoryEntry = { ...entryOf(ctx, event, null, { reason }), place, pump, holder }
        record = append(ctx, rules, record, 'authority', entry)
      }
      if (isRemoving) record = remove(ctx, rules, record, reason)
      announceStatus(ctx, record)
      return { instrument, change: isRemoving ? 'removed' : event }
    },
  })
