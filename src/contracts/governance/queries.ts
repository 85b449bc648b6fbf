import { Limit, Name } from '../engine/argument-types.ts'
import { audit } from '../engine/audit.ts'
import { defineQuery } from '../engine/contract.ts'
import { object, Type } from '../engine/type.ts'
import { ProposalId } from './arguments.ts'
import { candidateList, contractSettings, contractVersions, proposals, register, views } from './records.ts'

export const queries = {
  view: defineQuery({
    summary: 'One view with its replicas, proposal bounds and first height. Defaults to the newest.',
    args: object({ id: Type.Optional(ProposalId) }),
    refusals: ['governance/unknown-view'],
    handler(ctx, { id }) {
      const newest = register.get(ctx.state).view
      return views.need(ctx, id ?? newest, 'governance/unknown-view')
    },
  }),

  views: defineQuery({
    summary: 'Views in ascending order. `after` is the last id of the previous page.',
    args: object({ limit: Type.Optional(Limit), after: Type.Optional(ProposalId) }),
    refusals: [],
    handler: (ctx, page) => views.list(ctx, page),
  }),

  proposal: defineQuery({
    summary: 'One proposal with its votes.',
    args: object({ id: ProposalId }),
    refusals: ['governance/unknown-proposal'],
    handler(ctx, { id }) {
      return proposals.need(ctx, id, 'governance/unknown-proposal')
    },
  }),

  proposals: defineQuery({
    summary: 'Proposals in ascending order, including closed ones. `after` is the last id of the previous page.',
    args: object({ limit: Type.Optional(Limit), after: Type.Optional(ProposalId) }),
    refusals: [],
    handler: (ctx, page) => proposals.list(ctx, page),
  }),

  candidates: defineQuery({
    summary: 'Replicas that open proposals would add or rekey. Members already let them fetch blocks.',
    args: object({}),
    refusals: [],
    handler: (ctx) => candidateList.get(ctx.state),
  }),

  parameters: defineQuery({
    summary: "A contract's approved settings, with their proposal; null if the defaults apply.",
    args: object({ contract: Name }),
    refusals: [],
    handler: (ctx, { contract }) => contractSettings.get(ctx.state, contract) ?? null,
  }),

  versions: defineQuery({
    summary: 'Approved versions of a contract, each with its first height. Empty if the initial version is in force.',
    args: object({ contract: Name }),
    refusals: [],
    handler: (ctx, { contract }) => contractVersions.get(ctx.state, contract) ?? [],
  }),

  audit,
}
