import { Limit, Name } from '../engine/argument-types.ts'
import { defineQuery } from '../engine/contract.ts'
import { object, Type } from '../engine/type.ts'
import { Cohort } from './cohorts.ts'
import { DocumentName } from './documents.ts'
import { Meter } from './meters.ts'
import { cohorts, contributions, documents, isErased, paillierKeys, recipientKeys } from './records.ts'

export const key = defineQuery({
  summary: 'A public Paillier key.',
  args: object({ key: Name }),
  refusals: ['privacy/unknown-key'],
  handler(ctx, { key: name }) {
    return paillierKeys.need(ctx, name, 'privacy/unknown-key')
  },
})

export const keys = defineQuery({
  summary: 'Public Paillier keys sorted by name.',
  args: object({ limit: Type.Optional(Limit), after: Type.Optional(Name) }),
  refusals: [],
  handler: (ctx, page) => paillierKeys.list(ctx, page),
})

export const cohort = defineQuery({
  summary: 'A cohort: its size, the product of its ciphertexts, and its sum if published.',
  args: object({ cohort: Cohort }),
  refusals: ['privacy/unknown-cohort'],
  handler(ctx, { cohort: name }) {
    return cohorts.need(ctx, name, 'privacy/unknown-cohort')
  },
})

export const cohortList = defineQuery({
  summary: 'Cohorts sorted by name.',
  args: object({ limit: Type.Optional(Limit), after: Type.Optional(Cohort) }),
  refusals: [],
  handler: (ctx, page) => cohorts.list(ctx, page),
})

export const contribution = defineQuery({
  summary: "A meter's contribution to a cohort with its ciphertext hash, or null.",
  args: object({ cohort: Cohort, meter: Meter }),
  refusals: [],
  handler: (ctx, { cohort: name, meter }) => contributions.get(ctx.state, [name, meter]) ?? null,
})

export const recipient = defineQuery({
  summary: "A member's encryption key.",
  args: object({ organization: Name, member: Name }),
  refusals: ['privacy/unknown-recipient'],
  handler(ctx, { organization, member }) {
    return recipientKeys.need(ctx, [organization, member], 'privacy/unknown-recipient')
  },
})

export const document = defineQuery({
  summary: 'The public data of a confidential document, and whether it is erased.',
  args: object({ document: DocumentName }),
  refusals: ['privacy/unknown-document'],
  handler(ctx, { document: name }) {
    const record = documents.need(ctx, name, 'privacy/unknown-document')
    return { ...record, erased: isErased(record) }
  },
})

export const documentList = defineQuery({
  summary: 'Confidential documents sorted by name.',
  args: object({ limit: Type.Optional(Limit), after: Type.Optional(DocumentName) }),
  refusals: [],
  async handler(ctx, page) {
    return (await documents.list(ctx, page)).map((record) => ({ ...record, erased: isErased(record) }))
  },
})
