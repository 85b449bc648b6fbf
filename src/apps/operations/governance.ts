import type { CoreClient } from '../../client/index.ts'
import { PAGE_MAX } from '../../contracts/engine/argument-types.ts'
import { contractVersions, GOVERNANCE, isInForce, type VersionsRecord } from '../../contracts/governance/model.ts'
import type { MemberRecord } from '../../contracts/identity/model.ts'

/** Reads a network's organizations, members and contract versions. */

/** Fetches all pages of a listing. @param key returns the cursor that continues after an entry */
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

/** Maps each organization to the id of its replica in the newest view. */
export async function replicasOf(client: CoreClient): Promise<ReadonlyMap<string, number>> {
  const { replicas } = await client.query('governance', 'view', {})
  return new Map(replicas.map(({ organization, id }) => [organization, id]))
}

export const membersOf = (client: CoreClient, organization: string): Promise<readonly MemberRecord[]> =>
  allPages<MemberRecord, string>(
    (page) => client.query('identity', 'members', { organization, ...page }),
    ({ name }) => name,
  )

const LISTS = ['verificationMethod', 'authentication', 'assertionMethod'] as const
type DidDocument = Record<(typeof LISTS)[number], readonly unknown[]>

/** Resolves a DID document, merging the keys from all its pages. */
export async function resolveDid(client: CoreClient, id: string) {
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

export const runsGovernance = (client: CoreClient, least: string): Promise<boolean> =>
  runsVersion(client, GOVERNANCE, least)

/** Returns whether the next block runs this version of a contract, or a later one. */
export async function runsVersion(client: CoreClient, contract: string, least: string): Promise<boolean> {
  const { genesis } = client.light
  const { value = [], height } = await client.state(`${GOVERNANCE}/${contractVersions.key(contract)}`)
  return isInForce({ genesis, switches: value as VersionsRecord, height: height + 1 }, contract, least)
}
