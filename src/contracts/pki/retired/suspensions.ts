import {
  type HistoryEntry,
  type InstrumentRecord,
  isOver,
  standingOf,
} from '../../../metrology/rules/pki/key-status.ts'
import { liftedBy, openSuspensions, suspensionsOf } from '../../../metrology/rules/pki/suspensions.ts'
import { Time } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineMethod, type MutableStateView } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, KeyNumber, Reason } from '../arguments.ts'
import { entryOf, HISTORY_MAX, loadInstrument, loadKey, pastTime } from '../keys/new-key.ts'
import * as before from '../keys/revocation.ts'
import { instruments } from '../records.ts'
import { causeOf, ENTRY_LENGTH, storeLife } from '../v2-2/life-events.ts'

/** Imposing and lifting suspensions, which may be reserved to the organization that imposed them. */

/**
 * Maximum number of reserved suspensions in force for an instrument and its keys together.
 * @limit suspensions. Beyond the limit: `pki/too-many-suspensions`
 */
export const RESERVED_SUSPENSIONS_MAX = 8

export const SCOPE = { instrument: Instrument, key: Type.Optional(KeyNumber) } as const

export const suspend = defineMethod({
  summary: `${before.suspend.summary} Only the caller's organization or an NMI can lift a \`reserved\` suspension.`,
  args: object({ ...SCOPE, reason: Reason, sinceMs: Type.Optional(Time), reserved: Type.Optional(Type.Boolean()) }),
  roles: before.suspend.roles,
  signed: true,
  events: ['pki/suspended', 'pki/serial-listed'],
  refusals: [
    'pki/unknown-instrument',
    'pki/unknown-key',
    'pki/wrong-state',
    'pki/already-suspended',
    'pki/too-many-suspensions',
    'pki/invalid-since-in-future',
    'pki/history-full',
  ],
  handler(ctx, { reserved = false, ...args }) {
    if (!reserved) return before.suspend.handler(ctx, args as never)
    const { instrument, key = null, reason } = args
    const { organization } = ctx.caller
    const record = loadInstrument(ctx, instrument)
    const what = before.named(instrument, key)
    const keys = key === null ? record.keys : [loadKey(ctx, record, key)]
    const standings = keys.map(({ number }) => standingOf(record, number))
    // A key that awaits endorsement can be suspended too. Otherwise endorsing it later would evade a recall.
    if (standings.every(isOver))
      return ctx.refuse('pki/wrong-state', `the status of ${what} is ${standings.join(', ')}`)
    if (openSuspensions(record.history, key).some((it) => it.reserved && it.by === organization))
      return ctx.refuse('pki/already-suspended', `${what} already has a suspension reserved to ${organization}`)
    if (suspensionsOf(record).filter((it) => it.reserved).length >= RESERVED_SUSPENSIONS_MAX)
      return ctx.refuse(
        'pki/too-many-suspensions',
        `${instrument} has ${RESERVED_SUSPENSIONS_MAX} reserved suspensions`,
      )
    const sinceMs = pastTime(ctx, args.sinceMs)
    ctx.emit('pki/suspended', { ...causeOf(ctx, instrument, reason), number: key, sinceMs, reserved })
    storeLife(ctx, record, { ...entryOf(ctx, 'suspended', key, { sinceMs, reason }), reserved })
    return { instrument, key, sinceMs }
  },
})

/**
 * Appends the entry that ends a suspension, even to a full history. This is bounded, because a full history takes no
 * further suspensions. If the record could outgrow a state value, the newest reasons are left out; the events keep them.
 */
function storeLifting(state: MutableStateView, record: InstrumentRecord, entry: HistoryEntry): InstrumentRecord {
  const history = [...record.history, entry]
  let excess = encodeCanonical(history).length - HISTORY_MAX * (ENTRY_LENGTH + 1)
  for (const [index, it] of [...history.entries()].reverse()) {
    if (excess <= 0) break
    history[index] = { ...it, reason: '' }
    excess -= it.reason.length
  }
  const after = { ...record, history }
  instruments.set(state, record.instrument, after)
  return after
}

export const resume = defineMethod({
  summary:
    "Lifts the calling organization's suspensions of a key or an instrument, or if it has none, all that it may lift. `remaining` lists any that are still in force.",
  args: before.resume.args,
  roles: before.resume.roles,
  signed: true,
  events: ['pki/resumed', 'pki/suspension-lifted'],
  refusals: ['pki/unknown-instrument', 'pki/unknown-key', 'pki/not-suspended', 'pki/suspension-reserved'],
  handler(ctx, { instrument, key = null, reason = '' }) {
    const record = loadInstrument(ctx, instrument)
    if (key !== null) loadKey(ctx, record, key)
    const what = before.named(instrument, key)
    const open = openSuspensions(record.history, key)
    if (open.length === 0) return ctx.refuse('pki/not-suspended', `${what} is not suspended`)
    const ended = liftedBy(open, ctx.caller.organization, ctx.caller.roles.includes('nmi'))
    const [first] = ended
    if (first === undefined) {
      const holders = open.map(({ by }) => by).join(', ')
      return ctx.refuse('pki/suspension-reserved', `the suspension of ${what} is reserved to ${holders}`)
    }
    const isLast = ended.length === open.length
    const after = storeLifting(ctx.state, record, entryOf(ctx, isLast ? 'resumed' : 'lifted', key, { reason }))
    const cause = { ...causeOf(ctx, instrument, reason), number: key }
    if (isLast) ctx.emit('pki/resumed', cause)
    else ctx.emit('pki/suspension-lifted', { ...cause, imposedBy: first.by })
    const remaining = suspensionsOf(after).map((it) => ({ key: it.key, by: it.by, reserved: it.reserved === true }))
    return { instrument, key, sinceMs: ctx.timeMs, ...(remaining.length > 0 ? { remaining } : {}) }
  },
})
