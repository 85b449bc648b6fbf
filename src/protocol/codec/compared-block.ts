import type { Digest, Height } from '../types/index.ts'
import { digestBytes, isCount, toDigest } from './statements.ts'
import type { wire } from './wire.ts'

/** Maximum number of receipts, and of state changes, in a block comparison (rule N8). */
export const COMPARED_ITEMS_MAX = 1_024
/**
 * Maximum length of a state key in a comparison, in UTF-16 code units. Keys are limited to the same number of bytes, so
 * every valid key fits.
 */
const COMPARED_KEY_LENGTH_MAX = 512

/** A summary of how a replica executed a block. Each list is truncated to `COMPARED_ITEMS_MAX` items. */
export interface ComparedBlock {
  readonly height: Height
  /** Encoded header. */
  readonly header: Uint8Array
  /** SHA-256 of each encoded receipt, in order. */
  readonly receipts: readonly Digest[]
  /** Hashes of the block's state changes, sorted by key. */
  readonly changes: readonly ChangeHash[]
}

export interface ChangeHash {
  readonly key: string
  /** SHA-256 of the value; absent where the block removed the key. */
  readonly value?: Digest
}

const EMPTY = new Uint8Array()

export const comparedToWire = ({ height, header, receipts, changes }: ComparedBlock): wire.Compared.$Properties => ({
  height,
  header,
  receipts: receipts.map(digestBytes),
  changes: changes.map(({ key, value }) => (value === undefined ? { key } : { key, value: digestBytes(value) })),
})

/**
 * Decodes a block summary.
 * @returns `undefined` if it is malformed, or if one of its lists is too long
 */
export function comparedFromWire(carried: wire.Compared.$Properties): ComparedBlock | undefined {
  const { height = 0, header = EMPTY, receipts = [], changes = [] } = carried as Partial<wire.Compared>
  if (!isCount(height) || receipts.length > COMPARED_ITEMS_MAX || changes.length > COMPARED_ITEMS_MAX) return undefined
  const hashes = receipts.map(toDigest)
  const decoded = changes.map(decodeChange)
  if (hashes.includes(undefined) || decoded.includes(undefined)) return undefined
  return { height, header, receipts: hashes as readonly Digest[], changes: decoded as readonly ChangeHash[] }
}

function decodeChange(carried: wire.ChangeHash.$Properties): ChangeHash | undefined {
  const { key = '', value: bytes = EMPTY } = carried as Partial<wire.ChangeHash>
  if (key === '' || key.length > COMPARED_KEY_LENGTH_MAX) return undefined
  if (bytes.length === 0) return { key }
  const value = toDigest(bytes)
  return value && { key, value }
}
