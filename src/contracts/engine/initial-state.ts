import type { Genesis } from '../../protocol/types/index.ts'
import { BlockState, TransactionState } from './block-state.ts'
import type { Json } from './contract.ts'
import type { Registered } from './registry.ts'

/** Returns the entries from a contract's `genesis`, with each key prefixed by the contract's name. */
export function genesisEntries({ contract, run }: Registered, genesis: Genesis): readonly (readonly [string, Json])[] {
  // The contract gets a copy, because the replica keeps using the document.
  const entries = run(() => contract.genesis?.(structuredClone(genesis))) ?? []
  return entries.map(({ key, value }) => [`${contract.name}/${key}`, value])
}

/**
 * Returns the initial state of a contract that is added by vote. The changes become part of a block, so they are
 * subject to the same limits as a transaction's.
 * @throws RangeError, NotCanonical
 */
export function addedState(registered: Registered, genesis: Genesis): ReadonlyMap<string, string | undefined> {
  const state = new TransactionState(new BlockState(new Map()))
  for (const [key, value] of genesisEntries(registered, genesis)) state.set(key, value)
  return state.changes ?? new Map()
}
