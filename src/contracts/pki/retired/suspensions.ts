import {
  type HistoryEntry,
  type InstrumentRecord,
  isOver,
  isSuspended,
  standingOf,
} from '../../../metrology/rules/pki/key-status.ts'
import { liftedBy, openSuspensions, suspensionsOf } from '../../../metrology/rules/pki/suspensions.ts'
import { Time } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineMethod, type Method, type MutableStateView } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { Reason, SCOPE } from '../arguments.ts'
import { linkApproval } from '../instruments/announcements.ts'
import { AUTHORITIES, restrictSurveillance, VERIFIERS } from '../instruments/callers.ts'
import { causeOf, ENTRY_LENGTH, entryOf, HISTORY_MAX, pastTime, store, storeLife } from '../instruments/history.ts'
import { loadInstrument, loadKey, named } from '../instruments/instrument.ts'
import { instruments } from '../records.ts'
import type { Rules } from '../versions.ts'

/** Suspensions before `tracksCases`. */

/**
 * Maximum number of reserved suspensions in force for an instrument and its keys together.
 * @limit suspensions. Beyond the limit: `pki/too-many-suspensions`
 */
export const RESERVED_SUSPENSIONS_MAX = 8

export const suspend = (rules: Rules) =>
  defineMethod({
    summary:
      "Suspends a key, or an instrument with all its keys, as of the block or an earlier time, until it is resumed. Only the caller's organization or an NMI can lift a `reserved` suspension.",
    args: object({ ...SCOPE, reason: Reason, sinceMs: Type.Optional(Time), reserved: Type.Optional(Type.Boolean()) }),
    roles: AUTHORITIES,
    signed: true,
    events: [
      'pki/suspended',
      ...when(rules.reservesSuspensions, 'pki/serial-listed'),
      ...when(rules.linksApprovals, 'pki/approval-linked'),
    ],
    refusals: [
      'pki/unknown-instrument',
      'pki/unknown-key',
      'pki/wrong-state',
      'pki/already-suspended',
      ...when(rules.reservesSuspensions, 'pki/too-many-suspensions'),
      'pki/invalid-since-in-future',
      'pki/history-full',
    ],
    handler(ctx, { instrument, key = null, reason, reserved = false, ...given }) {
      const { organization } = ctx.caller
      const record = loadInstrument(ctx, instrument)
      const what = named(instrument, key)
      const keys = key === null ? record.keys : [loadKey(ctx, record, key)]
      const standings = keys.map(({ number }) => standingOf(record, number))
      // A reserved suspension also covers a key that awaits endorsement. Otherwise endorsing it would evade a recall.
      if (standings.every((it) => isOver(it) || (it === 'proposed' && !reserved)))
        return ctx.refuse('pki/wrong-state', `the status of ${what} is ${standings.join(', ')}`)
      if (!reserved && isSuspended(record.history, key))
        return ctx.refuse('pki/already-suspended', `${what} is already suspended`)
      if (reserved && openSuspensions(record.history, key).some((it) => it.reserved && it.by === organization))
        return ctx.refuse('pki/already-suspended', `${what} already has a suspension reserved to ${organization}`)
      if (reserved && suspensionsOf(record).filter((it) => it.reserved).length >= RESERVED_SUSPENSIONS_MAX)
        return ctx.refuse(
          'pki/too-many-suspensions',
          `${instrument} has ${RESERVED_SUSPENSIONS_MAX} reserved suspensions`,
        )
      const sinceMs = pastTime(ctx, given.sinceMs)
      const marks = reserved ? { reserved } : {}
      ctx.emit('pki/suspended', { ...causeOf(ctx, instrument, reason), number: key, sinceMs, ...marks })
      const entry = { ...entryOf(ctx, 'suspended', key, { sinceMs, reason }), ...marks }
      if (reserved) storeLife(ctx, record, entry)
      else store(ctx, record, entry)
      if (rules.linksApprovals) linkApproval(ctx, record)
      return { instrument, key, sinceMs }
    },
  })

/** `resume` before `reservesSuspensions`. */
const resumeAll = defineMethod({
  summary: 'Lifts the suspension of a key or an instrument.',
  args: object({ ...SCOPE, reason: Type.Optional(Reason) }),
  roles: VERIFIERS,
  signed: true,
  events: ['pki/resumed'],
  refusals: ['pki/unknown-instrument', 'pki/unknown-key', 'pki/not-suspended', 'pki/history-full'],
  handler(ctx, { instrument, key = null, reason = '' }) {
    const record = loadInstrument(ctx, instrument)
    if (key !== null) loadKey(ctx, record, key)
    if (!isSuspended(record.history, key))
      return ctx.refuse('pki/not-suspended', `${named(instrument, key)} is not suspended`)
    store(ctx, record, entryOf(ctx, 'resumed', key, { reason }))
    ctx.emit('pki/resumed', { ...causeOf(ctx, instrument, reason), number: key })
    return { instrument, key, sinceMs: ctx.timeMs }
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

/** `resume` with `reservesSuspensions`. */
const resumeOwn = defineMethod({
  summary:
    "Lifts the calling organization's suspensions of a key or an instrument, or if it has none, all that it may lift. `remaining` lists any that are still in force.",
  args: resumeAll.args,
  roles: AUTHORITIES,
  signed: true,
  events: ['pki/resumed', 'pki/suspension-lifted', 'pki/approval-linked'],
  refusals: [
    'pki/unknown-instrument',
    'pki/unknown-key',
    'pki/not-suspended',
    'pki/suspension-reserved',
    'pki/own-instrument',
  ],
  handler(ctx, { instrument, key = null, reason = '' }) {
    const record = loadInstrument(ctx, instrument)
    restrictSurveillance(ctx, record)
    if (key !== null) loadKey(ctx, record, key)
    const what = named(instrument, key)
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
    linkApproval(ctx, record)
    const remaining = suspensionsOf(after).map((it) => ({ key: it.key, by: it.by, reserved: it.reserved === true }))
    return { instrument, key, sinceMs: ctx.timeMs, ...(remaining.length > 0 ? { remaining } : {}) }
  },
})

export const resume = (rules: Rules): Method => (rules.reservesSuspensions ? resumeOwn : resumeAll)
