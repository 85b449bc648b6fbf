import { fromHex, toHex } from '../../../base/bytes.ts'
import { usage } from '../../../base/errors.ts'
import { withLowS } from '../../../client/sign-with.ts'
import type { Static } from '../../../contracts/engine/type.ts'
import type { changeArgument } from '../../../contracts/governance/model.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import type { KeyType } from '../../../protocol/types/index.ts'
import { ADDRESS_EXAMPLE, addressProblem, type Founder, givenAddresses, readFounder } from './founder.ts'
import { readAdminPart } from './member-part.ts'
import { badPublic, type ReplicaPart, readReplicaPart } from './public-part.ts'

export type ProposedChange = Static<ReturnType<typeof changeArgument>>

/**
 * Builds the changes that admit an organization, from its public file.
 * @param withReplica whether to also add its replica
 * @throws EtalonError `cli/unreadable`, `cli/usage`, `init/bad-founder`, `org/bad-public`
 */
export function admission(
  path: string,
  withReplica: boolean,
): readonly [Extract<ProposedChange, { kind: 'admit' }>, ...ProposedChange[]] {
  const founder = readFounder(path)
  const { id, name, roles, members } = founder.organization
  const [admin, ...others] = members
  if (admin === undefined || admin.kind !== 'admin' || others.length > 0) {
    throw badPublic(path, 'it must name exactly one member, an admin, who can enroll others later')
  }
  const { name: adminName, keyType, publicKey } = admin
  const admit = {
    kind: 'admit' as const,
    organization: id,
    name,
    roles,
    admin: { name: adminName, keyType, publicKey },
    ...(founder.possession !== undefined ? { possession: sentSignature(keyType, founder.possession) } : {}),
  }
  return withReplica ? [admit, addition(path, founder, [])] : [admit]
}

/** Builds the change that replaces an organization's admins, from a file written by `etalon keys admin`. */
export function adminReplacement(path: string, organization: string, delayMs: number): ProposedChange {
  const { organization: owner, possession, ...admin } = readAdminPart(path)
  if (owner !== organization) throw badPublic(path, `it belongs to ${owner}, not to ${organization}`)
  return { kind: 'replace-admin', organization, admin, possession: sentSignature(admin.keyType, possession), delayMs }
}

/**
 * Normalizes a hexadecimal P-256 signature to low-S form. Replicas require that form, but a signing device may not
 * produce it. Any other signature is returned unchanged.
 */
function sentSignature(keyType: KeyType, signature: string): string {
  const bytes = fromHex(signature)
  return keyType === 'p256' && bytes !== undefined ? toHex(withLowS(bytes)) : signature
}

/**
 * Builds the change that adds a replica, from a file written by `etalon init organization` or
 * `etalon keys replica --public`.
 */
export function replicaAddition(path: string, addresses: readonly string[]): ProposedChange {
  const isFounder = readTextFile(path).includes('"etalon-founder-1"')
  return isFounder ? addition(path, readFounder(path), addresses) : addressed(readReplicaPart(path), addresses)
}

function addition(path: string, { organization, replica }: Founder, addresses: readonly string[]): ProposedChange {
  if (replica === undefined) throw badPublic(path, `${organization.id} has no replica in this file`)
  const { consensusKey, peerId } = replica
  const part = { organization: organization.id, consensusKey, peerId }
  return addresses.length > 0 ? addressed(part, addresses) : { kind: 'add', ...part, addresses: [...replica.addresses] }
}

function addressed(part: ReplicaPart, addresses: readonly string[]): ProposedChange {
  const problem = addressProblem(givenAddresses(addresses))
  if (problem !== undefined) throw usage(problem, `Use an address such as ${ADDRESS_EXAMPLE}.`)
  if (addresses.length === 0) throw usage('the replica has no address', `Use --address, such as ${ADDRESS_EXAMPLE}.`)
  return { kind: 'add', ...part, addresses: givenAddresses(addresses) }
}
