import { assert } from '../../base/assert.ts'
import type { Contract } from './contract.ts'

/** The changes that a new version makes. Everything else is inherited. `R` is the union of all its refusal codes. */
export type ContractChanges<R extends string = string> = Pick<Contract, 'version'> &
  Partial<Omit<Contract<R>, 'name' | 'version' | 'follows' | 'byVotes' | 'writes'>>

/**
 * Derives a new version of a contract. Methods, queries, events and refusals are merged with the previous version's,
 * replacing any of the same name. A refusal is inherited only if a method or query still lists it. Other fields
 * override their previous values.
 *
 * The new version inherits the previous one's state. Settings approved by vote stay in force, and new settings take
 * their defaults.
 * @throws AssertionFailed if the version is not higher than the previous one
 * @example
 * const weights2 = nextVersion(weights, { version: '1.1.0', methods: { calibrate: stricterCalibrate } })
 */
export function nextVersion(previous: Contract, changes: ContractChanges): Contract {
  const { name, version } = previous
  assert(
    compareVersions(changes.version, version) > 0,
    `${name}: expected a version above ${version}, got ${changes.version}`,
  )
  const methods = { ...previous.methods, ...changes.methods }
  const queries = { ...previous.queries, ...changes.queries }
  // A refusal is inherited only if some method or query still lists it.
  const listed = new Set([...Object.values(methods), ...Object.values(queries)].flatMap(({ refusals }) => refusals))
  const inherited = Object.entries(previous.refusals).filter(([code]) => listed.has(code))
  const refusals = { ...Object.fromEntries(inherited), ...changes.refusals }
  const events = { ...previous.events, ...changes.events }
  return { ...previous, ...changes, follows: version, methods, queries, events, refusals }
}

/** Compares two versions of the form 1.0.0 numerically. */
export function compareVersions(a: string, b: string): number {
  const others = b.split('.').map(Number)
  const differences = a.split('.').map((part, i) => Number(part) - (others[i] ?? 0))
  return differences.find((difference) => difference !== 0) ?? 0
}

/** Returns the last version of each contract in a list, in the order in which the names first occur. */
export const newestVersions = (contracts: readonly Contract[]): readonly Contract[] => [
  ...new Map(contracts.map((contract) => [contract.name, contract])).values(),
]
