import { nativeSuite } from '../../base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, type Contract, createRuntime, type Runtime } from '../../contracts/index.ts'
import type { LedgerGenesis } from '../../ledger/index.ts'
import { stateRootOf } from '../../ledger/state/state-tree.ts'
import { sealHeader } from '../../protocol/codec/block.ts'
import { isFormat2 } from '../../protocol/codec/format-2.ts'
import { genesisHeader } from '../../protocol/codec/genesis.ts'
import type { Digest, Genesis } from '../../protocol/types/index.ts'
import { format2GenesisHash } from './format-2-genesis.ts'

/** Returns block 0 and the initial state, which every replica derives from the genesis. */
export function genesisBlock(genesis: Genesis, runtime: Runtime): LedgerGenesis {
  const changes = runtime.genesisState()
  const { sha256 } = nativeSuite
  const header = genesisHeader(sha256, genesis, stateRootOf(sha256, changes), runtime.contractSetHash)
  return { sealed: sealHeader(sha256, header), changes }
}

/**
 * Returns the hash of the header of height 0. A light client needs it to verify the state of a network that has no
 * block yet.
 * @param contracts the contracts that the network's replicas execute
 */
export function genesisHashOf(genesis: Genesis, contracts: readonly Contract[] = BUILT_IN_CONTRACTS): Digest {
  if (isFormat2(genesis)) return format2GenesisHash(genesis)
  const runtime = createRuntime({ contracts, suite: nativeSuite, genesis })
  return genesisBlock(genesis, runtime).sealed.hash
}

/**
 * Returns the client's `genesisHash` option, or an empty object if the genesis names a contract that this release
 * lacks. Only a network with no blocks needs the hash, so the contract runtime is not built until then.
 */
export function genesisHashOption(genesis: Genesis): { readonly genesisHash?: () => Digest } {
  const isKnown = Object.entries(genesis.contracts ?? {}).every(([name, version]) =>
    BUILT_IN_CONTRACTS.some((it) => it.name === name && it.version === version),
  )
  return isKnown ? { genesisHash: () => genesisHashOf(genesis) } : {}
}
