import { allPages, membersOf, observersOf, replicasOf, resolveDid } from '../../../apps/operations/index.ts'
import { toHex } from '../../../base/bytes.ts'
import { timeText } from '../../../base/time-text.ts'
import type { AuditEntry } from '../../../contracts/engine/audit.ts'
import {
  callsOf,
  type MemberRecord,
  memberRightsText,
  type OrganizationRecord,
} from '../../../contracts/identity/model.ts'
import type { EtalonClient } from '../../../entries/client.ts'
import { reading } from '../../command.ts'
import { printResult, say, usage } from '../../output.ts'
import { rolesText } from '../../submit/org-change.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { card, columns, indent } from '../../table.ts'

/** Commands that show organizations. Their queries have no proofs, but f + 1 replicas confirm them if possible. */

export const list = reading('list')
  .description('list the organizations with their roles, replicas and observers')
  .action(async (options) => {
    const client = readerOf(options)
    const organizations = await allPages<OrganizationRecord, string>(
      (page) => client.query('identity', 'organizations', page),
      ({ id }) => id,
    )
    const replicas = await replicasOf(client)
    const observers = await observersOf(client)
    const runs = (id: string): readonly string[] => [
      ...(replicas.has(id) ? [`replica ${replicas.get(id)}`] : []),
      ...observers.filter(({ organization }) => organization === id).map(({ replica }) => `observer ${replica}`),
    ]
    const rows = organizations.map((it) => [
      it.id,
      runs(it.id).join(', ') || '-',
      rolesText(it.roles),
      [it.name, ...standing(it)].join('; '),
    ])
    const text = columns([['organization', 'replica', 'roles', 'name'], ...rows])
    printResult(options.json, { organizations: organizations.map((it) => withReplica(it, replicas)), observers }, text)
  })

export const show = reading('show')
  .description('show an organization')
  .argument('<organization>', 'organization id')
  .option('--members', 'also show its members, including retired ones, and their rights')
  .action(async (id, options) => {
    const client = readerOf(options)
    const organization = await client.query('identity', 'organization', { id })
    const replicas = await replicasOf(client)
    const did = `${didPrefix(client)}${id}`
    const members = options.members === true ? await membersOf(client, id) : undefined
    const text = card(`${id}, ${organization.name}`, [
      ['roles', rolesText(organization.roles)],
      ['replica', replicas.has(id) ? `${replicas.get(id)} in the newest view` : 'none, so it cannot vote'],
      ['admins', String(organization.admins)],
      ['did', did],
      ...standing(organization).map((text) => ['status', text] as const),
    ])
    const table = members === undefined ? '' : `\n${indent(membersText(members))}`
    const more = members === undefined ? {} : { members }
    printResult(options.json, { ...withReplica(organization, replicas), did, ...more }, text + table)
  })

const withReplica = (organization: OrganizationRecord, replicas: ReadonlyMap<string, number>) => ({
  ...organization,
  replica: replicas.get(organization.id) ?? null,
})

function membersText(members: readonly MemberRecord[]): string {
  const rows = members.map(({ name, kind, keyType, publicKey, retired, allow }) => [
    name,
    kind,
    `${keyType} ${publicKey}`,
    retired === null ? 'active' : `retired at height ${retired.height}`,
    retired === null ? memberRightsText(kind, allow) : 'none',
  ])
  return columns([['member', 'kind', 'key', 'status', 'rights'], ...rows])
}

/** Describes an organization's expulsion or pending takeover, if any. */
function standing({ ended, frozen }: OrganizationRecord): readonly string[] {
  if (ended !== undefined) return [`expelled at height ${ended.height}, ${timeText(ended.timeMs)}`]
  if (frozen === undefined) return []
  return [`keys frozen by proposal ${frozen.proposal}, a new admin replaces them at ${timeText(frozen.untilMs)}`]
}

const didPrefix = (client: EtalonClient): string => `did:etalon:${toHex(client.light.networkId)}:`

/** Resolves a DID, or the name of an organization or `organization:member` of this network. */
export const did = reading('did')
  .description('resolve a DID to its document')
  .argument('<id>', 'DID; or ORGANIZATION, or ORGANIZATION:MEMBER, of this network')
  .action(async (name, options) => {
    const client = readerOf(options)
    const id = name.startsWith('did:') ? name : didPrefix(client) + name
    const { document, didDocumentMetadata } = await resolveDid(client, id)
    printResult(options.json, { didDocument: document, didDocumentMetadata }, JSON.stringify(document, undefined, 2))
    if (didDocumentMetadata.deactivated) say('the DID is deactivated')
  })

const LOGS = ['identity', 'governance'] as const

/** Lists changes to permissions and settings, oldest first. */
export const audit = reading('audit')
  .description('list changes to rights and parameters, oldest first')
  .argument('[contract]', 'identity or governance (default: both)')
  .action(async (log, options) => {
    const logs = LOGS.filter((known) => log === undefined || known === log)
    if (logs.length === 0) throw usage(`there is no log of ${log}`, `The logs are: ${LOGS.join(', ')}.`)
    const client = readerOf(options)
    const entries: AuditEntry[] = []
    for (const contract of logs) {
      const ask = (page: { limit: number; after?: number }) => client.query(contract, 'audit', page)
      entries.push(...(await allPages(ask, ({ index }) => index)))
    }
    entries.sort((a, b) => a.height - b.height)
    const text = columns(entries.map(auditRow))
    printResult(options.json, { entries }, text === '' ? 'no changes since the genesis' : text)
  })

const auditRow = ({ height, timeMs, organization, member, event, data }: AuditEntry): readonly string[] => [
  String(height),
  timeText(timeMs),
  `${organization}/${member}`,
  event,
  [dataText(organization, member, data), ...grantedRights(event, data)].join(', '),
]

/** Describes the rights that an event grants. They are never truncated. */
function grantedRights(event: string, data: AuditEntry['data']): readonly string[] {
  if (event !== 'identity/enrolled' && event !== 'identity/limited') return []
  const { kind = 'operator', allow, previous } = data as Partial<MemberRecord> & { previous?: readonly string[] }
  const text = (calls: readonly string[] | undefined): string => memberRightsText(kind, callsOf(calls))
  return [`rights: ${previous === undefined ? '' : `${text(previous)} → `}${text(allow)}`]
}

/** Displayed values are truncated to this many characters. */
const VALUE_LENGTH_MAX = 24

/**
 * Formats an event's scalar values, except those that the row already shows. Long values are truncated, and lists and
 * objects appear only with `--json`.
 */
function dataText(organization: string, member: string, data: AuditEntry['data']): string {
  return Object.entries((data ?? {}) as Readonly<Record<string, unknown>>)
    .filter(
      ([name, value]) => !(name === 'by' && value === member) && !(name === 'organization' && value === organization),
    )
    .filter(([, value]) => typeof value !== 'object')
    .map(([name, value]) => `${name} ${cut(String(value))}`)
    .join(', ')
}

const cut = (text: string): string =>
  text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX - 1)}…` : text
