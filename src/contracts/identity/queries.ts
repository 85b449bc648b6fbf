import { Limit, Name } from '../engine/argument-types.ts'
import { defineQuery } from '../engine/contract.ts'
import { object, Type } from '../engine/type.ts'
import { members, organizations } from './records.ts'

export const organization = defineQuery({
  summary: 'One organization with its roles.',
  args: object({ id: Name }),
  refusals: ['identity/unknown-organization'],
  handler(ctx, { id }) {
    return organizations.need(ctx, id, 'identity/unknown-organization')
  },
})

export const organizationList = defineQuery({
  summary: 'Organizations sorted by id. `after` is the last id of the previous page.',
  args: object({ limit: Type.Optional(Limit), after: Type.Optional(Name) }),
  refusals: [],
  handler: (ctx, page) => organizations.list(ctx, page),
})

export const member = defineQuery({
  summary: 'One member of an organization.',
  args: object({ organization: Name, name: Name }),
  refusals: ['identity/unknown-member'],
  handler(ctx, args) {
    return members.need(ctx, [args.organization, args.name], 'identity/unknown-member')
  },
})

export const memberList = defineQuery({
  summary: "An organization's members sorted by name, including retired ones.",
  args: object({ organization: Name, limit: Type.Optional(Limit), after: Type.Optional(Name) }),
  refusals: ['identity/unknown-organization'],
  handler(ctx, { organization, ...page }) {
    organizations.need(ctx, organization, 'identity/unknown-organization')
    return members.list(ctx, { ...page, within: organization })
  },
})
