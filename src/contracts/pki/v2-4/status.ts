import { defined } from '../../../base/defined.js'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.js'
import { statusChanges } from '../../../metrology/rules/pki/legal-status.js'
import { encodeCanonical } from '../../engine/canonical.js'
import type { Json, Method } from '../../engine/contract.js'
import { instruments } from '../records.js'

/** Announces an instrument's legal status, so that a program that only follows events need not compute it. */

/** Returns the status changes without the values that go without saying, so that the longest history fits an event. */
const changesOf = (record: InstrumentRecord | undefined): Json =>
  (record === undefined ? [] : statusChanges(record)).map(({ fromMs, status, condition, untilMs, dueMs }) => ({
    fromMs,
    status,
    ...defined({
      condition: condition === status ? undefined : condition,
      untilMs: untilMs ?? undefined,
      dueMs: condition === 'rejected' ? (dueMs ?? undefined) : undefined,
    }),
  }))

/** Wraps a method so that it also emits `pki/status-changed` if it changes the instrument's status at any time. */
export const announcingStatus = <A, J extends Json, R extends string>(method: Method<A, J, R>): Method<A, J, R> => ({
  ...method,
  events: [...method.events, 'pki/status-changed'],
  handler(ctx, args: { readonly instrument: string }) {
    const { instrument } = args
    const before = instruments.get(ctx.state, instrument)
    const result = method.handler(ctx, args as never)
    const changes = changesOf(instruments.get(ctx.state, instrument))
    if (encodeCanonical(changes) !== encodeCanonical(changesOf(before)))
      ctx.emit('pki/status-changed', { instrument, changes })
    return result
  },
})
