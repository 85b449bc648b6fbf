import { concatBytes, fromHex, hexOfRange, toHex, utf8, wordsOf } from '../../base/bytes.ts'
import { HASH_LENGTH, hashEach, hashHex, hashParts, joined } from '../../base/crypto/hash-parts.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { memoize } from '../../base/memoize.ts'
import { NodeBuffer } from '../../base/node-buffer.ts'
import { slabBytes } from '../../base/slab.ts'
import type { Digest, Height, MessageKind, Regency, ViewId } from '../types/index.ts'

/**
 * The exact bytes that are signed and hashed. Each kind of input starts with its own tag, so no signature or digest is
 * valid in another context. Every statement in this file also covers the network id, either directly or through a
 * transaction id.
 */
export type Sha256 = CryptoSuite['sha256']

const KIND_NUMBERS: Readonly<Record<MessageKind | 'batch', number>> = {
  propose: 1,
  write: 2,
  accept: 3,
  stop: 5,
  'stop-data': 6,
  sync: 7,
  batch: 8,
}

const KINDS = new Map(Object.entries(KIND_NUMBERS).map(([kind, number]) => [number, kind as MessageKind | 'batch']))

export const kindNumber = (kind: MessageKind | 'batch'): number => KIND_NUMBERS[kind]
export const kindOfNumber = (number: number): MessageKind | 'batch' | undefined => KINDS.get(number)

const STATEMENT_TAG = utf8('etalon/consensus/2')
const STATEMENT_LENGTH = STATEMENT_TAG.length + 32 + 4 + 1 + 8 + 8 + 32 + 32

export interface Statement {
  readonly view: ViewId
  readonly kind: MessageKind | 'batch'
  /** 0 if not applicable (batch). */
  readonly regency: Regency
  /** 0 if not applicable (stop, stop-data, sync, batch). */
  readonly height: Height
  readonly digest: Digest
  /** The header hash, for an ACCEPT. */
  readonly header?: Digest
}

/** The vote that the signers of a certificate signed. */
export type CertifiedVote = Omit<Statement, 'height'> & { readonly cid: Height }

/**
 * The bytes that a replica signs: tag, network id (32), view (u32), kind (u8), regency (u64), height (u64), digest
 * (32), header hash (32, zero except for ACCEPT). Integers are big-endian.
 */
export function statementBytes(networkId: Uint8Array, statement: Statement | CertifiedVote): Uint8Array {
  const out = slabBytes(STATEMENT_LENGTH)
  let at = STATEMENT_TAG.length
  out.set(STATEMENT_TAG)
  out.set(networkId, at)
  at += 32
  writeInteger(out, at, 4, statement.view)
  out[at + 4] = kindNumber(statement.kind)
  at += 5
  writeInteger(out, at, 8, statement.regency)
  writeInteger(out, at + 8, 8, 'cid' in statement ? statement.cid : statement.height)
  out.set(votedDigestBytes(statement.digest), at + 16)
  if (statement.header !== undefined) out.set(votedDigestBytes(statement.header), at + 48)
  return out
}

/** Writes a non-negative integer into zeroed bytes, big-endian. */
function writeInteger(out: Uint8Array, at: number, length: number, value: number): void {
  let rest = value
  for (let i = length - 1; i >= 0 && rest > 0; i--) {
    out[at + i] = rest % 256
    rest = Math.floor(rest / 256)
  }
}

/** Returns a domain-separation tag as zero-terminated UTF-8. */
const tagBytes = memoize((tag: string) => utf8(`${tag}\0`))

/** SHA-256(tag || 0x00 || parts). */
export function taggedHash(sha256: Sha256, tag: string, ...parts: readonly Uint8Array[]): Uint8Array {
  return hashParts(sha256, tagBytes(tag), ...parts)
}

function taggedDigest(sha256: Sha256, tag: string, ...parts: readonly Uint8Array[]): Digest {
  return hashHex(sha256, joined(tagBytes(tag), ...parts))
}

export const valueDigest = (sha256: Sha256, bytes: Uint8Array): Digest => taggedDigest(sha256, 'etalon/value/1', bytes)

export const batchDigest = (sha256: Sha256, networkId: Uint8Array, body: Uint8Array): Digest =>
  taggedDigest(sha256, 'etalon/batch/1', networkId, body)

export const bodyDigest = (sha256: Sha256, body: Uint8Array): Digest => taggedDigest(sha256, 'etalon/message/1', body)

export const headerHash = (sha256: Sha256, bytes: Uint8Array): Digest => taggedDigest(sha256, 'etalon/header/1', bytes)

const TRANSACTION_TAG = utf8('etalon/transaction/1\0')
const SIGNATURE_TAG = utf8('etalon/transaction-signature/1\0')

/** Id of a transaction: SHA-256(tag || network id || body). */
export function transactionId(sha256: Sha256, networkId: Uint8Array, body: Uint8Array): Uint8Array {
  return hashParts(sha256, TRANSACTION_TAG, networkId, body)
}

/** Like `transactionId`, but returns the id in hexadecimal. */
export function transactionDigest(sha256: Sha256, networkId: Uint8Array, body: Uint8Array): Digest {
  return hashHex(sha256, joined(TRANSACTION_TAG, networkId, body))
}

/**
 * Returns the id of each transaction, like `transactionDigest`, but computes the hashes in one batch, which is faster.
 */
export function transactionDigests(sha256: Sha256, networkId: Uint8Array, bodies: readonly Uint8Array[]): Digest[] {
  const ids = slabBytes(bodies.length * HASH_LENGTH)
  hashEach(sha256, concatBytes(TRANSACTION_TAG, networkId), bodies, ids)
  return bodies.map((_, i) => hexOfRange(ids, i * HASH_LENGTH, (i + 1) * HASH_LENGTH))
}

/** The bytes that a client signs: tag || transaction id. */
export function transactionStatement(id: Uint8Array): Uint8Array {
  return concatBytes(SIGNATURE_TAG, id)
}

/** The 32 bytes of a digest. */
export function digestBytes(digest: Digest): Uint8Array {
  const bytes = NodeBuffer === undefined ? fromHex(digest, 32) : NodeBuffer.from(digest, 'hex')
  if (bytes === undefined || bytes.length !== 32)
    throw new RangeError(`expected a digest of 64 hexadecimal characters, got ${digest}`)
  return bytes
}

let lastVoted: readonly { readonly digest: Digest; readonly bytes: Uint8Array }[] = []

/**
 * Like `digestBytes`, but caches the last two results, because all votes on a block use the same two digests. The
 * result is shared, so the caller must not modify it.
 */
function votedDigestBytes(digest: Digest): Uint8Array {
  for (const voted of lastVoted) if (voted.digest === digest) return voted.bytes
  const bytes = digestBytes(digest)
  lastVoted = [{ digest, bytes }, ...lastVoted.slice(0, 1)]
  return bytes
}

/** Decodes many digests into one contiguous array, which is three times faster than decoding them one by one. */
export function joinedDigests(digests: readonly Digest[]): Int32Array {
  const text = digests.join('')
  const bytes = NodeBuffer === undefined ? fromHex(text) : NodeBuffer.from(text, 'hex')
  if (bytes?.length !== 32 * digests.length) throw new RangeError('expected digests of 64 hexadecimal characters')
  return wordsOf(bytes)
}

/** Parses a digest field. Returns `undefined` unless it has 32 bytes. */
export function toDigest(bytes: Uint8Array): Digest | undefined {
  return bytes.length === 32 ? toHex(bytes) : undefined
}

export const isCount = (value: number): boolean => Number.isSafeInteger(value) && value >= 0
