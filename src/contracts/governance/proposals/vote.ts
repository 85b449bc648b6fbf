import { announce } from '../../engine/audit.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { ProposalId } from '../arguments.ts'
import { type ProposalRecord, proposals, VIEW_EVENT } from '../records.ts'
import { close, decide, electorate, newestView } from './decide.ts'

export const vote = defineMethod({
  summary:
    'Votes on a proposal. Each replica operator has one vote. Once a quorum approves, changes to organizations and settings apply immediately, and changes to views and contracts one window later. A proposal that adds replicas waits until they have caught up.',
  args: object({ proposal: ProposalId, approve: Type.Boolean() }),
  roles: 'any',
  kinds: ['admin'],
  signed: true,
  events: ['governance/voted', 'governance/closed', VIEW_EVENT],
  refusals: ['governance/unknown-proposal', 'governance/not-open', 'governance/no-vote', 'governance/voted-before'],
  handler(ctx, { proposal: id, approve }) {
    const { organization } = ctx.caller
    const proposal = proposals.need(ctx, id, 'governance/unknown-proposal')
    if (proposal.status !== 'open') return ctx.refuse('governance/not-open', `proposal ${id} is ${proposal.status}`)
    if (proposal.expiresMs < ctx.timeMs)
      return ctx.refuse('governance/not-open', `the proposal ended at ${proposal.expiresMs}`)
    const view = newestView(ctx)
    const voters = electorate(view)
    if (!voters.has(organization)) {
      return ctx.refuse('governance/no-vote', `${organization} does not operate a replica of view ${view.id}`)
    }
    if (proposal.approvals.includes(organization) || proposal.rejections.includes(organization)) {
      return ctx.refuse('governance/voted-before', `${organization} has already voted on proposal ${id}`)
    }
    const voted = counted(proposal, organization, approve)
    announce(ctx, 'governance/voted', { proposal: id, organization, approve })
    const { status, ...counts } = decide(ctx, voted)
    if (status === 'open') proposals.set(ctx.state, id, voted)
    return { proposal: id, status, ...counts }
  },
})

function counted(proposal: ProposalRecord, organization: string, approve: boolean): ProposalRecord {
  const add = (names: readonly string[]) => [...names, organization].sort()
  return approve
    ? { ...proposal, approvals: add(proposal.approvals) }
    : { ...proposal, rejections: add(proposal.rejections) }
}

export const withdraw = defineMethod({
  summary: "Withdraws one of the calling organization's open proposals.",
  args: object({ proposal: ProposalId }),
  roles: 'any',
  kinds: ['admin'],
  signed: true,
  events: ['governance/closed'],
  refusals: ['governance/unknown-proposal', 'governance/not-open', 'governance/not-yours'],
  handler(ctx, { proposal: id }) {
    const proposal = proposals.need(ctx, id, 'governance/unknown-proposal')
    if (proposal.status !== 'open') return ctx.refuse('governance/not-open', `proposal ${id} is ${proposal.status}`)
    if (proposal.organization !== ctx.caller.organization) {
      return ctx.refuse('governance/not-yours', `proposal ${id} belongs to ${proposal.organization}`)
    }
    close(ctx, { ...proposal, status: 'withdrawn' })
    announce(ctx, 'governance/closed', { proposal: id, status: 'withdrawn' })
    return { proposal: id }
  },
})
