import { compareBytes, equalBytes, toHex } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import {
  bitAt,
  EMPTY_HASH,
  stateKeyHash,
  stateLeafHash,
  stateNodeHash,
  stateValueHash,
} from '../../../base/crypto/sparse-merkle.ts'
import type { SeriesClosing } from '../../bills/index.ts'
import { chainValue } from '../../bills/index.ts'
import type { Bucket } from './archive-store.ts'

/**
 * The Merkle tree of a closing. It is hashed like the state tree, but is complete at all levels above its buckets. Each
 * bucket can therefore be built independently, and a proof needs only one bucket.
 */

const { sha256 } = nativeSuite
const HASH_BYTES = 32
const CHAIN_BYTES = 2 * HASH_BYTES

/** The head of an instrument's chain: the hash of the instrument's id, and the last link. */
export type Chain = readonly [keyHash: Uint8Array, link: Uint8Array]

export const keyHashOf = (instrument: string): Uint8Array => stateKeyHash(sha256, instrument)

/** Returns the first bits of a key hash as a number. @param bits at most 24 */
export const prefixOf = ([a = 0, b = 0, c = 0]: Uint8Array, bits: number): number =>
  ((a << 16) | (b << 8) | c) >> (24 - bits)

/** Splits concatenated hashes. */
export function hashesIn(bytes: Uint8Array): Uint8Array[] {
  const hashes: Uint8Array[] = []
  for (let at = 0; at < bytes.length; at += HASH_BYTES) hashes.push(bytes.subarray(at, at + HASH_BYTES))
  return hashes
}

export function chainsIn(bytes: Uint8Array): readonly Chain[] {
  const hashAt = (at: number): Uint8Array => bytes.subarray(at, at + HASH_BYTES)
  return Array.from({ length: bytes.length / CHAIN_BYTES }, (_, i) => [
    hashAt(i * CHAIN_BYTES),
    hashAt(i * CHAIN_BYTES + HASH_BYTES),
  ])
}

/** Returns a bucket's serialized chains and its subtree hash. */
export function buildBucket(
  closing: number,
  bits: number,
  chains: readonly Chain[],
): [row: Uint8Array, hash: Uint8Array] {
  const sorted = chains.toSorted(([a], [b]) => compareBytes(a, b))
  return [Buffer.concat(sorted.flat()), subtree(closing, sorted, bits)]
}

function subtree(closing: number, chains: readonly Chain[], depth: number): Uint8Array {
  const [first] = chains
  if (first === undefined) return EMPTY_HASH
  if (chains.length === 1) return stateLeafHash(sha256, first[0], valueHash(closing, first))
  const [left, right] = halves(chains, depth)
  return stateNodeHash(sha256, subtree(closing, left, depth + 1), subtree(closing, right, depth + 1))
}

const valueHash = (closing: number, [, link]: Chain): Uint8Array => stateValueHash(sha256, chainValue(closing, link))

function halves(chains: readonly Chain[], depth: number): readonly [readonly Chain[], readonly Chain[]] {
  const right = chains.findIndex(([keyHash]) => bitAt(keyHash, depth) === 1)
  return right === -1 ? [chains, []] : [chains.slice(0, right), chains.slice(right)]
}

/** Builds the levels above the buckets. @param hashes the hashes of all buckets, whose count must be a power of two */
export function buildTop(hashes: readonly Uint8Array[]): { root: Uint8Array; branch(prefix: number): Uint8Array } {
  const levels: (readonly Uint8Array[])[] = []
  let level = hashes
  while (level.length > 1) {
    const below = level
    const at = (index: number): Uint8Array => below[index] as Uint8Array
    levels.push(below)
    level = Array.from({ length: below.length / 2 }, (_, i) => stateNodeHash(sha256, at(2 * i), at(2 * i + 1)))
  }
  return {
    root: level[0] ?? EMPTY_HASH,
    branch: (prefix) => Buffer.concat(levels.map((it, up) => it[(prefix >> up) ^ 1] as Uint8Array).reverse()),
  }
}

/** Returns the last link of a chain, or `undefined` if the bucket does not contain the chain. */
export const linkIn = (bucket: Bucket, keyHash: Uint8Array): Uint8Array | undefined =>
  chainsIn(bucket.chains).find(([it]) => equalBytes(it, keyHash))?.[1]

/** Returns the inclusion proof of a chain, or a proof of its absence. */
export function proofIn(closing: number, bucket: Bucket, keyHash: Uint8Array): SeriesClosing['proof'] {
  const hashes = hashesIn(bucket.branch)
  let chains = chainsIn(bucket.chains)
  while (chains.length > 1) {
    const depth = hashes.length
    const [left, right] = halves(chains, depth)
    const [own, other] = bitAt(keyHash, depth) === 0 ? [left, right] : [right, left]
    hashes.push(subtree(closing, other, depth + 1))
    chains = own
  }
  const siblings = hashes.map((hash) => (equalBytes(hash, EMPTY_HASH) ? null : toHex(hash)))
  const [found] = chains
  if (found === undefined || equalBytes(found[0], keyHash)) return { siblings }
  return { siblings, other: { keyHash: toHex(found[0]), valueHash: toHex(valueHash(closing, found)) } }
}
