import type { Digest, Height } from '../../../protocol/types/index.ts'
import { cell, table } from '../../engine/table.ts'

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
