import { hash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { fleetLeaf } from '../../records/index.ts'
import type { Accepted, Anchored, PageLeaves, Single } from './rows.ts'

/**
 * Compares a stored record with its hashes, because LevelDB verifies no checksum when it reads, and PostgreSQL need
 * not. Rows written up to release 0.9.0 have no checksums, so only their leaf hash or their receipt is compared.
 */

export const LEAF_BYTES = 32
export const CHECKSUM_BYTES = 4

/** Covers what a leaf hash lacks. It covers the signature too, so that it is no help in guessing an erased record. */
export function checksumOf({
  id,
  instrument,
  key,
  stream,
  counter,
  timeMs,
  source,
  receivedMs,
  record,
}: Accepted): number {
  const content = [record.format, record.message, record.signature, record.counter, record.timeMs, record.clock]
  return crc32(JSON.stringify([id, instrument, key, stream, counter, timeMs, source, receivedMs, content]))
}

export function checksumsOf(records: readonly Accepted[]): Buffer {
  const bytes = Buffer.alloc(CHECKSUM_BYTES * records.length)
  for (const [index, it] of records.entries()) bytes.writeUInt32BE(checksumOf(it), CHECKSUM_BYTES * index)
  return bytes
}

export const anchorChecksumOf = ({ transaction, height, timeMs, receipt }: Anchored): number =>
  crc32(receipt, crc32(`${transaction} ${height} ${timeMs}`))

/** Runs a task on a row that may have any shape, and returns `undefined` if it fails. */
export function unlessMalformed<T>(task: () => T): T | undefined {
  try {
    return task()
  } catch {
    return undefined
  }
}

export const isIntactAnchor = (it: Anchored): boolean =>
  unlessMalformed(() => it.checksum === undefined || it.checksum === anchorChecksumOf(it)) === true

/** The hashes of a page's records. They outlive the page, so they also serve for its records in runs. */
export class PageHashes {
  readonly leaves: Buffer
  readonly checksums: Buffer | undefined

  constructor({ leaves, checksums }: PageLeaves) {
    this.leaves = Buffer.from(leaves, 'base64')
    this.checksums = checksums === undefined ? undefined : Buffer.from(checksums, 'base64')
  }

  leaf(index: number): Buffer {
    return this.leaves.subarray(LEAF_BYTES * index, LEAF_BYTES * (index + 1))
  }

  hasLeafOf(it: Accepted, index: number): boolean {
    return unlessMalformed(() => this.leaf(index).equals(fleetLeaf(nativeSuite.sha256, it))) === true
  }

  hasChecksumOf(it: Accepted, index: number): boolean {
    return unlessMalformed(() => this.checksums?.readUInt32BE(CHECKSUM_BYTES * index) === checksumOf(it)) === true
  }

  matches(it: Accepted, index: number): boolean {
    return this.hasLeafOf(it, index) && (this.checksums === undefined || this.hasChecksumOf(it, index))
  }
}

/** Returns whether a record is the one that a single's row describes. It may be that row itself, or its copy in a run. */
export function matchesSingle(it: Accepted, { checksum, anchored }: Single): boolean {
  const matches = (): boolean => {
    if (checksum !== undefined) return checksum === checksumOf(it)
    // The replicas check the signature of a record that has no receipt yet.
    return anchored === undefined || anchored.receipt.includes(hash('sha256', it.record.message))
  }
  return unlessMalformed(matches) === true
}
