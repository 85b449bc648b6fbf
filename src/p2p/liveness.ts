import type { Connection } from '@libp2p/interface'
import type { Clock } from '../protocol/ports.ts'
import type { TransportLimits } from './limits.ts'

/**
 * Detects a dead connection, which TCP alone would notice only after many minutes. Every `pingIntervalMs`, it pings the
 * peer by opening a stream that both sides close immediately.
 *
 * `onSilent` is called once if no bytes at all arrive within `pingMsMax`. A ping may be stuck behind bulk data for
 * longer than that, but the peer then sends flow-control credit, which counts as a sign of life.
 *
 * libp2p's own monitor is not used: when it fails to abort a connection, the unhandled rejection stops the process.
 * @returns a function that stops the pings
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
