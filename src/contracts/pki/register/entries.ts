import type { HistoryEntry, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { authorityOf, type Registration, registerId } from '../../../metrology/rules/pki/register.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineMethod, type Json, type Method, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, InstrumentType, Reason, Serial } from '../arguments.ts'
import { append } from '../instruments/history.ts'
import * as operation from '../instruments/operation.ts'
import { unlistSerial } from '../instruments/serials.ts'
import { entryOf, loadInstrument } from '../keys/new-key.ts'
import * as lifecycle from '../keys/revocation.ts'
import { instruments } from '../records.ts'
import { causeOf } from '../v2-2/life-events.ts'
import { Holder, Place, Pump, RegisterText } from './arguments.ts'

/** Entering, moving and removing instruments without keys. */

const isRemoved = ({ history }: InstrumentRecord): boolean =>
  history.findLast(({ event }) => event === 'entered' || event === 'removed')?.event === 'removed'

function demandRegistrar(ctx: MethodContext<'pki/not-registrar'>, instrument: string, registrar: string): void {
  const { organization, roles } = ctx.caller
  if (organization !== registrar && !roles.includes('nmi'))
    ctx.refuse('pki/not-registrar', `${instrument} is in the register of ${registrar}`)
}

type Removing = MethodContext<'pki/history-full', 'pki/removed' | 'pki/serial-listed'>

function remove(ctx: Removing, record: InstrumentRecord, reason: string): void {
  ctx.emit('pki/removed', causeOf(ctx, record.instrument, reason))
  append(ctx, record, 'ban', entryOf(ctx, 'removed', null, { reason }))
}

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

export const enter = defineMethod({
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
  events: ['pki/entered', 'pki/amended', 'pki/removed', 'pki/serial-listed'],
  refusals: ['pki/not-registrar', 'pki/already-registered', 'pki/already-recorded', 'pki/history-full'],
  handler(ctx, { instrument, type, serial = null, removed = false, reason = '', ...given }) {
    const known = loadOrBlank(ctx, instrument)
    const { make = null, approval = null, place = null, pump = null, holder = null } = given
    const registrar = known.registration?.registrar ?? ctx.caller.organization
    const registration: Registration = { registrar, make, approval, place, pump, holder, public: given.public ?? false }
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
      record = append(ctx, record, 'authority', entry)
    }
    if (isRemoving) remove(ctx, record, reason)
    return { instrument, change: isRemoving ? 'removed' : event }
  },
})

export const retire = defineMethod({
  summary:
    'Retires a key, whose earlier signatures stay valid. An instrument without keys is removed, by its registrar or an NMI.',
  args: lifecycle.retire.args,
  roles: 'any',
  signed: true,
  events: ['pki/retired', 'pki/removed', 'pki/serial-listed'],
  refusals: [
    'pki/unknown-instrument',
    'pki/unknown-key',
    'pki/not-operator',
    'pki/not-registrar',
    'pki/wrong-state',
    'pki/history-full',
  ],
  handler(ctx, args) {
    const { instrument, key, reason = '' } = args
    const record = loadInstrument(ctx, instrument)
    if (record.registration === undefined || key !== undefined) return lifecycle.retire.handler(ctx, args as never)
    demandRegistrar(ctx, instrument, record.registration.registrar)
    if (isRemoved(record)) return ctx.refuse('pki/wrong-state', `${instrument} is removed`)
    remove(ctx, record, reason)
    return { instrument, key: 0, status: 'retired' }
  },
})

export const transfer = {
  ...operation.transferWith((ctx, record) => {
    const { instrument, registration } = record
    if (registration === undefined) operation.demandOperator(ctx, record)
    else if (registration.registrar !== ctx.caller.organization)
      ctx.refuse('pki/other-operator', `${instrument} is in the register of ${registration.registrar}`)
  }),
  summary:
    'Transfers an instrument to another operator, as of the block. The caller must be an NMI, its operator, or if it has no keys, its registrar.',
}

/** Wraps `exchange`, so that an operator cannot take an instrument out of an authority's register. */
export const onlyWithKeys = <A, J extends Json, R extends string>(
  method: Method<A, J, R>,
): Method<A, J, R | 'pki/unknown-key'> => ({
  ...method,
  refusals: [...method.refusals, 'pki/unknown-key'],
  handler(ctx, args: { readonly instrument: string; readonly successor: string }) {
    for (const id of [args.instrument, args.successor])
      if (instruments.get(ctx.state, id)?.registration !== undefined) ctx.refuse('pki/unknown-key', `${id} has no keys`)
    return method.handler(ctx, args as never)
  },
})

/** Wraps `propose`, so that ids with an authority's prefix stay free for its register. */
export const outsideRegisters = <A, J extends Json, R extends string>(
  method: Method<A, J, R>,
): Method<A, J, R | 'pki/not-registrar'> => ({
  ...method,
  refusals: [...method.refusals, 'pki/not-registrar'],
  handler(ctx, args: { readonly instrument: string }) {
    const authority = authorityOf(args.instrument)
    if (authority === undefined) return method.handler(ctx, args as never)
    return ctx.refuse(
      'pki/not-registrar',
      `ids that start with ${registerId(authority, '')} are reserved for its register`,
    )
  },
})
