import { Value } from 'typebox/value'
import { EtalonError } from '../../base/errors.ts'
import { type Genesis, type GenesisOrganization, ROLES } from '../../protocol/types/index.ts'
import { Name } from '../engine/argument-types.ts'
import { type Entry, organizationEntries } from './entries.ts'
import { keyProblem } from './keys.ts'

/**
 * Returns the state entries for the founding organizations and their members.
 * @throws EtalonError `identity/bad-genesis` if ids, names or keys are malformed or duplicated, or if an organization
 * has no admin
 */
export function genesisEntries(genesis: Genesis): readonly Entry[] {
  const entries = genesis.organizations.flatMap((organization) => checkedEntries(organization, genesis.createdMs))
  const keys = new Set<string>()
  for (const { key } of entries) {
    if (keys.has(key)) throw bad(`duplicate ${key}`)
    keys.add(key)
  }
  return entries
}

function checkedEntries(organization: GenesisOrganization, timeMs: number): readonly Entry[] {
  const { id, roles, members } = organization
  if (!Value.Check(Name, id)) throw bad(`invalid id of an organization: ${JSON.stringify(id)}`)
  if (roles.some((role) => !ROLES.includes(role))) throw bad(`${id} has an unknown role`)
  if (!members.some(({ kind }) => kind === 'admin')) throw bad(`${id} has no admin`)
  for (const { name: member, keyType, publicKey } of members) {
    if (!Value.Check(Name, member)) throw bad(`invalid name of a member of ${id}: ${JSON.stringify(member)}`)
    const problem = keyProblem(keyType, publicKey)
    if (problem !== undefined) throw bad(`${member} of ${id}: ${problem}`)
  }
  return organizationEntries(organization, { height: 0, timeMs })
}

function bad(message: string): EtalonError {
  return new EtalonError('identity/bad-genesis', `genesis: ${message}`)
}
