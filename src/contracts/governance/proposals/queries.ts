import { Limit, Name } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { ProposalId } from '../arguments.ts'
import { contractSettings, proposals } from '../records.ts'

export const proposal = defineQuery({
  summary: 'One proposal with its votes.',
  args: object({ id: ProposalId }),
  refusals: ['governance/unknown-proposal'],
  handler: (ctx, { id }) => proposals.need(ctx, id, 'governance/unknown-proposal'),
})

export const proposalList = defineQuery({
  summary: 'Proposals in ascending order, including closed ones. `after` is the last id of the previous page.',
  args: object({ limit: Type.Optional(Limit), after: Type.Optional(ProposalId) }),
  refusals: [],
  handler: (ctx, page) => proposals.list(ctx, page),
})

export const parameters = defineQuery({
  summary: "A contract's approved settings, with their proposal; null if the defaults apply.",
  args: object({ contract: Name }),
  refusals: [],
  handler: (ctx, { contract }) => contractSettings.get(ctx.state, contract) ?? null,
})
