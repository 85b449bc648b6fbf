import { announce } from '../../engine/audit.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { retireKeysWith } from '../organizations/retire-keys.ts'
import { openProposals } from '../organizations/way-back.ts'
import { close } from '../proposals/decide.ts'
import { proposals } from '../records.ts'

export const retireKeys = retireKeysWith(['governance/closed'], clearOpen)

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
