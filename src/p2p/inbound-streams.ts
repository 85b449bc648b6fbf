import type { Connection, Libp2p, Stream } from '@libp2p/interface'
import type { Clock, FrameHandler, TrafficClass } from '../protocol/ports.ts'
import type { ReplicaId, ViewId } from '../protocol/types/index.ts'
import { FrameReader } from './frame-reader.ts'
import { libp2pReceiveEnd } from './libp2p-stream-ends.ts'
import { CHURN_MS_MAX, PRICES_MS, TRAFFIC_CLASSES, VIEWS_RESERVE_MS } from './limits.ts'
import { oneAtATime } from './one-at-a-time.ts'
import type { BanModules, PeerBans } from './peer-bans.ts'
import type { ProtocolIds } from './protocol-ids.ts'
import { serveViews } from './view-stream.ts'

interface InboundModules extends BanModules {
  readonly bans: PeerBans
  readonly protocols: ProtocolIds
  readonly clock: Pick<Clock, 'soon'>
  readonly views: ((after: ViewId) => string) | undefined
  /** Called when a peer begins to write on a connection that it dialled. */
  readonly onReached: (peer: ReplicaId) => void
}

/**
 * Serves the streams that peers open: traffic, pings, and requests for view links.
 *
 * Invariant: frames reach the handler only from admitted peers that are not banned.
 */
export class InboundStreams {
  readonly #modules: InboundModules
  readonly #transferReaders = new Map<ReplicaId, FrameReader>()

  constructor(modules: InboundModules) {
    this.#modules = modules
  }

  async serve(host: Libp2p, onFrame: FrameHandler): Promise<void> {
    const { bans, protocols } = this.#modules
    const handler = oneAtATime(onFrame, (from, bytes) =>
      bans.charge(from, PRICES_MS.message + bytes * PRICES_MS.lostByte),
    )
    for (const traffic of TRAFFIC_CLASSES) {
      const onStream = (stream: Stream, connection: Connection) => this.#onTraffic(stream, connection, traffic, handler)
      await host.handle(protocols[traffic], onStream, { maxInboundStreams: 1, maxOutboundStreams: 1 })
    }
    const onPing = (stream: Stream) => void stream.close().catch(() => {})
    await host.handle(protocols.ping, onPing, { maxInboundStreams: 2, maxOutboundStreams: 2 })
    const onViews = (stream: Stream, connection: Connection) => this.#onViews(stream, connection)
    await host.handle(protocols.views, onViews, { maxInboundStreams: 2, maxOutboundStreams: 2 })
  }

  arrivingBytes(peer: ReplicaId): number {
    return this.#transferReaders.get(peer)?.undeliveredBytes ?? 0
  }

  #onTraffic(stream: Stream, connection: Connection, traffic: TrafficClass, handler: FrameHandler): void {
    const { bans, clock, connections, counters, limits, logger, onReached } = this.#modules
    const from = connections.peerOf(connection)
    if (from === undefined || bans.isBanned(from)) {
      stream.abort(new Error('not a peer'))
      return
    }
    const isFirstUse = connections.use(connection, from)
    if (isFirstUse) onReached(from)
    const onOversize = (): void => {
      logger.warn({ peer: from, traffic }, 'closed a connection: the peer announced an oversized frame')
      bans.ban(from, limits.banMs)
    }
    const options = {
      from,
      traffic,
      handler,
      soon: clock.soon,
      frameBytesMax: limits.frameBytesMax[traffic],
      onOversize,
    }
    const reader = new FrameReader(libp2pReceiveEnd(stream), options, counters)
    if (traffic === 'transfer') this.#transferReaders.set(from, reader)
    stream.addEventListener('close', () => {
      reader.stop()
      if (this.#transferReaders.get(from) === reader) this.#transferReaders.delete(from)
      bans.charge(from, (reader.undeliveredBytes + stream.readBufferLength) * PRICES_MS.lostByte)
    })
  }

  async #onViews(stream: Stream, connection: Connection): Promise<void> {
    const { bans, connections, counters, logger, views } = this.#modules
    const from = connections.peerOf(connection)
    if (views === undefined || from === undefined) return stream.abort(new Error('not a peer'))
    await serveViews(stream, (after) => {
      const startedMs = performance.now()
      bans.charge(from, PRICES_MS.viewsRequest)
      // Check the ban here too, because a banned peer can still open streams on the connection that this replica
      // dialled.
      if (bans.isBanned(from) || bans.budgetLeftMs(from, startedMs) < VIEWS_RESERVE_MS) {
        counters.add('refused.viewsRequest')
        logger.debug({ peer: from }, 'refused a request for view links: the peer is over its budget')
        throw new Error('over budget')
      }
      const answer = views(after)
      // Cap the measured time, so that a pause of this process cannot get a peer banned.
      const ms = Math.min(performance.now() - startedMs, CHURN_MS_MAX / 10)
      bans.charge(from, ms + answer.length * PRICES_MS.lostByte)
      return answer
    })
  }
}
