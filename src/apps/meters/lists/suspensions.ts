import { timeText } from '../../../base/time-text.js'
import { type HistoryEntry, isOver, isSuspended, standingOf } from '../../../metrology/rules/pki/key-status.js'
import { liftedBy, openSuspensions, suspensionsOf } from '../../../metrology/rules/pki/suspensions.js'
import type { Action } from './action.js'
import { type EventArgs, event, KEY_FIELDS, refusal } from './events.js'

/**
 * List actions that suspend or resume a key, or the whole instrument if the row has no key number. A public key in the
 * row only confirms the instrument's identity, and does not select a key.
 */

const suspending = (isReserved: boolean): Action<EventArgs> =>
  event(
    { method: 'suspend', done: 'suspended', fields: { found: [...KEY_FIELDS, 'reason', 'since'] }, needs: ['reason'] },
    (cells) => ({ reason: cells.required('reason'), sinceMs: cells.time('since') }),
    ({ args, record, organization }) => {
      const { key = null, sinceMs = Number.POSITIVE_INFINITY } = args
      const { history, instrument } = record
      const open = openSuspensions(history, key).filter((it) => !isReserved || (it.reserved && it.by === organization))
      if (open.length > 0) {
        const known = Math.min(...open.map((it) => it.sinceMs))
        if (known <= sinceMs) return 'already'
        return refusal('pki/already-suspended', `${instrument} has only been suspended since ${timeText(known)}`)
      }
      const keys = record.keys.filter(({ number }) => number === (key ?? number))
      const standings = keys.map(({ number }) => standingOf(record, number))
      if (standings.some((it) => !isOver(it) && (isReserved || it !== 'proposed')))
        return { send: isReserved ? { ...args, reserved: true } : args }
      return refusal('pki/wrong-state', `the status of ${instrument} is ${standings.join(', ')}`)
    },
  )

/**
 * Returns whether the organization has already applied this row, and left other suspensions in force. Sending it again
 * would go on to lift those.
 */
function hasLifted(history: readonly HistoryEntry[], args: EventArgs, by: string): boolean {
  const { key = null, reason = '' } = args
  const ofKey = history.filter((it) => it.key === key)
  const sinceResumed = ofKey.slice(ofKey.findLastIndex((it) => it.event === 'resumed') + 1)
  const last = sinceResumed.findLast((it) => it.by === by && (it.event === 'lifted' || it.event === 'suspended'))
  return last?.event === 'lifted' && last.reason === reason
}

const resume: Action<EventArgs> = {
  ...event(
    { method: 'resume', done: 'resumed', fields: { found: [...KEY_FIELDS, 'reason'] }, needs: [] },
    (cells) => ({ reason: cells.text('reason') }),
    ({ args, record: { history, instrument, keys }, organization, roles }) => {
      const { key = null } = args
      const open = openSuspensions(history, key)
      if (hasLifted(history, args, organization)) return 'already'
      if (liftedBy(open, organization, roles.includes('nmi')).length > 0) return { send: args }
      if (open.length > 0) {
        const holders = open.map(({ by }) => by).join(', ')
        return refusal('pki/suspension-reserved', `the suspension of ${instrument} is reserved to ${holders}`)
      }
      // The suspension that the row names is not in effect. Refuse the row, instead of reporting it as done, if the row
      // names a key but the whole instrument is suspended, or the other way round.
      const other = (key === null ? keys.map(({ number }) => number) : [null]).find((it) => isSuspended(history, it))
      if (other === undefined) return 'already'
      const what = other === null ? `${instrument} as a whole` : `key ${other} of ${instrument}`
      return refusal('pki/not-suspended', `the suspension applies to ${what}`)
    },
  ),
  staysSuspended({ args }, record, { organization, roles }) {
    const open = hasLifted(record.history, args, organization) ? [] : openSuspensions(record.history, args.key ?? null)
    const ended = liftedBy(open, organization, roles.includes('nmi'))
    return suspensionsOf(record).some((it) => !ended.includes(it))
  },
}

export const SUSPENSION_ACTIONS = { suspend: suspending(false), resume }
export const suspendReserved = suspending(true)
