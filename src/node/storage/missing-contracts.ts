import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { isInEveryRelease } from '../../contracts/code-hashes.ts'
import { contractVersions, deployments } from '../../contracts/governance/model.ts'
import { BUILT_IN_CONTRACTS, type Runtime } from '../../contracts/index.ts'
import { isPlaceholder } from '../../ledger/index.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import type { Ledger, StateReader } from '../../protocol/ports.ts'
import {
  CONTRACT_NAME,
  CONTRACT_VERSION,
  CONTRACT_VERSIONS_MAX,
  type ContractVersion,
  type Genesis,
  type SealedHeader,
} from '../../protocol/types/index.ts'

/**
 * Works out which contract is missing, for error messages. A header only holds a hash of the contract set, so this
 * module uses the state, and a list that the replica saves in its data folder.
 */

const NOTE = 'contracts.json'
/** The state prefix that belongs to no contract. */
const LANES = 'lanes'

type Named = Omit<ContractVersion, 'code'>

/** Returns the contract versions that are not part of every release, so that another installation may lack them. */
export const addedVersions = ({ versions }: Runtime): readonly ContractVersion[] =>
  versions.filter((version) => !isInEveryRelease(version))

/**
 * Saves the result of `addedVersions` for the runtime that the replica opened its ledger with. The list is only used
 * for error messages.
 */
export function noteContracts(data: string, added: readonly ContractVersion[]): void {
  const path = join(data, NOTE)
  const text = `${JSON.stringify(added, undefined, 2)}\n`
  if (existsSync(path) ? readFileSync(path, 'utf8') !== text : added.length > 0) replaceFile(path, text)
}

/** Returns what `noteContracts` has saved. */
export function noted(data: string): readonly ContractVersion[] {
  try {
    const entries = JSON.parse(readFileSync(join(data, NOTE), 'utf8')) as readonly ContractVersion[]
    return entries.filter(({ name, version }) => CONTRACT_NAME.test(name) && CONTRACT_VERSION.test(version))
  } catch {
    return []
  }
}

/** Returns whether a runtime has the contract sets that a ledger's block 0 and newest block were executed with. */
export function hasContractsOf(ledger: Ledger, runtime: Runtime): boolean {
  const first = ledger.header(0)
  if (!isPlaceholder(first) && first?.header.contracts !== runtime.contractSetHash) return false
  return hasContractsAt(ledger.tip(), ledger, runtime)
}

/** Returns whether a runtime has the contract set of a block. @param state the state just after that block */
export function hasContractsAt(sealed: SealedHeader, state: StateReader, runtime: Runtime): boolean {
  if (isPlaceholder(sealed)) return true
  try {
    return runtime.inForce(sealed.header.height, state).hash === sealed.header.contracts
  } catch (error) {
    if (error instanceof EtalonError && error.code === 'runtime/contract-missing') return false
    throw error
  }
}

export const isBuiltInName = (name: string): boolean => BUILT_IN_CONTRACTS.some((it) => it.name === name)

/**
 * Returns whether custom contracts explain why a runtime does not fit a ledger. Otherwise this release is too old, or a
 * header is wrong.
 */
export async function lacksCustomContracts(genesis: Genesis, ledger: Ledger, runtime: Runtime): Promise<boolean> {
  const founded = Object.entries(genesis.contracts ?? {}).map(([name, version]) => ({ name, version }))
  const lacking = [...founded, ...(await approvedVersions(ledger))].filter(
    (needed) => !runtime.versions.some((it) => isSameVersion(it, needed)),
  )
  if (lacking.some(({ name }) => isBuiltInName(name))) return false
  return lacking.length > 0 || ledger.header(0)?.header.contracts !== runtime.contractSetHash
}

/**
 * Returns a message that names the contracts that a ledger needs and a runtime lacks. Call it when their contract sets
 * differ.
 */
export async function missingContractsText(data: string, ledger: Ledger, runtime: Runtime): Promise<string> {
  const has = ({ name, version }: Named): boolean =>
    runtime.versions.some((it) => it.name === name && it.version === version)
  const versions = [...noted(data), ...(await approvedVersions(ledger))].filter((version) => !has(version))
  const named = [...runtime.versions, ...versions].map(({ name }) => name)
  const wasDeployed = (name: string): boolean => ledger.get(`governance/${deployments.key(name)}`) !== undefined
  const others = (await ownersOfState(ledger)).filter(
    (name) => name !== LANES && !named.includes(name) && !wasDeployed(name),
  )
  const missing = [...new Set(versions.map(({ name, version }) => `${name} ${version}`)), ...others]
  if (missing.length > 0) return `the ledger needs the contract ${missing.join(' and ')}, which is missing`
  return changedContractsText(noted(data), runtime)
}

const isSameVersion = (a: Named, b: Named): boolean => a.name === b.name && a.version === b.version

/** Names the custom contracts that differ from those of the last start, or all of them if that is not known. */
function changedContractsText(before: readonly ContractVersion[], runtime: Runtime): string {
  const listed = (versions: readonly Named[]): string => versions.map((it) => `${it.name} ${it.version}`).join(', ')
  const edited = runtime.versions.filter((now) => before.some((it) => isSameVersion(it, now) && it.code !== now.code))
  if (edited.length > 0)
    return `the declaration of ${listed(edited)} has changed since this ledger was last opened; a change needs a new version, or a new network`
  const own = runtime.versions.filter((version) => !BUILT_IN_CONTRACTS.some((it) => isSameVersion(it, version)))
  const unseen = own.filter(({ name }) => !before.some((it) => it.name === name))
  if (before.length > 0 && unseen.length > 0)
    return `the ledger was created without ${listed(unseen)}; a contract that is added later must be marked byVotes`
  return own.length === 0
    ? 'the ledger needs a contract that is not built in, and its module is missing'
    : `the ledger was created with contracts other than ${listed(own)}: one is missing, changed, in another order, or new and not marked byVotes`
}

/** Returns the approved contract versions that have taken effect by the ledger's newest block. */
async function approvedVersions(ledger: Ledger): Promise<readonly Named[]> {
  const prefix = `governance/${contractVersions.key('')}`
  const { height } = ledger.tip().header
  return (await ledger.list(prefix, CONTRACT_VERSIONS_MAX)).flatMap(({ key, value }) => {
    const approved = JSON.parse(new TextDecoder().decode(value)) as readonly { version: string; from: number }[]
    return approved
      .filter(({ from }) => from <= height)
      .map(({ version }) => ({ name: key.slice(prefix.length), version }))
  })
}

/** Returns the distinct first segments of all state keys, using one read per segment. */
async function ownersOfState(ledger: Ledger): Promise<readonly string[]> {
  const names: string[] = []
  while (names.length < CONTRACT_VERSIONS_MAX) {
    // Skip the remaining keys of the last segment. `0` is the character that sorts right after `/`.
    const [next] = await ledger.list('', 1, names.length === 0 ? undefined : `${names.at(-1)}0`)
    if (next === undefined) break
    names.push(next.key.slice(0, next.key.indexOf('/')))
  }
  return names
}
