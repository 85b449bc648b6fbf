import type { Genesis, Height } from '../../../protocol/types/index.ts'
import { compareVersions } from '../../engine/next-version.ts'
import type { VersionsRecord } from '../records.ts'

interface Schedule {
  readonly genesis: Genesis
  /** The contract's entry in `contractVersions`. */
  readonly switches: VersionsRecord
  readonly height: Height
}

/**
 * Returns whether the block at a height runs version `least` of a contract, or a later one. Returns `false` if neither
 * the genesis nor a vote specifies a version for that height.
 */
export function isInForce({ genesis, switches, height }: Schedule, contract: string, least: string): boolean {
  const version = switches.findLast(({ from }) => from <= height)?.version ?? genesis.contracts?.[contract]
  return version !== undefined && compareVersions(version, least) >= 0
}
