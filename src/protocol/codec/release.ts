import { fromHex, toHex } from '../../base/bytes.ts'
import {
  CONTRACT_NAME,
  CONTRACT_VERSION,
  CONTRACT_VERSIONS_MAX,
  type ContractVersion,
  VERSION_LENGTH_MAX,
} from '../types/index.ts'
import type { wire } from './wire.ts'

/** The software that a replica claims to run. */
export interface Release {
  readonly version: string
  /** The contract versions that the replica has, excluding the built-in ones from release 0.1.0. */
  readonly contracts: readonly ContractVersion[]
  /** Set if the replica cannot run deployed code. */
  readonly lacksSandbox?: true
}

/** Allowed characters in a peer's release version, which is displayed in terminals and web pages. */
const RELEASE_VERSION = /^[0-9][0-9A-Za-z.+-]*$/

export const releaseToWire = ({ version, contracts, lacksSandbox }: Release): wire.Release.$Properties => ({
  version,
  contracts: contracts.map((contract) => ({ ...contract, code: fromHex(contract.code) ?? null })),
  ...(lacksSandbox && { lacksSandbox }),
})

export function releaseFromWire(carried: wire.Release.$Properties): Release | undefined {
  const version = carried.version ?? ''
  const isVersion = (text: string, form: RegExp): boolean => text.length <= VERSION_LENGTH_MAX && form.test(text)
  if (!isVersion(version, RELEASE_VERSION) || (carried.contracts?.length ?? 0) > CONTRACT_VERSIONS_MAX) return undefined
  const contracts: ContractVersion[] = []
  for (const { name, version, code } of carried.contracts ?? []) {
    if (!name || !version || code?.length !== 32) return undefined
    if (!CONTRACT_NAME.test(name) || !isVersion(version, CONTRACT_VERSION)) return undefined
    contracts.push({ name, version, code: toHex(code) })
  }
  return { version, contracts, ...(carried.lacksSandbox === true ? { lacksSandbox: true } : {}) }
}
