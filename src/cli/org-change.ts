import type { Static } from '../contracts/engine/type.js'
import type { ProvenChangeArgument } from '../contracts/governance/change-arguments.js'
import type { Change } from '../contracts/governance/records.js'
import { boundsText } from './bounds-text.js'
import { readTextFile } from './files.js'
import { ADDRESS_EXAMPLE, type Founder, portOfAddress, readFounder } from './founder.js'
import { usage } from './output.js'
import { badPublic, type ReplicaPart, readReplicaPart } from './public-part.js'

/** Changes that organizations vote on: created from public files, and formatted for people. */

export type ProposedChange = Static<typeof ProvenChangeArgument>

/**
 * Creates the admission of an organization from its public file.
 * @param withReplica also adds its replica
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
    ...(founder.possession !== undefined ? { possession: founder.possession } : {}),
  }
  return withReplica ? [admit, addition(path, founder, [])] : [admit]
}

/** Creates the addition of a replica from a file of `etalon init organization` or `etalon keys replica --public`. */
export function replicaAddition(path: string, addresses: readonly string[]): ProposedChange {
  const isFounder = readTextFile(path).includes('"etalon-founder-1"')
  return isFounder ? addition(path, readFounder(path), addresses) : addressed(readReplicaPart(path), addresses)
}

function addition(path: string, { organization, replica }: Founder, addresses: readonly string[]): ProposedChange {
  if (replica === undefined) throw badPublic(path, `${organization.id} runs no replica according to the file`)
  const { consensusKey, peerId } = replica
  const part = { organization: organization.id, consensusKey, peerId }
  return addressed(part, addresses.length > 0 ? addresses : replica.addresses)
}

function addressed(part: ReplicaPart, addresses: readonly string[]): ProposedChange {
  const wrong = addresses.find((address) => portOfAddress(address) === undefined)
  if (wrong !== undefined) throw usage(`${wrong} is not an address`, `Write it like ${ADDRESS_EXAMPLE}.`)
  if (addresses.length === 0) throw usage('the replica has no address', `Use --address, such as ${ADDRESS_EXAMPLE}.`)
  return { kind: 'add', ...part, addresses: [...addresses] }
}

/** Formats a change in a few words. */
export function changeText(change: Change | ProposedChange): string {
  switch (change.kind) {
    case 'add':
      return 'replica' in change
        ? `add replica ${change.replica.id} of ${change.replica.organization}`
        : `add a replica of ${change.organization}`
    case 'remove':
      return `remove replica ${change.replica}`
    case 'rotate':
      return `replace the consensus key of replica ${change.replica}`
    case 'bounds':
      return `set the bounds of a proposal: ${boundsText(change)}`
    case 'admit':
      return `admit ${change.organization} (${change.name}) as ${rolesText(change.roles)}`
    case 'expel':
      return `expel ${change.organization}`
    case 'roles':
      return `change the roles of ${change.organization} to ${rolesText(change.roles)}`
    case 'parameters':
      return `set the parameters of ${change.contract}`
    case 'contract':
      return `run ${change.contract} ${change.version} from height ${change.from}`
  }
}

/** Formats a change with all details that voters need. */
export function changeDetail(change: Change): string {
  const text = changeText(change)
  switch (change.kind) {
    case 'add':
      return `${text}, key ${change.replica.consensusKey}`
    case 'rotate':
      return `${text}: ${change.consensusKey}`
    case 'admit':
      return `${text}; its admin is ${change.admin.name} with ${change.admin.keyType} key ${change.admin.publicKey}`
    case 'parameters':
      return `${text} to ${JSON.stringify(change.values)}`
    case 'contract':
      return `${text}, code ${change.code}`
    default:
      return text
  }
}

export const rolesText = (roles: readonly string[]): string => (roles.length === 0 ? 'no role' : roles.join(', '))
