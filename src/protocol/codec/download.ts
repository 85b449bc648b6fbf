/**
 * Tells the kinds of download apart on the wire. Backfill and repair have no frames of their own. They use snapshot
 * requests, which every release serves, and mark them with a snapshot height that cannot occur. Peers echo that height
 * without interpreting it.
 */
import type { Height } from '../types/index.ts'
import type { Frame, SnapshotRequest } from './frame.ts'

export type Purpose = 'catch-up' | 'snapshot' | 'backfill' | 'repair' | 'checkpoint'
export type RequestFrame = Extract<Frame, { kind: 'fetch' | 'snapshot-request' | 'checkpoint-request' }>
export type ReplyFrame = Extract<Frame, { kind: 'reply' | 'snapshot-reply' | 'checkpoint-reply' }>
export type BlockRequest = Pick<SnapshotRequest, 'fromHeight' | 'toHeight' | 'fromReceipt'>

/** Marks a repair. In a manifest request, the same height means the newest snapshot. */
const REPAIR_HEIGHT = 0
/** Heights from this one up are backfill's request ids. */
const BACKFILL_HEIGHT_MIN = 2 ** 52

/** Builds a request for parts of the snapshot at `height`. */
export function snapshotRequest(height: Height, parts: Partial<SnapshotRequest>): SnapshotRequest {
  return { height, manifest: false, chunks: [], fromHeight: 0, toHeight: 0, ...parts }
}

const frameOf = (request: SnapshotRequest): RequestFrame => ({ kind: 'snapshot-request', request })

/** Requests the manifest of the peer's newest snapshot. */
export const manifestFrame = (): RequestFrame => frameOf(snapshotRequest(0, { manifest: true }))

export const snapshotFrame = (height: Height, parts: Partial<SnapshotRequest>): RequestFrame =>
  frameOf(snapshotRequest(height, parts))

export const repairFrame = (blocks: BlockRequest): RequestFrame => snapshotFrame(REPAIR_HEIGHT, blocks)

/** @param id distinguishes the reply from those to earlier requests */
export const backfillFrame = (id: number, blocks: BlockRequest): RequestFrame =>
  snapshotFrame(BACKFILL_HEIGHT_MIN + id, blocks)

/** Returns the kind of download that a request or a reply belongs to. */
export function purposeOf(frame: RequestFrame | ReplyFrame): Purpose {
  if (frame.kind === 'fetch' || frame.kind === 'reply') return 'catch-up'
  if (frame.kind === 'checkpoint-request' || frame.kind === 'checkpoint-reply') return 'checkpoint'
  const { height } = frame.kind === 'snapshot-request' ? frame.request : frame.reply
  if (height >= BACKFILL_HEIGHT_MIN) return 'backfill'
  const wantsManifest = frame.kind === 'snapshot-request' && frame.request.manifest
  return height === REPAIR_HEIGHT && !wantsManifest ? 'repair' : 'snapshot'
}

/** Returns whether a reply belongs to this request, and not to an earlier one or to another download. */
export function isReplyTo(sent: RequestFrame, received: ReplyFrame): boolean {
  if (sent.kind === 'fetch')
    return received.kind === 'reply' && received.reply.blocks[0]?.sealed.header.height === sent.request.fromHeight
  if (sent.kind === 'checkpoint-request')
    return received.kind === 'checkpoint-reply' && received.reply.id === sent.request.id
  if (received.kind !== 'snapshot-reply') return false
  if (sent.request.manifest) return purposeOf(received) === 'snapshot'
  return received.reply.height === sent.request.height && received.reply.manifest.length === 0
}
