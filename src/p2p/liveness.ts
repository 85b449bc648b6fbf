import type { Connection } from '@libp2p/interface'
import type { Clock } from '../protocol/ports.js'
import type { TransportLimits } from './limits.js'

/**
 * Pings the peer every `pingIntervalMs` by opening a stream that both sides close at once. Without it, TCP would notice
 * a vanished peer only after many minutes. Calls `onSilent` once when nothing at all arrives within `pingMsMax`.
 * A ping may queue behind bulk data for longer, but then the peer returns credit for that data. The returned
 * function stops the watch.
 *
 * libp2p's own monitor is not used: when it fails to abort a connection, the unhandled rejection stops the process.
 */
export function watchLiveness(
  connection: Connection,
  protocol: string,
  modules: { readonly limits: TransportLimits; readonly clock: Pick<Clock, 'after'> },
  receivedBytes: () => number,
  onSilent: () => void,
): () => void {
  const { limits, clock } = modules
  let cancel = clock.after(limits.pingIntervalMs, ask)
  let ended = false

  function ask(): void {
    const bytesBefore = receivedBytes()
    const deadline = new AbortController()
    const cancelTimer = clock.after(limits.pingMsMax, () => deadline.abort())
    cancel = () => {
      cancelTimer()
      deadline.abort()
    }
    void connection.newStream(protocol, { signal: deadline.signal }).then(
      async (stream) => {
        cancelTimer()
        if (!ended) cancel = clock.after(limits.pingIntervalMs, ask)
        await stream.close().catch(() => {})
      },
      () => {
        cancelTimer()
        if (ended) return
        if (receivedBytes() === bytesBefore) onSilent()
        else cancel = clock.after(limits.pingIntervalMs, ask)
      },
    )
  }

  return () => {
    ended = true
    cancel()
  }
}
