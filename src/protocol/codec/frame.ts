import {
  type BlockRecord,
  type Certificate,
  type Digest,
  type Height,
  LIMITS,
  type TimeMs,
  type ViewId,
} from '../types/index.ts'
import { certificateFromWire, certificateToWire, recordFromWire, recordToWire } from './block.ts'
import {
  type CheckpointReply,
  type CheckpointRequest,
  checkpointReplyFromWire,
  checkpointRequestFromWire,
  checkpointRequestToWire,
} from './checkpoint-frames.ts'
import { type ComparedBlock, comparedFromWire, comparedToWire } from './compared-block.ts'
import { nestInPlace } from './nested.ts'
import { type Deflated, deflatedFromWire, type Piece, pieceFromWire, pieceToWire } from './packed-frames.ts'
import { type Status, statusFromWire, statusToWire } from './peer-status.ts'
import { isTreePath } from './snapshot.ts'
import { digestBytes, isCount, type Sha256, toDigest } from './statements.ts'
import { decodeWire, encodeWire, FIELDS_MAX, wire } from './wire.ts'

export interface FetchRequest {
  readonly batches: readonly Digest[]
  readonly values: readonly Digest[]
  /** First and last height of the requested blocks; 0 for none. */
  readonly fromHeight: Height
  readonly toHeight: Height
  /** Batches that the requester holds. The bodies of the blocks may omit them. */
  readonly held: readonly Digest[]
}

export interface FetchReply {
  /** Encoded batches. */
  readonly batches: readonly Uint8Array[]
  /** Encoded values. */
  readonly values: readonly Uint8Array[]
  readonly blocks: readonly BlockRecord[]
}

export interface SnapshotRequest {
  /** Height of the snapshot; 0 for the newest. */
  readonly height: Height
  readonly manifest: boolean
  /** Paths of the requested chunks. */
  readonly chunks: readonly string[]
  /** First and last height of the blocks requested with their receipts; 0 for none. */
  readonly fromHeight: Height
  readonly toHeight: Height
  /** Requests only the receipts of block `toHeight`, starting at this one (1-based). */
  readonly fromReceipt?: number
}

export interface SnapshotReply {
  readonly height: Height
  /** Encoded manifest; empty if there is none. */
  readonly manifest: Uint8Array
  /** Encoded chunks. */
  readonly chunks: readonly Uint8Array[]
  /** Encoded blocks with their receipts. */
  readonly blocks: readonly Uint8Array[]
}

/**
 * Messages between two replicas. Envelopes, batches, certificates and view links carry their own signatures. Frames
 * have none, and rely on the authenticated transport to identify their sender.
 */
export type Frame =
  | { readonly kind: 'envelope'; readonly bytes: Uint8Array }
  /** @property sequence if present, the receiver acknowledges the batch with this number (rule L9) */
  | { readonly kind: 'batch'; readonly bytes: Uint8Array; readonly sequence?: number }
  | ({ readonly kind: 'deflated' } & Deflated)
  /** @property sequence as for a batch. It is the forwarder's, because the author's is inside the pieces */
  | { readonly kind: 'piece'; readonly piece: Piece; readonly sequence?: number }
  /** What an author gets instead of its own piece, so that it acknowledges the forwarder's transmission too. */
  | { readonly kind: 'mark'; readonly sequence: number }
  /**
   * @property receivedMs when the batch arrived, on the receiver's monotonic clock
   * @property saturated whether the receiver is short of CPU time, so that a delay may not be the line's
   */
  | {
      readonly kind: 'acknowledgement'
      readonly sequence: number
      readonly receivedMs: number
      readonly saturated?: true
    }
  | { readonly kind: 'status'; readonly status: Status }
  | { readonly kind: 'fetch'; readonly request: FetchRequest }
  | { readonly kind: 'reply'; readonly reply: FetchReply }
  | { readonly kind: 'snapshot-request'; readonly request: SnapshotRequest }
  | { readonly kind: 'snapshot-reply'; readonly reply: SnapshotReply }
  | { readonly kind: 'checkpoint-request'; readonly request: CheckpointRequest }
  | { readonly kind: 'checkpoint-reply'; readonly reply: CheckpointReply }
  /** A certificate, sent in response to a late vote or to a peer that has missed votes. The receiver verifies it. */
  | { readonly kind: 'certificate'; readonly certificate: Certificate }
  /** Encoded STOPs of the quorum that installed a regency (rule R3). */
  | { readonly kind: 'installation'; readonly stops: readonly Uint8Array[] }
  /** Two encoded, contradicting messages of one replica (rule R10). */
  | { readonly kind: 'evidence'; readonly first: Uint8Array; readonly second: Uint8Array }
  /** @property timeMs the sender's wall-clock time when it answered the ping */
  | { readonly kind: 'pong'; readonly ping: number; readonly timeMs: TimeMs; readonly isInDoubt?: true }
  /** Requests the newest votes that the sender itself signed in this view (rule T1). */
  | { readonly kind: 'ask'; readonly view: ViewId }
  /**
   * The response to `ask`: the encoded envelopes of the requester's newest ACCEPT and newest STOPDATA, without proofs.
   */
  | { readonly kind: 'told'; readonly view: ViewId; readonly envelopes: readonly Uint8Array[] }
  /**
   * An encoded link to a view started by a recovery, sent to a replica that is still in the previous view (rule T3).
   */
  | { readonly kind: 'recovery'; readonly link: Uint8Array }
  /** Asks a peer how it executed the block with this header hash (rule N8). */
  | { readonly kind: 'compare'; readonly height: Height; readonly header: Digest }
  | { readonly kind: 'compared'; readonly block: ComparedBlock }
  /** Asks a voter for its read index (rule F2). */
  | ({ readonly kind: 'read-question' } & ReadRound)
  | ({ readonly kind: 'read-index'; readonly view: ViewId; readonly height: Height } & ReadRound)

