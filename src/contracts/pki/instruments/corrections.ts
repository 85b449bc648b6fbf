import type { HistoryEntry, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { endorsementBy, hasPeriod } from '../../../metrology/rules/pki/legal-life.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, KeyNumber, Reason, Serial } from '../arguments.ts'
import { entryOf, loadInstrument, loadKey, pastTime } from '../keys/new-key.ts'
import { causeOf, storeLife } from '../v2-2/life-events.ts'
import { unlistSerial } from './serials.ts'

/** Methods that only authorities may call: setting an instrument's verification period, and making corrections. */

const OF_AUTHORITY = { roles: ['nmi', 'notified-body'], signed: true } as const
const REFUSALS = ['pki/unknown-instrument', 'pki/already-recorded', 'pki/history-full'] as const

/** Loads an instrument, and refuses the call if the caller's own organization registered it. */
export function loadOthers(
  ctx: MethodContext<'pki/unknown-instrument' | 'pki/own-proposal'>,
  id: string,
): InstrumentRecord {
  const record = loadInstrument(ctx, id)
  if (record.organization !== ctx.caller.organization) return record
  return ctx.refuse('pki/own-proposal', `${record.organization} registered ${id}`)
}

export const setVerification = defineMethod({
  summary: "Sets an instrument's verification period. From its start, it overrides all periods set earlier.",
  args: object({ instrument: Instrument, sinceMs: Type.Optional(Time), untilMs: Time, reason: Type.Optional(Reason) }),
  ...OF_AUTHORITY,
  events: ['pki/verified', 'pki/serial-listed'],
  refusals: [...REFUSALS, 'pki/own-proposal', 'pki/invalid-since-in-future', 'pki/bad-period'],
  handler(ctx, { instrument, sinceMs: since, untilMs, reason = '' }) {
    const record = loadOthers(ctx, instrument)
    const sinceMs = pastTime(ctx, since)
    if (untilMs <= sinceMs) return ctx.refuse('pki/bad-period', `the period begins at ${sinceMs}`)
    if (hasPeriod(record, since, untilMs)) {
      return ctx.refuse('pki/already-recorded', `the period of ${instrument} ends at ${untilMs}`)
    }
    ctx.emit('pki/verified', { ...causeOf(ctx, instrument, reason), sinceMs, untilMs })
    storeLife(ctx, record, { ...entryOf(ctx, 'verified', null, { sinceMs, reason }), untilMs })
    return { instrument, sinceMs, untilMs }
  },
})

export const correctSerial = defineMethod({
  summary: "Corrects an instrument's serial number for all its records. The history keeps the previous one.",
  args: object({ instrument: Instrument, serial: Serial, reason: Reason }),
  ...OF_AUTHORITY,
  events: ['pki/corrected', 'pki/serial-listed'],
  refusals: [...REFUSALS, 'pki/own-proposal'],
  handler(ctx, { instrument, serial, reason }) {
    const record = loadOthers(ctx, instrument)
    const change = { serial, previousSerial: record.serial }
    if (serial === record.serial) return ctx.refuse('pki/already-recorded', `${instrument} has this serial number`)
    unlistSerial(ctx, record)
    ctx.emit('pki/corrected', { ...causeOf(ctx, instrument, reason), ...change })
    storeLife(ctx, { ...record, serial }, { ...entryOf(ctx, 'corrected', null, { reason }), ...change })
    return { instrument, ...change }
  },
})

export const correctEndorsement = defineMethod({
  summary:
    "Corrects when a key came into use, in the calling organization's endorsement. The latest time among all endorsements applies.",
  args: object({ instrument: Instrument, key: Type.Optional(KeyNumber), sinceMs: Time, reason: Reason }),
  ...OF_AUTHORITY,
  events: ['pki/corrected', 'pki/serial-listed'],
  refusals: [...REFUSALS, 'pki/unknown-key', 'pki/not-endorser', 'pki/invalid-since-in-future'],
  handler(ctx, { instrument, key: wanted, sinceMs, reason }) {
    const { organization } = ctx.caller
    const record = loadInstrument(ctx, instrument)
    if (wanted !== undefined) loadKey(ctx, record, wanted)
    const own = endorsementBy(record, organization, wanted)
    if (own === undefined || own.key === null) {
      const what = wanted === undefined ? 'any key' : `key ${wanted}`
      return ctx.refuse('pki/not-endorser', `${organization} has not endorsed ${what} of ${instrument}`)
    }
    const { key, sinceMs: previousSinceMs } = own
    if (pastTime(ctx, sinceMs) === previousSinceMs) {
      return ctx.refuse('pki/already-recorded', `the endorsement of key ${key} has this time`)
    }
    const endorsed = record.history.map((it) => (it === own ? { ...it, sinceMs } : it))
    const timesOf = (event: HistoryEntry['event']) =>
      endorsed.filter((it) => it.event === event && it.key === key).map((it) => it.sinceMs)
    const [activeMs, previousActiveMs] = [Math.max(...timesOf('endorsed')), Math.min(...timesOf('activated'))]
    const isActive = Number.isFinite(previousActiveMs)
    // Verifiers in all releases use a key's earliest `activated` entry. So adding an entry is enough to move the
    // activation earlier, but moving it later means updating every entry that has an earlier time.
    const history = endorsed.map((it) =>
      it.event === 'activated' && it.key === key && it.sinceMs < activeMs ? { ...it, sinceMs: activeMs } : it,
    )
    const added = isActive && activeMs < previousActiveMs ? [entryOf(ctx, 'activated', key, { sinceMs: activeMs })] : []
    const before = { previousSinceMs, ...(isActive ? { previousActiveMs } : {}) }
    const change = { sinceMs, previousSinceMs, activeSinceMs: isActive ? activeMs : null }
    ctx.emit('pki/corrected', { ...causeOf(ctx, instrument, reason), number: key, ...change })
    const corrected = { ...entryOf(ctx, 'corrected', key, { sinceMs, reason }), ...before }
    storeLife(ctx, { ...record, history }, corrected, ...added)
    return { instrument, key, ...change }
  },
})
