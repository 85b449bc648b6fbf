import type { Digest, Height, TimeMs } from '../../../protocol/types/index.ts'
import { cell, table } from '../../engine/table.ts'
import type { NewAdmin } from '../records.ts'

/** A decision to deploy a code file under a contract name, or to retire the contract. */
export type Deployment = {
  readonly contract: string
  readonly version: string
  /** SHA-256 of the file. `null` if the contract is retired. */
  readonly code: Digest | null
  /** First height at which the decision applies. */
  readonly from: Height
  readonly proposal: number
  /**
   * Whether this is the first code to run under this name, in which case the contract starts with its initial state.
   */
  readonly isFirst: boolean
}

/** All decisions for each contract name, oldest first. */
export const deployments = table<readonly Deployment[]>('deployments')
/**
 * A short list that replicas read for every block. It holds the deployments that were in effect in the block of the
 * latest decision, followed by the decisions made in that block.
 */
export const deployedNow = cell<readonly Deployment[]>('deployed-code', [])

/** Returns the deployments in effect at a height, sorted by name. */
export function inForceAt(list: readonly Deployment[], height: Height): readonly Deployment[] {
  const newest = new Map(list.filter(({ from }) => from <= height).map((it) => [it.contract, it]))
  return [...newest.values()].filter(({ code }) => code !== null).sort((a, b) => (a.contract < b.contract ? -1 : 1))
}

/** A pending takeover: a new admin who has been approved by vote, but has not taken over the organization yet. */
export type Takeover = {
  /** Id of the organization. */
  readonly organization: string
  readonly admin: NewAdmin
  /** Number of the approved proposal. */
  readonly proposal: number
  /** Block time at which the delay ends, and replicas start to retire the old keys. */
  readonly dueMs: TimeMs
  /** Organizations whose replicas have confirmed that no old keys remain. */
  readonly confirmations: readonly string[]
}

export const takeovers = cell<readonly Takeover[]>('takeovers', [])

/**
 * Maximum number of members retired per `governance.retireKeys` call.
 * @limit members. Beyond the limit: The replicas make further calls.
 */
export const RETIRED_PER_CALL_MAX = 100
