import { fromHex, toHex, utf8 } from '../../../base/bytes.js'
import { hashParts } from '../../../base/crypto/hash-parts.js'
import type { CryptoSuite } from '../../../base/crypto/suite.js'
import type { Digest, Height, TimeMs } from '../../../protocol/types/index.js'

/** The ledger's records of the archives in which gateways keep meter records. See docs/explanation/series.md. */

/** An organization's archive. Only one is current at a time. */
export type ArchiveRecord = {
  readonly organization: string
  /** Numbers start at 1. */
  readonly archive: number
  /** Chosen by the gateway, which uses it to recognize its archive. */
  readonly id: Digest
  readonly opened: { readonly height: Height; readonly timeMs: TimeMs }
  /** `null` for the current archive. */
  readonly ended: ArchiveRecord['opened'] | null
  /** Its newest closing. */
  readonly last: Pick<ClosingRecord, 'closing' | 'root' | 'digest' | 'height' | 'timeMs'> | null
}

/** A closing: the root over the chains of all instruments in an archive. */
export type ClosingRecord = {
  readonly organization: string
  readonly archive: number
  /** Time of the block that opened the archive. */
  readonly openedMs: TimeMs
  /** Numbers start at 1 in each archive. */
  readonly closing: number
  readonly root: Digest
  /** Covers the roots and times of this closing and all earlier ones of its archive. */
  readonly digest: Digest
  /** The block that recorded the closing. */
  readonly height: Height
  readonly timeMs: TimeMs
}

/** The all-zero digest. It precedes the first closing, and is the link of an empty chain. */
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