/**
 * Identifies a read-index request by the random instance number of the requester's process (rule T5) and its round
 * counter.
 */
interface ReadRound {
  readonly instance: number
  readonly round: number
}

export function encodeFrame(frame: Frame): Uint8Array {
  switch (frame.kind) {
    case 'envelope':
      return encodeWire(wire.Frame, { envelope: frame.bytes })
    case 'batch':
      return encodeBatchFrame(frame.bytes, frame.sequence ?? null)
    case 'deflated':
      return encodeWire(wire.Frame, { deflated: frame })
    case 'piece':
      return encodeWire(wire.Frame, { piece: pieceToWire(frame.piece), batchSequence: frame.sequence ?? null })
    case 'mark':
      return encodeWire(wire.Frame, { mark: frame.sequence })
    case 'acknowledgement':
      return encodeWire(wire.Frame, { acknowledgement: frame })
    case 'status':
      return encodeWire(wire.Frame, { status: statusToWire(frame.status) })
    case 'fetch':
      return encodeWire(wire.Frame, {
        fetch: {
          batches: frame.request.batches.map(digestBytes),
          values: frame.request.values.map(digestBytes),
          fromHeight: frame.request.fromHeight,
          toHeight: frame.request.toHeight,
          held: frame.request.held.map(digestBytes),
        },
      })
    case 'reply':
      return encodeWire(wire.Frame, {
        reply: {
          batches: frame.reply.batches as Uint8Array[],
          values: frame.reply.values as Uint8Array[],
          blocks: frame.reply.blocks.map(recordToWire),
        },
      })
    case 'snapshot-request':
      return encodeWire(wire.Frame, {
        snapshotRequest: { ...frame.request, chunks: frame.request.chunks as string[] },
      })
    case 'snapshot-reply': {
      const { height, manifest, chunks, blocks } = frame.reply
      const reply = { height, manifest, chunks: chunks as Uint8Array[], blocks: blocks as Uint8Array[] }
      return encodeWire(wire.Frame, { snapshotReply: reply })
    }
    case 'checkpoint-request':
      return encodeWire(wire.Frame, { checkpointRequest: checkpointRequestToWire(frame.request) })
    case 'checkpoint-reply':
      return encodeWire(wire.Frame, { checkpointReply: frame.reply as wire.CheckpointReply.$Properties })
    case 'certificate':
      return encodeWire(wire.Frame, { certificate: certificateToWire(frame.certificate) })
    case 'installation':
      return encodeWire(wire.Frame, { installation: { stops: frame.stops as Uint8Array[] } })
    case 'evidence':
      return encodeWire(wire.Frame, { evidence: { first: frame.first, second: frame.second } })
    case 'pong':
      return encodeWire(wire.Frame, {
        pong: frame.ping,
        pongTimeMs: frame.timeMs,
        pongInDoubt: frame.isInDoubt === true,
      })
    case 'ask':
      return encodeWire(wire.Frame, { ask: { view: frame.view } })
    case 'told':
      return encodeWire(wire.Frame, { told: { view: frame.view, envelopes: frame.envelopes as Uint8Array[] } })
    case 'recovery':
      return encodeWire(wire.Frame, { recovery: frame.link })
    case 'compare':
      return encodeWire(wire.Frame, { compare: { height: frame.height, header: digestBytes(frame.header) } })
    case 'compared':
      return encodeWire(wire.Frame, { compared: comparedToWire(frame.block) })
    case 'read-question':
      return encodeWire(wire.Frame, { readQuestion: frame })
    case 'read-index':
      return encodeWire(wire.Frame, { readIndex: frame })
  }
}

