import { fromHex, toHex, utf8 } from '../../../base/bytes.ts'
import { hashParts } from '../../../base/crypto/hash-parts.ts'
import type { CryptoSuite } from '../../../base/crypto/suite.ts'
import type { Digest, Height, TimeMs } from '../../../protocol/types/index.ts'

/** The ledger's records of the archives in which gateways keep meter records. See docs/explanation/series.md. */

/** An organization's archive. Only one is current at a time. */
export type ArchiveRecord = {
  readonly organization: string
  /** The archive's number within its organization, starting at 1. */
  readonly archive: number
  /** An id that the gateway chooses, and uses to recognize its archive. */
  readonly id: Digest
  readonly opened: { readonly height: Height; readonly timeMs: TimeMs }
  /** The block in which the archive ended, or `null` for the current archive. */
  readonly ended: ArchiveRecord['opened'] | null
  /** Its newest closing. */
  readonly last: Pick<ClosingRecord, 'closing' | 'root' | 'digest' | 'height' | 'timeMs'> | null
}

/**
 * A closing: a checkpoint of an archive. It records the Merkle root over the hash chains of all the archive's
 * instruments.
 */
export type ClosingRecord = {
  readonly organization: string
  readonly archive: number
  /** Time of the block that opened the archive. */
  readonly openedMs: TimeMs
  /** The closing's number within its archive, starting at 1. */
  readonly closing: number
  readonly root: Digest
  /** A hash over the roots and times of this closing and all earlier closings of its archive. */
  readonly digest: Digest
  /** The block that recorded the closing. */
  readonly height: Height
  readonly timeMs: TimeMs
}

/** The all-zero digest. It stands in for the predecessor of the first closing, and for the link of an empty chain. */
export const NO_DIGEST: Digest = '0'.repeat(64)

const CLOSING_TAG = utf8('etalon/closing/1\0')

/** Returns a closing's digest. @param previous the previous closing's digest */
export function closingDigest(sha256: CryptoSuite['sha256'], previous: Digest, root: Digest, timeMs: TimeMs): Digest {
  return toHex(hashParts(sha256, CLOSING_TAG, fromHex(previous + root) ?? new Uint8Array(), u64(timeMs)))
}

/** Encodes a count in eight bytes, big-endian. */
export function u64(count: number): Uint8Array {
  const bytes = new Uint8Array(8)
  for (let at = 7, rest = count; rest > 0; at--, rest = Math.floor(rest / 256)) bytes[at] = rest % 256
  return bytes
}
