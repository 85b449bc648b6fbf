import { REPLICA_CLIENT } from '../../../protocol/types/transaction.ts'
import { Name } from '../../engine/argument-types.ts'
import { announce } from '../../engine/audit.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { ProposalId } from '../arguments.ts'
import { close, electorate, newestView } from '../proposals/decide.ts'
import { proposals } from '../records.ts'
import type { Rules } from '../versions.ts'
import { RETIRED_PER_CALL_MAX, takeovers } from './records.ts'
import { completeTakeover, retireMembers, setTakeover } from './takeover.ts'
import { openProposals } from './way-back.ts'

export const retireKeys = (rules: Rules) =>
  defineMethod({
    summary:
      'Retires the members of an organization whose takeover is due, and installs the new admin once none are left. Replicas call this automatically. `isLast` confirms that the caller found no more members.',
    args: object({
      organization: Name,
      proposal: ProposalId,
      members: Type.Array(Name, { maxItems: RETIRED_PER_CALL_MAX }),
      isLast: Type.Boolean(),
    }),
    roles: 'any',
    events: [
      'governance/keys-retired',
      'governance/admin-replaced',
      ...when(rules.clearsStolenVotes, 'governance/closed'),
    ],
    refusals: ['governance/not-due', 'governance/no-vote'],
    handler(ctx, { organization, proposal, members, isLast }) {
      const { organization: caller, member, mode } = ctx.caller
      const voters = electorate(newestView(ctx))
      if (mode !== 'vouched' || member !== REPLICA_CLIENT || !voters.has(caller))
        return ctx.refuse('governance/no-vote', `${member} of ${caller} is not a replica of the newest view`)
      const known = takeovers.get(ctx.state).find((it) => it.organization === organization && it.proposal === proposal)
      if (known === undefined || ctx.timeMs < known.dueMs)
        return ctx.refuse('governance/not-due', `no new admin of ${organization} is due by proposal ${proposal}`)
      const retired = retireMembers(ctx, organization, members)
      if (retired.length > 0) announce(ctx, 'governance/keys-retired', { organization, proposal, members: retired })
      const confirms = isLast && !known.confirmations.includes(caller)
      const takeover = confirms ? { ...known, confirmations: [...known.confirmations, caller] } : known
      if (confirms) setTakeover(ctx, organization, takeover)
      const isReplaced = completeTakeover(ctx, takeover, voters)
      if (isReplaced && rules.clearsStolenVotes) clearOpen(ctx, organization)
      return { retired: retired.length, isReplaced }
    },
  })

/**
 * Withdraws the organization's open proposals and removes its votes from other open proposals, because they may have
 * been signed with a stolen key.
 */
function clearOpen(ctx: MethodContext, organization: string): void {
  const others = (names: readonly string[]): readonly string[] => names.filter((name) => name !== organization)
  for (const proposal of openProposals(ctx)) {
    const { id, approvals, rejections } = proposal
    if (proposal.organization === organization) {
      close(ctx, { ...proposal, status: 'withdrawn' })
      announce(ctx, 'governance/closed', { proposal: id, status: 'withdrawn' })
    } else if (approvals.includes(organization) || rejections.includes(organization)) {
      proposals.set(ctx.state, id, { ...proposal, approvals: others(approvals), rejections: others(rejections) })
    }
  }
}
