import { decodeFrame, encodeFrame, type Frame } from '../../protocol/codec/frame.js'
import type { Sha256 } from '../../protocol/codec/statements.js'
import type { Transport } from '../../protocol/ports.js'
import type { ReplicaId } from '../../protocol/types/index.js'

/** The frames that release 0.9.0 cannot read. */
const UNKNOWN_KINDS: ReadonlySet<Frame['kind']> = new Set(['deflated', 'piece', 'mark'])

/**
 * Makes a replica behave like release 0.9.0 on its links. It neither announces nor learns that anybody unpacks, so it
 * also sends only whole batches.
 * @param onUnknown called in place of the replica, for each frame that it could not read
 */
export function outdated(
  transport: Transport,
  sha256: Sha256,
  onUnknown: (from: ReplicaId, kind: Frame['kind']) => void,
): Transport {
  const asKnown = (frame: Frame | undefined, bytes: Uint8Array): Uint8Array => {
    if (frame?.kind !== 'status') return bytes
    const { unpacks: _, forwards: __, ...status } = frame.status
    return encodeFrame({ kind: 'status', status })
  }
  return {
    start: (handler) =>
      transport.start((from, traffic, bytes) => {
        const frame = decodeFrame(sha256, bytes)
        if (frame !== undefined && UNKNOWN_KINDS.has(frame.kind)) return onUnknown(from, frame.kind)
        return handler(from, traffic, asKnown(frame, bytes))
      }),
    send: (to, traffic, bytes) => transport.send(to, traffic, asKnown(decodeFrame(sha256, bytes), bytes)),
    setPeers: (peers) => transport.setPeers(peers),
    ban: (peer, forMs) => transport.ban(peer, forMs),
    arrivingBytes: (peer) => transport.arrivingBytes?.(peer) ?? 0,
    connected: () => transport.connected(),
    strangers: () => transport.strangers(),
    addresses: () => transport.addresses(),
    counters: () => transport.counters(),
    stop: () => transport.stop(),
  }
}
