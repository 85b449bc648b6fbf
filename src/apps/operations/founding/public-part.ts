import Type, { type Static } from 'typebox'
import { EtalonError } from '../../../base/errors.ts'
import { readMemberKey } from '../../../client/index.ts'
import { keyProblem } from '../../../contracts/identity/model.ts'
import { publicPartOfReplica, readReplicaKeys, readSecretFile } from '../../../node/keys/index.ts'
import { isTransportPeerId } from '../../../p2p/keys.ts'
import { readDocument } from '../../../platform/json-document.ts'
import { badPublic, readAnyMemberPart } from './member-part.ts'

export { badPublic }

/** Public parts of keys, as written by `etalon keys --public`. */

const Closed = { additionalProperties: false } as const

const ReplicaPart = Type.Object(
  { organization: Type.String(), consensusKey: Type.String(), peerId: Type.String() },
  Closed,
)

export type ReplicaPart = Static<typeof ReplicaPart>

/**
 * Reads the public key of a member.
 * @param organization organization to which the key must belong
 * @param name name of the member, which the file may omit
 * @throws EtalonError `cli/unreadable`, `org/bad-public`
 */
export function readMemberPart(path: string, organization: string, name: string) {
  const part = readAnyMemberPart(path)
  if (part.organization !== organization)
    throw badPublic(path, `it belongs to ${part.organization}, not to ${organization}`)
  if (part.name !== undefined && part.name !== name)
    throw badPublic(path, `it belongs to member ${part.name}, not to ${name}`)
  return { keyType: part.keyType, publicKey: part.publicKey }
}

/** Reads the public keys of a replica. @throws EtalonError `cli/unreadable`, `org/bad-public` */
export function readReplicaPart(path: string): ReplicaPart {
  const part = readDocument(path, ReplicaPart, badPublic)
  const problem = keyProblem('ed25519', part.consensusKey)
  if (problem !== undefined) throw badPublic(path, problem)
  if (!isTransportPeerId(part.peerId)) throw badPublic(path, `${part.peerId} is not the peer id of an Ed25519 key`)
  return part
}

/** Public contents of a key file. */
export type PublicPart = Readonly<Record<string, string>>

export async function publicPart(path: string): Promise<PublicPart> {
  const document = (readSecretFile(path) ?? {}) as Readonly<Record<string, unknown>>
  if (document.format === 'etalon-keys-1') {
    return { kind: 'replica', ...(await publicPartOfReplica(readReplicaKeys(path))) }
  }
  const member = readMemberKey(JSON.stringify(document))
  if (member === undefined) {
    throw new EtalonError('keys/invalid', `${path} is not a key file`, {
      remedy: 'Use a file written by `etalon keys` or `etalon init`.',
    })
  }
  const { keyType, publicKey } = member.signer
  if (document.publicKey !== undefined && document.publicKey !== publicKey) {
    const remedy = 'Restore the key file from its backup.'
    throw new EtalonError('keys/invalid', `${path}: the public key does not match the seed`, { remedy })
  }
  const name = typeof document.name === 'string' ? { name: document.name } : {}
  return { kind: 'member', organization: member.organization, ...name, keyType, publicKey }
}
