import type { FrameHandler } from '../protocol/ports.ts'
import type { ReplicaId } from '../protocol/types/index.ts'
import type { PerClass } from './limits.ts'

/**
 * Wraps a handler so that each peer has at most one frame in progress per traffic class, and drops any others. A reader
 * pauses its own stream, so extra frames can only come from a new stream. Without this, a peer could evade
 * back-pressure by resetting its streams.
 */
export function oneAtATime(handler: FrameHandler, onDrop: (from: ReplicaId, bytes: number) => void): FrameHandler {
  const paused: PerClass<Set<ReplicaId>> = { consensus: new Set(), batch: new Set(), transfer: new Set() }
  return (from, traffic, frame) => {
    if (paused[traffic].has(from)) return onDrop(from, frame.length)
    const pending = handler(from, traffic, frame)
    if (!(pending instanceof Promise)) return
    paused[traffic].add(from)
    return pending.finally(() => paused[traffic].delete(from))
  }
}
