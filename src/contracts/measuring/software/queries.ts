import { codeText } from '../../code/store.ts'
import { Hash, Limit, Name } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { ALGORITHMS } from '../algorithms/built-in.ts'
import { Version } from '../arguments.ts'
import { softwareVersions } from './records.ts'

export const algorithms = defineQuery({
  summary: "This release's algorithms and their code hashes.",
  args: object({}),
  refusals: [],
  handler: () =>
    [...ALGORITHMS].map(([algorithm, { kind, codeHash, summary }]) => ({ algorithm, kind, codeHash, summary })),
})

export const version = defineQuery({
  summary: 'One software version.',
  args: object({ software: Name, version: Version }),
  refusals: ['measuring/unknown-version'],
  handler: (ctx, args) => softwareVersions.need(ctx, [args.software, args.version], 'measuring/unknown-version'),
})

export const versions = defineQuery({
  summary: "The software's versions, sorted by name.",
  args: object({ software: Name, limit: Type.Optional(Limit), after: Type.Optional(Version) }),
  refusals: [],
  handler: (ctx, { software, ...page }) => softwareVersions.list(ctx, { ...page, within: software }),
})

export const code = defineQuery({
  summary: 'The text of an uploaded algorithm. Compare its SHA-256 with the hash.',
  args: object({ code: Hash }),
  refusals: ['measuring/unknown-code'],
  handler: (ctx, { code: hash }) =>
    codeText(ctx.state, hash) ?? ctx.refuse('measuring/unknown-code', `no file ${hash}`),
})
