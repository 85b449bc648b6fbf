import type { EtalonClient } from '../../client/index.js'
import { PAGE_MAX } from '../../contracts/engine/argument-types.js'
import { compareVersions } from '../../contracts/engine/next-version.js'
import { contractVersions, GOVERNANCE, type VersionsRecord } from '../../contracts/governance/records.js'
import type { MemberRecord } from '../../contracts/identity/records.js'

/** Reads what a network knows about its organizations and its rules. */

/** Returns all entries of a listing, page by page. @param key returns the position after an entry */
export async function allPages<T, K>(
  ask: (page: { limit: number; after?: K }) => Promise<readonly T[]>,
  key: (entry: T) => K,
): Promise<readonly T[]> {
  const entries: T[] = []
  for (;;) {
    const last = entries.at(-1)
    const page = await ask({ limit: PAGE_MAX, ...(last === undefined ? {} : { after: key(last) }) })
    entries.push(...page)
    if (page.length < PAGE_MAX) return entries
  }
}

/** Returns the replica ids of the newest view by organization. */
export async function replicasOf(client: EtalonClient): Promise<ReadonlyMap<string, number>> {
  const { replicas } = await client.query('governance', 'view', {})
  return new Map(replicas.map(({ organization, id }) => [organization, id]))
}

export const membersOf = (client: EtalonClient, organization: string): Promise<readonly MemberRecord[]> =>
  allPages<MemberRecord, string>(
    (page) => client.query('identity', 'members', { organization, ...page }),
    ({ name }) => name,
  )

const LISTS = ['verificationMethod', 'authentication', 'assertionMethod'] as const
type DidDocument = Record<(typeof LISTS)[number], readonly unknown[]>

/** Returns the document of a DID with the keys of all its pages. */
export async function resolveDid(client: EtalonClient, id: string) {
  const first = await client.query('identity', 'did', { id })
  let { next } = first
  const document = { ...(first.didDocument as DidDocument) }
  while (next !== null) {
    const page = await client.query('identity', 'did', { id, after: next })
    const more = page.didDocument as DidDocument
    for (const list of LISTS) document[list] = [...document[list], ...more[list]]
    next = page.next
  }
  return { document, didDocumentMetadata: first.didDocumentMetadata }
}

export const runsGovernance = (client: EtalonClient, least: string): Promise<boolean> =>
  runsVersion(client, GOVERNANCE, least)

/** Returns whether the next block runs this version of a contract, or a later one. */
export async function runsVersion(client: EtalonClient, contract: string, least: string): Promise<boolean> {
  const { genesis } = client.light
  const { value = [], height } = await client.state(`${GOVERNANCE}/${contractVersions.key(contract)}`)
  const version =
    (value as VersionsRecord).findLast(({ from }) => from <= height + 1)?.version ?? genesis.contracts?.[contract]
  return version !== undefined && compareVersions(version, least) >= 0
}