/** The number of `Frame.batch` in etalon.proto. */
const BATCH_FIELD = 2

function encodeBatchFrame(batch: Uint8Array, batchSequence: number | null): Uint8Array {
  const nested = nestInPlace(BATCH_FIELD, batch, () => encodeWire(wire.Frame, { batchSequence }))
  return nested ?? encodeWire(wire.Frame, { batch, batchSequence })
}

/** Decodes a frame and checks its bounds. Returns `undefined` if it is malformed. */
export function decodeFrame(sha256: Sha256, bytes: Uint8Array): Frame | undefined {
  const carried = decodeWire(wire.Frame, bytes, FIELDS_MAX.lists)
  if (carried === undefined) return undefined
  if (carried.envelope) return { kind: 'envelope', bytes: carried.envelope }
  if (carried.batch) return decodeBatchFrame(carried.batch, carried.batchSequence)
  if (carried.acknowledgement) return decodeAcknowledgement(carried.acknowledgement as wire.Acknowledgement)
  if (carried.status) {
    const status = statusFromWire(carried.status as wire.Status)
    return status && { kind: 'status', status }
  }
  if (carried.fetch) return decodeFetch(carried.fetch)
  if (carried.reply) return decodeReply(sha256, carried.reply)
  if (carried.snapshotRequest) return decodeSnapshotRequest(carried.snapshotRequest)
  if (carried.snapshotReply) return decodeSnapshotReply(carried.snapshotReply)
  if (carried.certificate) {
    const certificate = certificateFromWire(carried.certificate)
    return certificate && { kind: 'certificate', certificate }
  }
  if (carried.installation) return decodeInstallation(carried.installation)
  if (carried.evidence) {
    const { first = EMPTY, second = EMPTY } = carried.evidence as { first?: Uint8Array; second?: Uint8Array }
    return { kind: 'evidence', first, second }
  }
  if (carried.recovery) return { kind: 'recovery', link: carried.recovery }
  if (carried.pong) {
    const { pong: ping, pongTimeMs: timeMs } = carried
    if (!isCount(ping) || !isCount(timeMs)) return undefined
    return { kind: 'pong', ping, timeMs, ...(carried.pongInDoubt && { isInDoubt: true }) }
  }
  if (carried.ask) return { kind: 'ask', view: carried.ask.view ?? 0 }
  if (carried.told) return decodeTold(carried.told)
  if (carried.compare) return decodeCompare(carried.compare)
  if (carried.compared) {
    const block = comparedFromWire(carried.compared)
    return block && { kind: 'compared', block }
  }
  if (carried.readQuestion) return decodeRead('read-question', carried.readQuestion)
  if (carried.readIndex) return decodeRead('read-index', carried.readIndex)
  return decodeCheckpointFrame(carried) ?? decodePackedFrame(carried)
}

function decodePackedFrame(carried: wire.Frame): Frame | undefined {
  const { mark, batchSequence: sequence } = carried
  const deflated = carried.deflated && deflatedFromWire(carried.deflated as wire.Deflated)
  if (deflated) return { kind: 'deflated', ...deflated }
  const piece = carried.piece && pieceFromWire(carried.piece as wire.Piece)
  if (piece && isCount(sequence)) return sequence === 0 ? { kind: 'piece', piece } : { kind: 'piece', piece, sequence }
  return mark > 0 && isCount(mark) ? { kind: 'mark', sequence: mark } : undefined
}

function decodeCheckpointFrame({ checkpointRequest, checkpointReply }: wire.Frame.$Properties): Frame | undefined {
  const request = checkpointRequest && checkpointRequestFromWire(checkpointRequest)
  if (request) return { kind: 'checkpoint-request', request }
  const reply = checkpointReply && checkpointReplyFromWire(checkpointReply)
  return reply ? { kind: 'checkpoint-reply', reply } : undefined
}

const EMPTY = new Uint8Array()

function decodeBatchFrame(bytes: Uint8Array, sequence: number): Frame | undefined {
  if (!isCount(sequence)) return undefined
  return sequence === 0 ? { kind: 'batch', bytes } : { kind: 'batch', bytes, sequence }
}

