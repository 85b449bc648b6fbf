import type { Finality, SealedHeader, ViewLink } from '../types/index.ts'
import { certificateToWire, decodeHeader, decodeReceipt, finalityFromWire } from './block.ts'
import type { ProvenReceipt } from './proven-receipt.ts'
import type { Sha256 } from './statements.ts'
import { decodeViewLinks, encodeViewLinks } from './view-links.ts'
import { decodeWire, encodeWire, FIELDS_MAX, wire } from './wire.ts'

/**
 * The streaming channel between a client and a replica: binary messages over a WebSocket. The client numbers its
 * transactions and may have many in flight. Answers are grouped by block, with header and certificate sent once.
 */
export interface ChannelSubmission {
  /** A 32-bit reference number that the client chooses, and that the replica echoes in its answer. */
  readonly ref: number
  /** Encoded transaction. */
  readonly transaction: Uint8Array
}

export interface ChannelRequest {
  readonly submissions: readonly ChannelSubmission[]
  /** Whether the client can work out the audit paths inside a run of receipts (see crypto/shared-paths.ts). */
  readonly takesSharedPaths: boolean
}

export interface ChannelRefusal {
  readonly ref: number
  readonly code: string
  readonly detail: string
  /** How long to wait before retrying, in ms, or 0 if the replica does not suggest a retry. */
  readonly retryAfterMs: number
}

export interface ChannelBlock {
  readonly sealed: SealedHeader
  readonly finality: Finality
  readonly receipts: readonly ChannelReceipt[]
}

export interface ChannelReceipt {
  readonly ref: number
  readonly index: number
  /** Encoded receipt. */
  readonly receipt: Uint8Array
  /** Empty inside a run of receipts, if the client takes shared paths. */
  readonly path: readonly Uint8Array[]
}

export interface ChannelAnswer {
  readonly blocks: readonly ChannelBlock[]
  readonly refusals: readonly ChannelRefusal[]
  /** The view links needed to verify these blocks, except those already sent on this channel. */
  readonly views?: readonly ViewLink[]
}

/**
 * Maximum size of a channel message from a client.
 * @limit bytes. Beyond the limit: The channel is closed.
 */
export const CHANNEL_MESSAGE_BYTES_MAX = 4 * 1024 * 1024
/**
 * Maximum number of transactions in one channel message from a client.
 * @limit transactions. Beyond the limit: The channel is closed.
 */
export const CHANNEL_SUBMISSIONS_MAX = 4_096

export function encodeChannelRequest(submissions: readonly ChannelSubmission[], takesSharedPaths = false): Uint8Array {
  return encodeWire(wire.ChannelRequest, { submit: submissions as ChannelSubmission[], sharedPaths: takesSharedPaths })
}

/** Decodes a client's message. Returns `undefined` if it is malformed. */
export function decodeChannelRequest(bytes: Uint8Array): ChannelRequest | undefined {
  const carried = decodeWire(wire.ChannelRequest, bytes, FIELDS_MAX.lists)
  if (carried === undefined || carried.submit.length > CHANNEL_SUBMISSIONS_MAX) return undefined
  const submissions = carried.submit.map(({ ref, transaction }) => ({
    ref: ref ?? 0,
    transaction: transaction ?? new Uint8Array(),
  }))
  return { submissions, takesSharedPaths: carried.sharedPaths }
}

export function encodeChannelAnswer(answer: ChannelAnswer): Uint8Array {
  return encodeWire(wire.ChannelReply, {
    blocks: answer.blocks.map(({ sealed, finality, receipts }) => ({
      header: sealed.bytes,
      finality: certificateToWire(finality.certificate),
      headers: finality.headers.map(({ bytes }) => bytes),
      receipts: receipts as { ref: number; index: number; receipt: Uint8Array; path: Uint8Array[] }[],
    })),
    refusals: answer.refusals as ChannelRefusal[],
    ...(answer.views === undefined ? {} : { views: encodeViewLinks(answer.views) }),
  })
}

/** Decodes a replica's message. Returns `undefined` if it is malformed. Its content is not verified yet. */
export function decodeChannelAnswer(sha256: Sha256, bytes: Uint8Array): ChannelAnswer | undefined {
  const carried = decodeWire(wire.ChannelReply, bytes, FIELDS_MAX.bulk)
  if (carried === undefined) return undefined
  const blocks: ChannelBlock[] = []
  for (const block of carried.blocks) {
    const sealed = decodeHeader(sha256, block.header ?? new Uint8Array())
    const certificate = finalityFromWire(block.finality)
    const headers = (block.headers ?? []).flatMap((bytes) => decodeHeader(sha256, bytes) ?? [])
    if (sealed === undefined || certificate === undefined) return undefined
    const receipts = (block.receipts ?? []).map(({ ref, index, receipt, path }) => ({
      ref: ref ?? 0,
      index: index ?? 0,
      receipt: receipt ?? new Uint8Array(),
      path: path ?? [],
    }))
    blocks.push({ sealed, finality: { headers, certificate }, receipts })
  }
  const refusals = carried.refusals.map(({ ref, code, detail, retryAfterMs }) => ({
    ref: ref ?? 0,
    code: code ?? '',
    detail: detail ?? '',
    retryAfterMs: retryAfterMs ?? 0,
  }))
  if (carried.views.length === 0) return { blocks, refusals }
  const views = decodeViewLinks(sha256, carried.views)
  return views && { blocks, refusals, views }
}

/**
 * Converts a receipt that arrived over the channel to the form that the client stores.
 * @param path its complete audit path
 */
export function provenFromChannel(
  block: ChannelBlock,
  carried: ChannelReceipt,
  path: readonly Uint8Array[],
): ProvenReceipt | undefined {
  const receipt = decodeReceipt(carried.receipt)
  if (receipt === undefined) return undefined
  const { sealed, finality } = block
  return { receipt, receiptBytes: carried.receipt, index: carried.index, path, sealed, finality }
}
