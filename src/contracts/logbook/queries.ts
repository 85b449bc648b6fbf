import { Hash, Limit, Name, PAGE_MAX } from '../engine/argument-types.ts'
import { defineQuery, type QueryContext } from '../engine/contract.ts'
import { hashText } from '../engine/text.ts'
import { object, Type } from '../engine/type.ts'
import { DCC_IDENTIFIER_BYTES_MAX, DccIdentifier } from './dcc.ts'
import { Category, Subject } from './entries.ts'
import {
  type ChainRecord,
  categories,
  certificateHashes,
  certificateIssuers,
  certificates,
  dccStatus,
  subjects,
} from './records.ts'

/** Lists chains. Their records do not contain the subject or category name, so it is taken from the key. */
async function chainsOf(ctx: QueryContext, chains: typeof subjects, limit: number, after: string | undefined) {
  const entries = await ctx.list<ChainRecord>(chains.prefix, limit, after === undefined ? undefined : chains.key(after))
  return entries.map(({ key, value }) => ({ name: key.slice(chains.prefix.length), ...value }))
}

export const subjectList = defineQuery({
  summary: 'Subjects of listed entries in ascending order, each with its entry count and latest entry.',
  args: object({ limit: Type.Optional(Limit), after: Type.Optional(Subject) }),
  refusals: [],
  handler: (ctx, { limit = PAGE_MAX, after }) => chainsOf(ctx, subjects, limit, after),
})

export const categoryList = defineQuery({
  summary: 'Categories of listed entries in ascending order, each with its entry count and latest entry.',
  args: object({ limit: Type.Optional(Limit), after: Type.Optional(Category) }),
  refusals: [],
  handler: (ctx, { limit = PAGE_MAX, after }) => chainsOf(ctx, categories, limit, after),
})

export const dcc = defineQuery({
  summary:
    "Digital calibration certificates with this identifier, one per registering organization, and the file's status: valid, superseded, revoked, altered or unknown.",
  args: object({ identifier: DccIdentifier, organization: Type.Optional(Name), hash: Type.Optional(Hash) }),
  refusals: [],
  async handler(ctx, { identifier, organization, hash }) {
    const issuers =
      organization === undefined
        ? await certificateIssuers.list(ctx, { within: hashText(ctx.crypto, identifier) })
        : [organization]
    const records = issuers.flatMap((issuer) => certificates.get(ctx.state, [issuer, identifier]) ?? [])
    const record = records.find((it) => dccStatus(it, hash) !== 'altered') ?? records[0]
    const others = records.map((it) => ({ organization: it.organization, status: dccStatus(it, hash) }))
    return { identifier, status: dccStatus(record, hash), record: record ?? null, registeredBy: others }
  },
})

export const dccByHash = defineQuery({
  summary: 'The certificates with this file: identifiers and the organizations that registered them.',
  args: object({ hash: Hash }),
  refusals: ['logbook/dcc-unknown'],
  async handler(ctx, { hash }) {
    const prefix = `${certificateHashes.prefix}${hash}/`
    const entries = await ctx.list<string>(prefix, PAGE_MAX)
    const found = entries.map(({ key, value }) => ({ organization: key.slice(prefix.length), identifier: value }))
    const [first] = found
    if (first === undefined) return ctx.refuse('logbook/dcc-unknown', `${hash} is not in dcc-hashes`)
    return { identifier: first.identifier, certificates: found }
  },
})

export const dccs = defineQuery({
  summary:
    'Certificates sorted by organization and identifier. `after` is the last identifier of the previous page if `organization` is given, otherwise ORGANIZATION/IDENTIFIER.',
  args: object({
    limit: Type.Optional(Limit),
    organization: Type.Optional(Name),
    after: Type.Optional(Type.String({ minLength: 1, maxLength: DCC_IDENTIFIER_BYTES_MAX + 65 })),
  }),
  refusals: [],
  async handler(ctx, { organization, ...page }) {
    const records = await certificates.list(ctx, { ...page, within: organization })
    return records.map((record) => ({ ...record, status: dccStatus(record, undefined) }))
  },
})
