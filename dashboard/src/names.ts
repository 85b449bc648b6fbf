import type { OrganizationRecord } from '../../src/contracts/identity/records.js'

/** The names of organizations, as the replica reports them. Pages that verify all their content show ids instead. */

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
