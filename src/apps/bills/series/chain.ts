import { concatBytes, fromHex, utf8 } from '../../../base/bytes.ts'
import { hashParts } from '../../../base/crypto/hash-parts.ts'
import type { CryptoSuite } from '../../../base/crypto/index.ts'
import { u64 } from '../../../metrology/rules/pki/archive.ts'
import { judgedTime } from '../../../metrology/rules/pki/record-verdict.ts'
import type { SignedRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { Digest, TimeMs } from '../../../protocol/types/index.ts'

/**
 * The chain of an instrument's records, as gateways build it and verifiers follow it (docs/reference/proofs.md#series).
 */

type Sha256 = CryptoSuite['sha256']

const ENTRY_TAG = utf8('etalon/chain-entry/1\0')
const LINK_TAG = utf8('etalon/chain-link/1\0')

/** Returns the time stored in a record's chain entry: its signed time, or 0 if it has no usable one. */
export const chainTimeOf = (signed: SignedRecord): TimeMs => Math.max(0, judgedTime(signed) ?? 0)

/** Returns the hash of a chain entry. @param leaf the record's leaf hash, from `fleetLeaf` */
export const entryHash = (sha256: Sha256, timeMs: TimeMs, leaf: Uint8Array): Uint8Array =>
  hashParts(sha256, ENTRY_TAG, u64(timeMs), leaf)

export const nextLink = (sha256: Sha256, link: Uint8Array, entry: Uint8Array): Uint8Array =>
  hashParts(sha256, LINK_TAG, link, entry)

/**
 * Returns the value that represents a chain in a closing's Merkle tree. It changes with every closing, so one
 * instrument's proof does not reveal whether its neighbours in the tree have sent any records.
 */
export const chainValue = (closing: number, link: Uint8Array): Uint8Array => concatBytes(u64(closing), link)

/** Decodes a hexadecimal hash that has already been validated. */
export const hashBytes = (hash: Digest): Uint8Array => fromHex(hash, 32) ?? new Uint8Array()

/** The state key of an organization's current archive. */
export const archiveStateKey = (organization: string): string => `pki/archives/${organization}`

export const closingStateKey = (organization: string, archive: number, closing: number): string =>
  `pki/closings/${organization}/${archive}/${closing}`
