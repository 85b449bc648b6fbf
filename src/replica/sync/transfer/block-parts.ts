import { compareBytes } from '../../../base/bytes.ts'
import { leafHash } from '../../../base/crypto/index.ts'
import type { BlockRequest } from '../../../protocol/codec/download.ts'
import {
  decodeBlockPart,
  decodeWholeBlock,
  encodeBlockPart,
  encodeWholeBlock,
  type WholeBlock,
} from '../../../protocol/codec/snapshot.ts'
import type { Sha256 } from '../../../protocol/codec/statements.ts'
import type { BlockRecord, Digest } from '../../../protocol/types/index.ts'
import type { ReplicaContext } from '../../context.ts'
import type { Ingress } from '../../peering/index.ts'
import { openHead, openWhole } from './snapshot-window.ts'

/**
 * Transfers blocks that are too large for one frame, which can happen because no rule bounds a block's receipts (rule
 * T6). The first part, the "head", contains the body and the hash of each receipt. Later parts are checked against
 * those hashes, so they can come from any peer.
 */

/** The largest block that fits into a frame of a transfer, in bytes. */
const WHOLE_BYTES_MAX = 16 * 1024 * 1024 - 64

/** Encodes a whole block, or only its first part (the body and the receipt hashes) if it does not fit in a frame. */
export function wholeOrHead(
  sha256: Sha256,
  block: WholeBlock,
): { readonly bytes: Uint8Array; readonly isWhole: boolean } {
  const bytes = encodeWholeBlock(block)
  if (bytes.length <= WHOLE_BYTES_MAX) return { bytes, isWhole: true }
  return {
    bytes: encodeBlockPart({ record: block.record, leaves: block.receipts.map((it) => leafHash(sha256, it)) }),
    isWhole: false,
  }
}

/**
 * Returns as many receipts as fit, but at least one. Even the largest possible receipt, about 13 MB, fits in a frame.
 */
export function receiptsPart(receipts: readonly Uint8Array[], bytesMax: number): Uint8Array {
  let bytes = 0
  const fitting = receipts.filter(({ length }, i) => {
    bytes += length
    return i === 0 || bytes <= bytesMax
  })
  return encodeBlockPart({ receipts: fitting })
}

/**
 * Reassembles blocks that arrive whole or in parts, and verifies them without executing them.
 *
 * Invariant: at most one block is incomplete at a time, and a receipt is kept only if it matches the hash in that
 * block's verified head.
 */
export class BlockAssembler {
  readonly #context: ReplicaContext
  readonly #ingress: Ingress
  #open:
    | { readonly record: BlockRecord; readonly leaves: readonly Uint8Array[]; readonly receipts: Uint8Array[] }
    | undefined

  constructor(context: ReplicaContext, ingress: Ingress) {
    this.#context = context
    this.#ingress = ingress
  }

  /** The request for the next part, if a block is incomplete. */
  get wanted(): BlockRequest | undefined {
    const height = this.#open?.record.sealed.header.height ?? 0
    return this.#open && { fromHeight: height, toHeight: height, fromReceipt: this.#open.receipts.length + 1 }
  }

  /**
   * Verifies an encoded block, or a part of one.
   * @param expectedOf returns the hash that the block must have, or `undefined` if it is not wanted
   * @returns the block once it is complete, `part` if more must follow, or `undefined` if the bytes are invalid or
   * unwanted
   */
  take(bytes: Uint8Array, expectedOf: (record: BlockRecord) => Digest | undefined): WholeBlock | 'part' | undefined {
    const { sha256 } = this.#context
    const read = decodeBlockPart(sha256, bytes) ?? decodeWholeBlock(sha256, bytes)
    if (read === undefined) return this.#ingress.reject('bad-snapshot')
    if (!('record' in read)) return this.#add(read.receipts)
    const expected = expectedOf(read.record)
    if (expected === undefined) return undefined
    if ('leaves' in read) {
      if (this.#open !== undefined) return this.#ingress.reject('unwanted-reply')
      if (openHead(this.#context, this.#ingress, read, expected) === undefined) return undefined
      this.#open = { ...read, receipts: [] }
      return 'part'
    }
    if (openWhole(this.#context, this.#ingress, read, expected) === undefined) return undefined
    if (this.#open?.record.sealed.hash === expected) this.#open = undefined
    return read
  }

  #add(more: readonly Uint8Array[]): WholeBlock | 'part' | undefined {
    if (this.#open === undefined) return this.#ingress.reject('unwanted-reply')
    const { record, leaves, receipts } = this.#open
    const fits = (it: Uint8Array, i: number): boolean =>
      compareBytes(leafHash(this.#context.sha256, it), leaves[receipts.length + i] ?? new Uint8Array()) === 0
    if (!more.every(fits)) return this.#ingress.reject('bad-snapshot')
    // Copy each receipt. A view would let one small receipt keep a whole padded frame in memory.
    for (const it of more) receipts.push(new Uint8Array(it))
    if (receipts.length < leaves.length) return 'part'
    this.#open = undefined
    return { record, receipts }
  }
}
