import { Limit } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { ProposalId } from '../arguments.ts'
import { observerList } from '../observers/records.ts'
import { candidateList, register, views } from '../records.ts'

export const view = defineQuery({
  summary: 'One view with its replicas, proposal bounds and first height. Defaults to the newest.',
  args: object({ id: Type.Optional(ProposalId) }),
  refusals: ['governance/unknown-view'],
  handler(ctx, { id }) {
    const newest = register.get(ctx.state).view
    return views.need(ctx, id ?? newest, 'governance/unknown-view')
  },
})

export const viewList = defineQuery({
  summary: 'Views in ascending order. `after` is the last id of the previous page.',
  args: object({ limit: Type.Optional(Limit), after: Type.Optional(ProposalId) }),
  refusals: [],
  handler: (ctx, page) => views.list(ctx, page),
})

export const candidates = defineQuery({
  summary: 'Replicas that open proposals would add or rekey. Members already let them fetch blocks.',
  args: object({}),
  refusals: [],
  handler: (ctx) => candidateList.get(ctx.state),
})

export const observers = defineQuery({
  summary: 'Replicas that receive the ledger and never vote, in order of admission.',
  args: object({}),
  refusals: [],
  handler: (ctx) => observerList.get(ctx.state),
})
