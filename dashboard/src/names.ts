import type { OrganizationRecord } from '../../src/contracts/identity/model.ts'

/** The names of organizations, as the replica reports them. What the browser has verified also shows their ids. */

let names: ReadonlyMap<string, string> = new Map()

/** Names need not be unique, so one that could be mistaken for another organization is followed by its id. */
export function setNames(organizations: readonly Pick<OrganizationRecord, 'id' | 'name'>[]): void {
  const plain = (text: string): string =>
    text
      .normalize('NFKC')
      .toLowerCase()
      .replace(/[^\p{L}\p{N}]/gu, '')
  const labels = organizations.flatMap(({ id, name }) => [...new Set([id, name].map(plain))])
  const counts = Map.groupBy(labels, (label) => label)
  const isUnique = (name: string): boolean => plain(name) !== '' && counts.get(plain(name))?.length === 1
  names = new Map(organizations.map(({ id, name }) => [id, isUnique(name) ? name : `${name} (${id})`.trim()]))
}

/** Returns an organization's name, or its id if the name is unknown. */
export const nameOf = (id: string): string => names.get(id) ?? id

/** Returns an organization's name followed by its id, for a statement in which only the id is proven. */
export function nameWithId(id: string): string {
  const name = nameOf(id)
  return name === id || name.endsWith(`(${id})`) ? name : `${name} (${id})`
}

/** Whether the built-in contracts keep organizations' ids in a field of this name. */
export const namesOrganization = (field: string): boolean =>
  /^(organizations?|operator|owner|manufacturer|registrar|repairer|by|\w+By|approvals|rejections)$/.test(field)
