import { toHex } from '../../base/bytes.ts'
import { decodeHeader } from '../../protocol/codec/block.ts'
import { type ChangeHash, COMPARED_ITEMS_MAX, type ComparedBlock } from '../../protocol/codec/compared-block.ts'
import type { StateChange } from '../../protocol/ports.ts'
import type { BlockHeader, Digest, SealedHeader } from '../../protocol/types/index.ts'
import type { ReplicaContext } from '../context.ts'

type Sha256 = ReplicaContext['sha256']

/** A block with the results of its execution. */
export interface ExecutedBlock {
  readonly sealed: SealedHeader
  /** Transaction ids, in order. */
  readonly transactions: readonly Digest[]
  /** Encoded receipts, in the same order. */
  readonly receipts: readonly Uint8Array[]
  /** The block's state changes. Absent if the block has been written and its changes are no longer kept in memory. */
  readonly changes?: readonly StateChange[]
}

/** The first differences between two executions of one block. */
export interface BlockDifference {
  /** The first header field that differs, in the order of `HEADER_FIELDS`. */
  readonly field: keyof BlockHeader
  /** Id of the first transaction whose receipts differ. */
  readonly transaction?: Digest
  /** The first state key, in ascending order, that got different values. */
  readonly stateKey?: string
}

/**
 * Header fields in comparison order. Execution inputs come first, because a differing input explains any differing
 * result.
 */
export const HEADER_FIELDS = [
  'height',
  'previous',
  'value',
  'timeMs',
  'contracts',
  'transactions',
  'transactionRoot',
  'receiptRoot',
  'stateRoot',
  'view',
] as const satisfies readonly (keyof BlockHeader)[]

/**
 * Summarizes a block for a peer that compares it with its own: the header, and hashes of the receipts and state
 * changes.
 */
export function summaryOf(sha256: Sha256, { sealed, receipts, changes = [] }: ExecutedBlock): ComparedBlock {
  return {
    height: sealed.header.height,
    header: sealed.bytes,
    receipts: receipts.slice(0, COMPARED_ITEMS_MAX).map((bytes) => toHex(sha256(bytes))),
    changes: ascending(changes)
      .slice(0, COMPARED_ITEMS_MAX)
      .map((change) => hashOf(sha256, change)),
  }
}

/**
 * Compares a local block with a peer's summary of the same height.
 * @param expected hash of the peer's header
 * @returns `undefined` if the summary does not match `expected`, or the headers are equal
 */
export function differenceOf(
  sha256: Sha256,
  own: ExecutedBlock,
  peer: ComparedBlock,
  expected: Digest,
): BlockDifference | undefined {
  const sealed = decodeHeader(sha256, peer.header)
  if (sealed?.hash !== expected) return undefined
  const field = HEADER_FIELDS.find((name) => own.sealed.header[name] !== sealed.header[name])
  if (field === undefined) return undefined
  const mine = summaryOf(sha256, own)
  const at = peer.receipts.findIndex((hash, i) => i < mine.receipts.length && hash !== mine.receipts[i])
  const transaction = own.transactions[at]
  const hasChanges = own.changes !== undefined && peer.changes.length > 0
  const stateKey = hasChanges ? firstKey(mine.changes, peer.changes) : undefined
  return {
    field,
    ...(transaction === undefined ? {} : { transaction }),
    ...(stateKey === undefined ? {} : { stateKey }),
  }
}

/** Formats a difference as a human-readable sentence. */
export function differenceText({ field, transaction, stateKey }: BlockDifference): string {
  const parts = [
    `header field ${field}`,
    ...(transaction === undefined ? [] : [`receipt of transaction ${transaction}`]),
    ...(stateKey === undefined ? [] : [`state key ${JSON.stringify(stateKey)}`]),
  ]
  return `The first difference is in: ${parts.join(', ')}.`
}

/** Redacts the state key in a message built with `differenceText`. */
export const withoutStateKey = (text: string): string =>
  text.replace(/state key "(?:[^"\\]|\\.)*"/g, 'a state key that the log names')

/**
 * Returns the first key at which two sorted change lists differ. A key beyond the end of a truncated list does not
 * count as a difference.
 */
function firstKey(own: readonly ChangeHash[], peer: readonly ChangeHash[]): string | undefined {
  const isCut = (list: readonly ChangeHash[]): boolean => list.length >= COMPARED_ITEMS_MAX
  for (let i = 0; i < Math.max(own.length, peer.length); i++) {
    const [a, b] = [own[i], peer[i]]
    if (a === undefined || b === undefined) return isCut(a === undefined ? own : peer) ? undefined : (a ?? b)?.key
    if (a.key !== b.key) return [a.key, b.key].sort()[0]
    if (a.value !== b.value) return a.key
  }
  return undefined
}

const ascending = (changes: readonly StateChange[]): readonly StateChange[] =>
  [...changes].sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))

const hashOf = (sha256: Sha256, { key, value }: StateChange): ChangeHash =>
  value === undefined ? { key } : { key, value: toHex(sha256(value)) }
