import { timeText } from '../../base/time-text.ts'
import { governanceState, proposals, register, views } from '../../contracts/governance/model.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import type { AwaitedVote } from '../common/status-types.ts'
import type { Dependencies } from './dependencies.ts'
import { orNone } from './releases.ts'
import { VOTE_REMINDER_MS } from './timing.ts'

type VotingParts = Pick<Dependencies, 'context' | 'execution' | 'intake'>

/**
 * Returns the proposals on which `governance/vote` would accept a vote of this replica's organization, soonest expiry
 * first. It reads only open proposals, whose number the contract limits.
 */
export function awaitedVotes({ context: { organization }, execution, intake }: VotingParts): readonly AwaitedVote[] {
  return orNone(() => {
    // Read the final state, so that an admin who has the receipt for a vote no longer sees the proposal.
    const state = governanceState(execution.chain.finalState)
    const { open, view } = register.get(state)
    const unexpired = open.filter(({ expiresMs }) => expiresMs >= intake.submissions.timeMs)
    if (unexpired.length === 0) return []
    if (!views.expect(state, view).replicas.some((it) => it.organization === organization)) return []
    const isAwaited = ({ id }: { readonly id: number }): boolean => {
      const { approvals, rejections } = proposals.expect(state, id)
      return !approvals.includes(organization) && !rejections.includes(organization)
    }
    const awaited = unexpired.filter(isAwaited).map(({ id, expiresMs }) => ({ proposal: id, expiresMs }))
    return awaited.sort((a, b) => a.expiresMs - b.expiresMs || a.proposal - b.proposal)
  })
}

/**
 * Logs each proposal that awaits this organization's vote once per process, and again shortly before it expires.
 *
 * Invariant: it remembers only the proposals that were awaited at the last check.
 */
export class VoteNotices {
  /** When to remind of each logged proposal, or `undefined` once that is done. */
  #reminders = new Map<number, TimeMs | undefined>()

  check(parts: VotingParts & { readonly logger: Pick<Logger, 'warn'> }): void {
    const { timeMs } = parts.intake.submissions
    const next = new Map<number, TimeMs | undefined>()
    for (const { proposal, expiresMs } of awaitedVotes(parts)) {
      const fields = { proposal, expires: timeText(expiresMs) }
      const reminderMs = this.#reminders.get(proposal)
      if (!this.#reminders.has(proposal)) {
        parts.logger.warn(fields, "a proposal awaits this organization's vote: etalon org proposals --open")
        // With less than four days left, the reminder comes in the last quarter of the time.
        next.set(proposal, expiresMs - Math.min(VOTE_REMINDER_MS, (expiresMs - timeMs) / 4))
      } else if (reminderMs !== undefined && timeMs >= reminderMs) {
        parts.logger.warn(
          fields,
          "a proposal expires soon without this organization's vote: etalon org proposals --open",
        )
        next.set(proposal, undefined)
      } else next.set(proposal, reminderMs)
    }
    this.#reminders = next
  }
}
