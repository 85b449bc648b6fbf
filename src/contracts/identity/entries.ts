import type { GenesisOrganization, Member } from '../../protocol/types/index.ts'
import type { Json, Moment } from '../engine/contract.ts'
import {
  type KeyRecord,
  type MemberRecord,
  memberKeys,
  members,
  type OrganizationRecord,
  organizations,
} from './records.ts'

export interface Entry {
  readonly key: string
  readonly value: Json
}

/** Returns the state entries for a new organization and its members. */
export function organizationEntries({ id, name, roles, members }: GenesisOrganization, at: Moment): readonly Entry[] {
  const admins = members.filter(({ kind }) => kind === 'admin').length
  const organization: OrganizationRecord = { id, name, roles, admins }
  return [
    { key: organizations.key(id), value: organization },
    ...members.flatMap((member) => memberEntries(id, member, at)),
  ]
}

/**
 * Returns the state entries for a new member: its record, and the key record that identifies it in signed transactions.
 */
export function memberEntries(
  organization: string,
  member: Member,
  enrolled: Moment,
  allow?: readonly string[],
): readonly Entry[] {
  const { name, kind, keyType, publicKey } = member
  const key: KeyRecord = { organization, name, kind, keyType, retired: false, ...(allow && { allow }) }
  const record: MemberRecord = {
    organization,
    name,
    kind,
    keyType,
    publicKey,
    enrolled,
    retired: null,
    ...(allow && { allow }),
  }
  return [
    { key: memberKeys.key(publicKey), value: key },
    { key: members.key([organization, name]), value: record },
  ]
}
