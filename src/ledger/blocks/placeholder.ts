import { toHex } from '../../base/bytes.ts'
import { EMPTY_HASH } from '../../base/crypto/sparse-merkle.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { sealHeader } from '../../protocol/codec/block.ts'
import { genesisHeader } from '../../protocol/codec/genesis.ts'
import type { Digest, Genesis, SealedHeader } from '../../protocol/types/index.ts'

/**
 * Block 0 depends on the contracts, which only the replica's own program may have. A command that creates a ledger
 * therefore stores a placeholder with an empty state. The first open with the contracts replaces it.
 */

const NO_CONTRACTS: Digest = '00'.repeat(32)

export const placeholderOf = (sha256: CryptoSuite['sha256'], genesis: Genesis): SealedHeader =>
  sealHeader(sha256, genesisHeader(sha256, genesis, toHex(EMPTY_HASH), NO_CONTRACTS))

export const isPlaceholder = (sealed: SealedHeader | undefined): boolean =>
  sealed?.header.height === 0 && sealed.header.contracts === NO_CONTRACTS

/** Returns the hash that the next header must name as its parent, or `undefined` if it is unknown. */
export const parentHashOf = (sealed: SealedHeader | undefined): Digest | undefined =>
  isPlaceholder(sealed) ? undefined : sealed?.hash
