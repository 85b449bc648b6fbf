import { fromUtf8 } from '../../base/bytes.ts'
import { IDENTITY, type MemberRecord, memberRightsText, members } from '../../contracts/identity/model.ts'
import type { Ledger } from '../../protocol/ports.ts'
import type { NodeStatus } from '../api/index.ts'
import type { NodeConfig } from '../config/index.ts'
import type { Finding } from './finding.ts'
import { ownQuery } from './own-api.ts'

/** Reports what the members of the replica's organization may call. */

const WHAT = 'members'
/** Number of members that one query returns. */
const MEMBERS_READ_MAX = 100
/** Number of names that a finding lists. The others are counted. */
const NAMES_SHOWN_MAX = 5

/** Reads the members from a stopped replica's ledger. */
export async function storedMembers(config: NodeConfig, ledger: Ledger): Promise<readonly Finding[]> {
  const { organization } = config.genesisDocument.replicas.find(({ id }) => id === config.replica) ?? config
  if (organization === undefined) return []
  const rows = await ledger.list(`${IDENTITY}/${members.key([organization, ''])}`, MEMBERS_READ_MAX)
  const records = rows.map(({ value }) => JSON.parse(fromUtf8(value) ?? '') as MemberRecord)
  return findingsOf(organization, records)
}

/** Asks a running replica for the members. `doctor` has no credential, so this needs open reads. */
export async function runningMembers(config: NodeConfig, status: NodeStatus): Promise<readonly Finding[]> {
  const { organization, reads } = status
  const page = { organization, limit: MEMBERS_READ_MAX }
  const records = reads === 'open' ? await ownQuery(config, IDENTITY, 'members', page) : undefined
  if (Array.isArray(records)) return findingsOf(organization, records as readonly MemberRecord[])
  const text = `a running replica shows their rights only to a member: ${showCommand(organization)}`
  return [{ what: WHAT, isGood: true, text }]
}

const showCommand = (organization: string): string => `etalon org show ${organization} --members --key FILE`

/** Returns one finding for each set of rights. */
function findingsOf(organization: string, records: readonly MemberRecord[]): readonly Finding[] {
  const active = records.filter(({ retired }) => retired === null)
  const groups = Map.groupBy(active, ({ kind, allow }) => memberRightsText(kind, allow))
  const texts = [...groups].map(([rights, group]) => `${namesText(group)}: ${rights}`)
  if (records.length === MEMBERS_READ_MAX)
    texts.push(`these are only the first ${MEMBERS_READ_MAX}; see ${showCommand(organization)}`)
  return texts.map((text) => ({ what: WHAT, isGood: true, text }))
}

function namesText(group: readonly MemberRecord[]): string {
  const names = group.slice(0, NAMES_SHOWN_MAX).map(({ name }) => name)
  return names.join(', ') + (group.length > names.length ? ` and ${group.length - names.length} more` : '')
}
