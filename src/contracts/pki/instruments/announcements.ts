import { defined } from '../../../base/defined.ts'
import { type StatusChange, statusChanges } from '../../../metrology/rules/pki/legal-status.ts'
import type { Json, Method } from '../../engine/contract.ts'
import { instruments } from '../records.ts'

/** Announces an instrument's legal status, so that a program that only follows events need not compute it. */

/** Leaves out the values that go without saying, so that the longest history fits an event. */
const compact = ({ fromMs, status, condition, untilMs, dueMs }: StatusChange): Json => ({
  fromMs,
  status,
  ...defined({
    condition: condition === status ? undefined : condition,
    untilMs: untilMs ?? undefined,
    dueMs: condition === 'rejected' ? (dueMs ?? undefined) : undefined,
  }),
})

/** Wraps a method so that it also emits `pki/status-judged`, unless the status has always been `unknown`. */
export const announcingStatus = <A, J extends Json, R extends string>(method: Method<A, J, R>): Method<A, J, R> => ({
  ...method,
  events: [...method.events, 'pki/status-judged'],
  handler(ctx, args: { readonly instrument: string }) {
    const { instrument } = args
    const result = method.handler(ctx, args as never)
    const record = instruments.expect(ctx.state, instrument)
    const changes = statusChanges(record)
    const isBlank = changes.length === 0 && !record.history.some((it) => 'withdraws' in it || 'closes' in it)
    // The first row covers all earlier times, so the list is never empty.
    const first = changes[0]?.fromMs === 0 ? [] : [{ fromMs: 0, status: 'unknown' }]
    if (!isBlank) ctx.emit('pki/status-judged', { instrument, changes: [...first, ...changes.map(compact)] })
    return result
  },
})
