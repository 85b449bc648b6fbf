import type { StateReader } from '../../../protocol/ports.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { viewOf } from '../../engine/block-state.ts'
import { canonicalBytes } from '../../engine/canonical.ts'
import type { StateView } from '../../engine/contract.ts'
import { GOVERNANCE, proposals, register } from '../records.ts'
import { type Deployment, deployedNow, deployments, inForceAt } from './records.ts'

const DEPLOYED_NOW_KEY = `${GOVERNANCE}/${deployedNow.key}`

/**
 * Lets `Runtime.inForce` look up past heights in a newer state. The runtime reads a short list of deployed code, which
 * drops replaced and retired versions. The state also keeps every decision and every approved file, so this class can
 * rebuild the list for any height without reading blocks, which may have been pruned.
 */
export class DeploymentHistory {
  readonly #state: StateReader
  /** All decisions, oldest first within each name. Read on first use. */
  #decisions: readonly Deployment[] | undefined

  /** @param state must not change while this object is in use */
  constructor(state: StateReader) {
    this.#state = state
  }

  /**
   * Returns a view of the state in which the list of deployed contracts is the one that was in effect at `height`. All
   * other keys keep their current values.
   * @throws StateUnreadable
   */
  at(height: Height): StateReader {
    this.#decisions ??= decisionsIn(viewOf(this.#state, GOVERNANCE))
    const list = canonicalBytes(inForceAt(this.#decisions, height))
    return { get: (key) => (key === DEPLOYED_NOW_KEY ? list : this.#state.get(key)) }
  }
}

/**
 * Returns all deployment decisions. A state reader cannot list keys, so the contract names are taken from the
 * proposals, which are numbered and never deleted.
 */
function decisionsIn(state: StateView): readonly Deployment[] {
  const names = new Set<string>()
  const count = register.get(state).proposals
  for (let id = 0; id < count; id++) {
    for (const change of proposals.get(state, id)?.changes ?? []) {
      if (change.kind === 'code') names.add(change.contract)
    }
  }
  return [...names].flatMap((name) => deployments.get(state, name) ?? [])
}
