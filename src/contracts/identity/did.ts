import { multikeyOf } from '../../metrology/formats/frozen/public-key.ts'
import { LIMITS } from '../../protocol/types/index.ts'
import { Limit, Name, PAGE_MAX } from '../engine/argument-types.ts'
import { defineQuery, type Json } from '../engine/contract.ts'
import { object, Type } from '../engine/type.ts'
import { type MemberRecord, members, organizations } from './records.ts'

/**
 * Decentralized identifiers (DIDs) of organizations and members, in the form
 * `did:etalon:<network>:<organization>[:<member>]`. They are resolved from the state. Documents and metadata follow W3C
 * DID Core 1.0, and keys use the Multikey format from W3C Controlled Identifiers 1.0.
 */

const METHOD = 'did:etalon:'
const NETWORK_LENGTH = 64
/** Maximum length of a member's DID, in characters. */
const DID_LENGTH_MAX = METHOD.length + NETWORK_LENGTH + 2 * (1 + LIMITS.nameLengthMax)
const CONTEXT = ['https://www.w3.org/ns/did/v1', 'https://w3id.org/security/multikey/v1'] as const
const IDENTIFIER = /^did:etalon:([0-9a-f]{64}):([a-z0-9][a-z0-9._-]*)(?::([a-z0-9][a-z0-9._-]*))?$/

interface Parts {
  readonly network: string
  readonly organization: string
  readonly member: string | undefined
}

/** Parses a DID. Returns `undefined` for other identifiers, including DID URLs with a path, a query or a fragment. */
function readDid(id: string): Parts | undefined {
  const [, network, organization, member] = IDENTIFIER.exec(id) ?? []
  const fits = (name = ''): boolean => name.length <= LIMITS.nameLengthMax
  if (network === undefined || organization === undefined || !fits(organization) || !fits(member)) return undefined
  return { network, organization, member }
}

/** Returns a DID's document. A deactivated DID has no keys. */
function documentOf(id: string, controller: string, keys: readonly MemberRecord[]): Json {
  const ids = keys.map(({ name }) => `${id}#${name}`)
  return {
    '@context': CONTEXT,
    id,
    controller,
    verificationMethod: keys.map((key, i) => ({
      id: ids[i] as string,
      type: 'Multikey',
      controller: id,
      publicKeyMultibase: multikeyOf({ curve: key.keyType, compressed: key.publicKey }) as string,
    })),
    authentication: ids,
    assertionMethod: ids,
  }
}

export const did = defineQuery({
  summary:
    'Resolves the DID of an organization or member. Returns its document with the current keys, and whether it is deactivated. If there are more keys, pass `next` as `after` to get the next page.',
  args: object({
    id: Type.String({ minLength: 1, maxLength: DID_LENGTH_MAX }),
    limit: Type.Optional(Limit),
    after: Type.Optional(Name),
  }),
  refusals: ['identity/bad-did', 'identity/unknown-organization', 'identity/unknown-member'],
  async handler(ctx, { id, limit = PAGE_MAX, after }) {
    const parts = readDid(id)
    if (parts === undefined) {
      return ctx.refuse('identity/bad-did', 'expected did:etalon:<network>:<organization>[:<member>]')
    }
    const { network, organization, member: name } = parts
    if (network !== ctx.network) return ctx.refuse('identity/bad-did', `expected the network ${ctx.network}`)
    const record = organizations.need(ctx, organization, 'identity/unknown-organization')
    const controller = `${METHOD}${network}:${organization}`
    if (name !== undefined) {
      const member = members.need(ctx, [organization, name], 'identity/unknown-member')
      const deactivated = record.ended !== undefined || member.retired !== null
      return resolved(documentOf(id, controller, deactivated ? [] : [member]), deactivated, null)
    }
    if (record.ended !== undefined) return resolved(documentOf(id, controller, []), true, null)
    const page = await members.list(ctx, { limit, after, within: organization })
    const next = page.length < limit ? null : (page.at(-1)?.name ?? null)
    const active = page.filter(({ retired }) => retired === null)
    return resolved(documentOf(id, controller, active), false, next)
  },
})

const resolved = (didDocument: Json, deactivated: boolean, next: string | null) => ({
  didDocument,
  didDocumentMetadata: { deactivated },
  next,
})