function decodeAcknowledgement({ sequence, receivedMs, saturated }: wire.Acknowledgement): Frame | undefined {
  if (!isCount(sequence) || !isCount(receivedMs)) return undefined
  return { kind: 'acknowledgement', sequence, receivedMs, ...(saturated && { saturated }) }
}

function decodeInstallation({ stops }: wire.Installation.$Properties): Frame | undefined {
  return (stops?.length ?? 0) > LIMITS.replicasMax ? undefined : { kind: 'installation', stops: stops ?? [] }
}

/** Maximum number of envelopes in a `told` frame: one ACCEPT and one STOPDATA. */
const TOLD_ENVELOPES_MAX = 2

function decodeTold({ view, envelopes }: wire.Told.$Properties): Frame | undefined {
  if ((envelopes?.length ?? 0) > TOLD_ENVELOPES_MAX) return undefined
  return { kind: 'told', view: view ?? 0, envelopes: envelopes ?? [] }
}

function decodeRead(kind: 'read-question' | 'read-index', carried: wire.ReadIndex.$Properties): Frame | undefined {
  const { instance = 0, round = 0, view = 0, height = 0 } = carried as Partial<wire.ReadIndex>
  if (![instance, round, height].every(isCount)) return undefined
  return kind === 'read-question' ? { kind, instance, round } : { kind, instance, round, view, height }
}

function decodeCompare(carried: wire.Compare.$Properties): Frame | undefined {
  const { height = 0, header: bytes = EMPTY } = carried as Partial<wire.Compare>
  const header = toDigest(bytes)
  return header === undefined || !isCount(height) ? undefined : { kind: 'compare', height, header }
}

/** Maximum number of batches that a block request may list as already held. */
export const FETCH_HELD_MAX = 1_024

function decodeFetch(carried: wire.FetchRequest.$Properties): Frame | undefined {
  const batches = digests(carried.batches, LIMITS.fetchItemsMax)
  const values = digests(carried.values, LIMITS.fetchItemsMax)
  const held = digests(carried.held, FETCH_HELD_MAX)
  const fromHeight = (carried.fromHeight as number | null) ?? 0
  const toHeight = (carried.toHeight as number | null) ?? 0
  if (batches === undefined || values === undefined || held === undefined) return undefined
  if (!isCount(fromHeight) || !isCount(toHeight)) return undefined
  return { kind: 'fetch', request: { batches, values, fromHeight, toHeight, held } }
}

function digests(carried: readonly Uint8Array[] | null | undefined, max: number): readonly Digest[] | undefined {
  if ((carried?.length ?? 0) > max) return undefined
  const list = (carried ?? []).map(toDigest)
  if (list.includes(undefined)) return undefined
  return list as readonly Digest[]
}

function decodeReply(sha256: Sha256, carried: wire.FetchReply.$Properties): Frame | undefined {
  const { batches, values, blocks } = carried
  if ((batches?.length ?? 0) > LIMITS.fetchItemsMax || (values?.length ?? 0) > LIMITS.fetchItemsMax) return undefined
  if ((blocks?.length ?? 0) > LIMITS.fetchBlocksMax) return undefined
  const records: BlockRecord[] = []
  for (const block of blocks ?? []) {
    const record = recordFromWire(sha256, block)
    if (record === undefined) return undefined
    records.push(record)
  }
  return { kind: 'reply', reply: { batches: batches ?? [], values: values ?? [], blocks: records } }
}

function decodeSnapshotRequest(carried: wire.SnapshotRequest.$Properties): Frame | undefined {
  const { height = 0, fromHeight = 0, toHeight = 0, fromReceipt } = carried as Record<string, number | undefined>
  const chunks = carried.chunks ?? []
  if (!isCount(height) || !isCount(fromHeight) || !isCount(toHeight)) return undefined
  if (chunks.length > LIMITS.fetchItemsMax || !chunks.every(isTreePath)) return undefined
  return {
    kind: 'snapshot-request',
    request: {
      height,
      manifest: carried.manifest ?? false,
      chunks,
      fromHeight,
      toHeight,
      ...(fromReceipt ? { fromReceipt } : {}),
    },
  }
}

function decodeSnapshotReply(carried: wire.SnapshotReply.$Properties): Frame | undefined {
  const { height = 0 } = carried as { height?: number }
  const { manifest = new Uint8Array(), chunks = [], blocks = [] } = carried as Partial<SnapshotReply>
  if (!isCount(height) || chunks.length > LIMITS.fetchItemsMax || blocks.length > LIMITS.fetchBlocksMax)
    return undefined
  return { kind: 'snapshot-reply', reply: { height, manifest, chunks, blocks } }
}
