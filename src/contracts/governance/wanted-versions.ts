import type { StateReader } from '../../protocol/ports.js'
import type { ContractVersion, Height, TimeMs } from '../../protocol/types/index.js'
import { viewOf } from '../engine/block-state.js'
import type { StateView } from '../engine/contract.js'
import { contractVersions, GOVERNANCE, proposals, register } from './records.js'

/** A version that replicas need, or will need if a proposal is approved. */
export interface WantedVersion extends ContractVersion {
  /** First height that it executes. Approval may still move that of an open proposal. */
  readonly from: Height
  readonly proposal: number
  readonly approved: boolean
}

export const governanceState = (reader: StateReader): StateView => viewOf(reader, GOVERNANCE)

/**
 * Returns the versions in open proposals, and the approved ones that execute this height or a later one.
 * @param names contracts whose approved versions are looked up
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
  const open = register.get(state).open.filter(({ expiresMs }) => expiresMs >= timeMs)
  const proposed = open.flatMap(({ id: proposal }) =>
    (proposals.get(state, proposal)?.changes ?? []).flatMap((change) => {
      if (change.kind !== 'contract') return []
      const { contract: name, version, code, from } = change
      return [{ name, version, code, from, proposal, approved: false }]
    }),
  )
  return [...approved, ...proposed]
}
