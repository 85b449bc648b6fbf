import { defined } from '../../../base/defined.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { type StatusChange, statusChanges } from '../../../metrology/rules/pki/legal-status.ts'
import type { Json, MethodContext } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { when } from '../../engine/version-table.ts'
import type { Rules } from '../versions.ts'

/** The events that follow a change to an instrument, so that a program that only reads events can track it. */

/** The approval of each instrument for which `pki/approval-linked` has been emitted. */
const links = table<string>('approval-links')

/** The events that `announceChange` may emit. */
export const changeEvents = (rules: Rules) => [
  ...when(rules.linksApprovals, 'pki/approval-linked'),
  ...when(rules.announcesStatus, 'pki/status-judged'),
]

/** Ends a method that has stored an instrument, and may have changed its legal status. */
export function announceChange(
  ctx: MethodContext<never, 'pki/approval-linked' | 'pki/status-judged'>,
  rules: Rules,
  record: InstrumentRecord,
): void {
  if (rules.linksApprovals) linkApproval(ctx, record)
  if (rules.announcesStatus) announceStatus(ctx, record)
}

/** Emits `pki/approval-linked`, once in an instrument's life. */
export function linkApproval(
  ctx: MethodContext<never, 'pki/approval-linked'>,
  { instrument, approval }: InstrumentRecord,
): void {
  if (approval === null || links.has(ctx.state, instrument)) return
  links.set(ctx.state, instrument, approval)
  ctx.emit('pki/approval-linked', { instrument, approval })
}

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

/** Emits `pki/status-judged`, unless the status has always been `unknown`. */
export function announceStatus(ctx: MethodContext<never, 'pki/status-judged'>, record: InstrumentRecord): void {
  const changes = statusChanges(record)
  if (changes.length === 0 && !record.history.some((it) => 'withdraws' in it || 'closes' in it)) return
  // The first row covers all earlier times, so the list is never empty.
  const first = changes[0]?.fromMs === 0 ? [] : [{ fromMs: 0, status: 'unknown' }]
  ctx.emit('pki/status-judged', { instrument: record.instrument, changes: [...first, ...changes.map(compact)] })
}
