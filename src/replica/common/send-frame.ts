import { memoize } from '../../base/memoize.ts'
import { encodeFrame, type Frame } from '../../protocol/codec/frame.ts'
import type { Counters, TrafficClass, Transport } from '../../protocol/ports.ts'
import type { ReplicaId } from '../../protocol/types/index.ts'

interface Modules {
  readonly counters: Counters
  readonly transport: Pick<Transport, 'send'>
}

const counterOf = memoize((kind: Frame['kind']) => `frames.${kind}`)

/**
 * Sends a frame to peers. If a peer's outbox is full, the frame is dropped, and the protocol's retransmission makes up
 * for it.
 * @returns the peers for which the frame was queued
 */
export function sendFrame(
  modules: Modules,
  to: readonly ReplicaId[],
  traffic: TrafficClass,
  frame: Frame,
): readonly ReplicaId[] {
  return to.length === 0 ? to : sendEncoded(modules, to, traffic, frame.kind, encodeFrame(frame))
}

/** Like `sendFrame`, for a frame that is encoded already, and perhaps compressed. */
export function sendEncoded(
  { counters, transport }: Modules,
  to: readonly ReplicaId[],
  traffic: TrafficClass,
  kind: Frame['kind'],
  bytes: Uint8Array,
): readonly ReplicaId[] {
  counters.add(counterOf(kind), to.length)
  counters.add('bytes.sent', bytes.length * to.length)
  return to.filter((replica) => transport.send(replica, traffic, bytes))
}

/**
 * Sends a frame to one peer.
 * @returns the number of bytes, or 0 if the transport did not queue the frame, for example because the peer's outbox is
 * full
 */
export function trySendFrame(
  { counters, transport }: Modules,
  to: ReplicaId,
  traffic: TrafficClass,
  frame: Frame,
): number {
  const bytes = encodeFrame(frame)
  const isSent = transport.send(to, traffic, bytes)
  if (!isSent) return 0
  counters.add(counterOf(frame.kind))
  counters.add('bytes.sent', bytes.length)
  return bytes.length
}
