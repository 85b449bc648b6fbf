import { type BlockRecord, type FinalityCertificate, LIMITS, type SealedHeader } from '../types/index.ts'
import { certificateToWire, decodeHeader, finalityFromWire, recordFromWire, recordToWire } from './block.ts'
import type { Sha256 } from './statements.ts'
import { decodeWire, encodeWire, FIELDS_MAX, wire } from './wire.ts'

/** A subtree of the state tree, as listed in a manifest. */
export interface ChunkRoot {
  /**
   * The subtree's path from the root, with one hexadecimal digit per four tree levels. The empty path is the whole
   * tree.
   */
  readonly path: string
  /** Hash of the subtree (32 bytes), or its only leaf: key hash and value hash (64 bytes). */
  readonly slot: Uint8Array
}

/** Contents of a snapshot. The certificate proves its header, and the header's state root proves the chunks. */
export interface SnapshotManifest {
  readonly sealed: SealedHeader
  readonly finality: FinalityCertificate
  /** Ascending by path; together they cover the whole state. */
  readonly chunks: readonly ChunkRoot[]
  /** Encoded links from the genesis to the view of the certificate (view-links.ts). */
  readonly views: Uint8Array
}

export interface StateRow {
  readonly key: string
  readonly value: Uint8Array
}

/** All rows of a subtree of the state. */
export interface StateChunk {
  readonly path: string
  readonly rows: readonly StateRow[]
}

/** A block together with its receipts, for a replica that stores the block without executing it. */
export interface WholeBlock {
  readonly record: BlockRecord
  /** The encoded receipts, in execution order. */
  readonly receipts: readonly Uint8Array[]
}

export const isTreePath = (text: string): boolean => /^[0-9a-f]{0,64}$/.test(text)

export function encodeManifest({ sealed, finality, chunks, views }: SnapshotManifest): Uint8Array {
  return encodeWire(wire.SnapshotManifest, {
    header: sealed.bytes,
    finality: certificateToWire(finality),
    chunks: chunks as ChunkRoot[],
    views,
  })
}

/**
 * Decodes a manifest, checking only its form and the order of its chunks. The caller verifies the content against the
 * certificate and the state root.
 */
export function decodeManifest(sha256: Sha256, bytes: Uint8Array): SnapshotManifest | undefined {
  const carried = decodeWire(wire.SnapshotManifest, bytes, FIELDS_MAX.bulk)
  const sealed = carried && decodeHeader(sha256, carried.header)
  const finality = finalityFromWire(carried?.finality)
  if (carried === undefined || sealed === undefined || finality === undefined) return undefined
  if (carried.chunks.length > LIMITS.snapshotChunksMax) return undefined
  const chunks: ChunkRoot[] = []
  for (const { path = '', slot } of carried.chunks) {
    if (path === null || !isTreePath(path) || (slot?.length !== 32 && slot?.length !== 64)) return undefined
    const last = chunks.at(-1)
    // The paths must be in ascending order, and no chunk's subtree may lie inside another's.
    if (last !== undefined && (path <= last.path || path.startsWith(last.path))) return undefined
    chunks.push({ path, slot })
  }
  return { sealed, finality, chunks, views: carried.views }
}

export function encodeChunk({ path, rows }: StateChunk): Uint8Array {
  return encodeWire(wire.StateChunk, { path, rows: rows as StateRow[] })
}

export function decodeChunk(bytes: Uint8Array): StateChunk | undefined {
  const carried = decodeWire(wire.StateChunk, bytes, FIELDS_MAX.bulk)
  if (carried === undefined || !isTreePath(carried.path)) return undefined
  const rows = carried.rows.map(({ key, value }) => ({ key: key ?? '', value: value ?? new Uint8Array() }))
  return { path: carried.path, rows }
}

/**
 * Returns whether a chunk is so large that a correct replica would have split it. Check this before hashing the chunk,
 * which could take seconds.
 */
export function isOversized({ rows }: StateChunk): boolean {
  const bytes = rows.reduce((sum, { key, value }) => sum + key.length + value.length, 0)
  return rows.length > 1 && bytes > LIMITS.snapshotChunkBytesMax
}

export function encodeWholeBlock({ record, receipts }: WholeBlock): Uint8Array {
  return encodeWire(wire.WholeBlock, { record: recordToWire(record), receipts: receipts as Uint8Array[] })
}

export function decodeWholeBlock(sha256: Sha256, bytes: Uint8Array): WholeBlock | undefined {
  const carried = decodeWire(wire.WholeBlock, bytes, FIELDS_MAX.lists)
  const record = carried?.record && recordFromWire(sha256, carried.record)
  if (carried === undefined || record === undefined || record === null) return undefined
  return { record, receipts: carried.receipts }
}

/**
 * The first part of an oversized block: its header and body, with the receipts' Merkle leaf hashes in place of the
 * receipts.
 */
export interface BlockHead {
  readonly record: BlockRecord
  readonly leaves: readonly Uint8Array[]
}

/** One part of a block that is too large for a single frame. It contains at least one receipt or receipt hash. */
export type BlockPart = BlockHead | { readonly receipts: readonly Uint8Array[] }

const LEAF_BYTES = 32

export function encodeBlockPart(part: BlockPart): Uint8Array {
  if ('receipts' in part) return encodeWire(wire.WholeBlock, { receipts: part.receipts as Uint8Array[] })
  return encodeWire(wire.WholeBlock, { record: recordToWire(part.record), leaves: part.leaves as Uint8Array[] })
}

/** Decodes one part of an oversized block. Returns `undefined` for a whole block or malformed bytes. */
export function decodeBlockPart(sha256: Sha256, bytes: Uint8Array): BlockPart | undefined {
  const { record: carried, leaves = [], receipts = [] } = decodeWire(wire.WholeBlock, bytes, FIELDS_MAX.lists) ?? {}
  if (!carried) return receipts.length > 0 ? { receipts } : undefined
  if (leaves.length === 0 || leaves.some(({ length }) => length !== LEAF_BYTES)) return undefined
  const record = recordFromWire(sha256, carried)
  return record && { record, leaves }
}
