/**
 * How a saved state is cut into chunks, as docs/reference/proofs.md specifies. Ledgers hold roots in this format, so it
 * must never change.
 */
import { utf8 } from '../../../../base/bytes.ts'
import { MIB } from '../../../../base/units.ts'
import type { Digest } from '../../../../protocol/types/index.ts'

export const CHUNK_BYTES = MIB
/** Precedes a chunk in its hash, and in its file. */
export const CHUNK_TAG = utf8('etalon/checkpoint-chunk/1\0')
const NAME_BYTES = 32
const SIZE_BYTES = 8

/**
 * Maximum size of the state that a replicated service saves.
 * @limit bytes. Beyond the limit: The service misses the checkpoint, says so, and keeps running.
 */
export const CHECKPOINT_BYTES_MAX = 64 * 1024 ** 3

/** The expected length of each chunk, by name. */
export type ChunkLengths = ReadonlyMap<Digest, number>

export const encodeNames = (names: readonly Digest[]): Uint8Array => Buffer.from(names.join(''), 'hex')

export function decodeNames(bytes: Uint8Array): Digest[] {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const nameAt = (i: number): Digest => buffer.toString('hex', i * NAME_BYTES, (i + 1) * NAME_BYTES)
  return Array.from({ length: Math.floor(bytes.length / NAME_BYTES) }, (_, i) => nameAt(i))
}

/** The chunk whose name is the root. */
export interface Head {
  readonly size: number
  /** The chunks of the index, which lists those of the state. */
  readonly index: readonly Digest[]
}

export function encodeHead({ size, index }: Head): Uint8Array {
  const prefix = Buffer.alloc(SIZE_BYTES)
  prefix.writeBigUInt64BE(BigInt(size))
  return Buffer.concat([prefix, encodeNames(index)])
}

/** Returns the length of the index of a state. */
export const indexBytesOf = (size: number, chunkBytes: number): number => Math.ceil(size / chunkBytes) * NAME_BYTES

export const headBytesOf = (size: number, chunkBytes: number): number =>
  SIZE_BYTES + indexBytesOf(indexBytesOf(size, chunkBytes), chunkBytes)

/** @returns `undefined` if the chunk is not a head */
export function decodeHead(bytes: Uint8Array, chunkBytes: number): Head | undefined {
  if (bytes.length < SIZE_BYTES) return undefined
  const size = Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0))
  if (size > CHECKPOINT_BYTES_MAX || bytes.length !== headBytesOf(size, chunkBytes)) return undefined
  return { size, index: decodeNames(bytes.subarray(SIZE_BYTES)) }
}

/** Returns the lengths of the chunks into which `size` bytes were cut. */
export const lengthsOf = (names: readonly Digest[], size: number, chunkBytes: number): ChunkLengths =>
  new Map(names.map((name, i) => [name, Math.min(chunkBytes, size - i * chunkBytes)]))
