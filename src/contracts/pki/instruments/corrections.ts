import type { HistoryEntry } from '../../../metrology/rules/pki/key-status.ts'
import { endorsementBy } from '../../../metrology/rules/pki/legal-life.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { Instrument, KeyNumber, Reason, Serial } from '../arguments.ts'
import type { Rules } from '../versions.ts'
import { announceChange, changeEvents, linkApproval } from './announcements.ts'
import { demandNotProposer, VERIFIERS } from './callers.ts'
import { causeOf, entryOf, pastTime } from './history.ts'
import { loadInstrument, loadKey } from './instrument.ts'
import { append } from './room.ts'
import { unlistSerial } from './serials.ts'

/** Corrections by authorities. */

const REFUSALS = ['pki/unknown-instrument', 'pki/already-recorded', 'pki/history-full'] as const

export const correctSerial = (rules: Rules) =>
  defineMethod({
    summary: "Corrects an instrument's serial number for all its records. The history keeps the previous one.",
    args: object({ instrument: Instrument, serial: Serial, reason: Reason }),
    roles: VERIFIERS,
    signed: true,
    events: ['pki/corrected', 'pki/serial-listed', ...when(rules.linksApprovals, 'pki/approval-linked')],
    refusals: [...REFUSALS, 'pki/own-proposal'],
    handler(ctx, { instrument, serial, reason }) {
      const record = loadInstrument(ctx, instrument)
      demandNotProposer(ctx, record)
      const change = { serial, previousSerial: record.serial }
      if (serial === record.serial) return ctx.refuse('pki/already-recorded', `${instrument} has this serial number`)
      unlistSerial(ctx, record)
      ctx.emit('pki/corrected', { ...causeOf(ctx, instrument, reason), ...change })
      append(ctx, rules, { ...record, serial }, 'operation', {
        ...entryOf(ctx, 'corrected', null, { reason }),
        ...change,
      })
      if (rules.linksApprovals) linkApproval(ctx, record)
      return { instrument, ...change }
    },
  })

export const correctEndorsement = (rules: Rules) =>
  defineMethod({
    summary:
      "Corrects when a key came into use, in the calling organization's endorsement. The latest time among all endorsements applies.",
    args: object({ instrument: Instrument, key: Type.Optional(KeyNumber), sinceMs: Time, reason: Reason }),
    roles: VERIFIERS,
    signed: true,
    events: ['pki/corrected', 'pki/serial-listed', ...changeEvents(rules)],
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
      const added =
        isActive && activeMs < previousActiveMs ? [entryOf(ctx, 'activated', key, { sinceMs: activeMs })] : []
      const before = { previousSinceMs, ...(isActive ? { previousActiveMs } : {}) }
      const change = { sinceMs, previousSinceMs, activeSinceMs: isActive ? activeMs : null }
      ctx.emit('pki/corrected', { ...causeOf(ctx, instrument, reason), number: key, ...change })
      const corrected = { ...entryOf(ctx, 'corrected', key, { sinceMs, reason }), ...before }
      announceChange(ctx, rules, append(ctx, rules, { ...record, history }, 'operation', corrected, ...added))
      return { instrument, key, ...change }
    },
  })
