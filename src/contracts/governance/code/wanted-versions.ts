import type { StateReader } from '../../../protocol/ports.ts'
import type { ContractVersion, Digest, Height, TimeMs } from '../../../protocol/types/index.ts'
import { viewOf } from '../../engine/block-state.ts'
import type { StateView } from '../../engine/contract.ts'
import { ENGINE } from '../../sandbox/engine.ts'
import { type Change, contractVersions, GOVERNANCE, proposals, register } from '../records.ts'
import { deployedNow, inForceAt } from './records.ts'

/** A contract version that replicas need, or will need if a proposal is approved. */
export interface WantedVersion extends ContractVersion {
  /**
   * First height at which the version executes. For an open proposal, this is the requested height, which approval may
   * move later, or 0 if the proposal deploys code.
   */
  readonly from: Height
  /** Number of the proposal. */
  readonly proposal: number
  /** False while the proposal is open. */
  readonly approved: boolean
}

export const governanceState = (reader: StateReader): StateView => viewOf(reader, GOVERNANCE)

/**
 * Returns the versions in open proposals, and the approved versions that are in effect at this height or later.
 * @param names the contracts whose approved versions to look up
 */
export function wantedVersions(
  reader: StateReader,
  { height, timeMs }: { readonly height: Height; readonly timeMs: TimeMs },
  names: Iterable<string>,
): readonly WantedVersion[] {
  const state = governanceState(reader)
  const approved = [...new Set(names)].flatMap((name) => {
    const all = contractVersions.get(state, name) ?? []
    const current = all.findLastIndex(({ from }) => from <= height)
    return all.slice(Math.max(0, current)).map((version) => ({ name, ...version, approved: true }))
  })
  const proposed = proposedChanges(state, timeMs).flatMap(({ change, proposal }) => {
    if (change.kind !== 'contract') return []
    const { contract: name, version, code, from } = change
    return [{ name, version, code, from, proposal, approved: false }]
  })
  return [...approved, ...proposed]
}

/** Returns the deployed contracts, and those in open proposals. Replicas need the sandbox for them. */
export function wantedCode(reader: StateReader, timeMs: TimeMs): readonly WantedVersion[] {
  const state = governanceState(reader)
  const deployed = inForceAt(deployedNow.get(state), Number.MAX_SAFE_INTEGER)
  const approved = deployed.map(({ contract: name, version, code, from, proposal }) => {
    return { name, version, code: code as Digest, engine: ENGINE, from, proposal, approved: true }
  })
  const proposed = proposedChanges(state, timeMs).flatMap(({ change, proposal }) => {
    if (change.kind !== 'code') return []
    const { contract: name, version, code } = change
    return [{ name, version, code, engine: ENGINE, from: 0, proposal, approved: false }]
  })
  return [...approved, ...proposed]
}

/** Returns the changes of the open proposals that have not expired. */
function proposedChanges(
  state: StateView,
  timeMs: TimeMs,
): readonly { readonly change: Change; readonly proposal: number }[] {
  const open = register.get(state).open.filter(({ expiresMs }) => expiresMs >= timeMs)
  return open.flatMap(({ id }) => (proposals.get(state, id)?.changes ?? []).map((change) => ({ change, proposal: id })))
}
