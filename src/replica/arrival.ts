import type { CarriedMessage } from '../protocol/codec/consensus.ts'
import type { Frame } from '../protocol/codec/frame.ts'
import type { TrafficClass } from '../protocol/ports.ts'
import type { Digest, ReplicaId } from '../protocol/types/index.ts'
import type { Unpacked } from './common/deflation.ts'
import type { FrameClass } from './options.ts'
import type { Restored } from './ordering/index.ts'

/**
 * Budget class of each kind of frame. An envelope's class depends on the message inside it, and a malformed frame's
 * class on the stream that carried it.
 */
const CLASSES: Readonly<Record<Exclude<Frame['kind'], 'envelope'>, FrameClass>> = {
  batch: 'batches',
  deflated: 'batches',
  piece: 'batches',
  mark: 'batches',
  acknowledgement: 'votes',
  status: 'status',
  pong: 'status',
  fetch: 'pulls',
  reply: 'pulls',
  'snapshot-request': 'pulls',
  'snapshot-reply': 'pulls',
  'checkpoint-request': 'pulls',
  'checkpoint-reply': 'pulls',
  certificate: 'proofs',
  installation: 'proofs',
  evidence: 'proofs',
  ask: 'pulls',
  told: 'proofs',
  recovery: 'proofs',
  compare: 'pulls',
  compared: 'pulls',
  'read-question': 'pulls',
  'read-index': 'pulls',
}
const CLASSES_OF_STREAMS: Readonly<Record<TrafficClass, FrameClass>> = {
  consensus: 'votes',
  batch: 'batches',
  transfer: 'pulls',
}

/** A decoded frame, with the information needed to charge its sender for CPU time (rule P3). */
export interface Arrival {
  readonly from: ReplicaId
  readonly traffic: TrafficClass
  readonly of: FrameClass
  readonly bytes: number
  readonly frame: Frame | undefined
  readonly carried: CarriedMessage | undefined
  readonly decodedMs: number
  /**
   * Whether the handling time is exempt from the usual charge, because it is useful first-time work or is charged
   * elsewhere.
   */
  isFirst: boolean
  /** Whether the whole frame is exempt from the charge, because it is a requested reply that its job takes for free. */
  isFree: boolean
  /**
   * Header hash of the frame's newest block, if it is above the final height. The charge is refunded if that block is
   * adopted.
   */
  brought: Digest | undefined
  /** The frame that this piece has completed. */
  restored: Restored | undefined
}

export function arrivalOf(
  from: ReplicaId,
  traffic: TrafficClass,
  { frame, bytes }: Unpacked,
  decodedMs: number,
  carried?: CarriedMessage,
): Arrival {
  const of = classOf(frame, carried, traffic)
  const outcome = { isFirst: false, isFree: false, brought: undefined, restored: undefined }
  return { from, traffic, of, bytes, frame, carried, decodedMs, ...outcome }
}

function classOf(frame: Frame | undefined, carried: CarriedMessage | undefined, traffic: TrafficClass): FrameClass {
  if (frame !== undefined && frame.kind !== 'envelope') return CLASSES[frame.kind]
  const kind = carried?.signed.message.kind
  if (frame === undefined || kind === undefined) return CLASSES_OF_STREAMS[traffic]
  return kind === 'stop-data' || kind === 'sync' ? 'proofs' : 'votes'
}
