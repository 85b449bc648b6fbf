import type { Connection, Stream } from '@libp2p/interface'
import type { Clock, Logger } from '../protocol/ports.ts'
import type { ReplicaInfo } from '../protocol/types/index.ts'
import { hasObserverId } from '../protocol/types/observer.ts'
import { backoffMs, Wait } from './backoff.ts'
import type { TransportCounters } from './counters.ts'
import { cutConnection, dialledAddress } from './libp2p-host.ts'
import { connectionBytes, libp2pSendEnd } from './libp2p-stream-ends.ts'
import { OBSERVER_OUTBOX_BYTES_MAX, type PerClass, perClass, TRAFFIC_CLASSES, type TransportLimits } from './limits.ts'
import { watchLiveness } from './liveness.ts'
import { OutgoingLink } from './outgoing-link.ts'
import { type HintedPeer, HintQueue, ROUTES, type Route, routesBetterThan } from './peer-routes.ts'
import type { ProtocolIds } from './protocol-ids.ts'

export interface ConnectorModules {
  /** Opens a new connection to the peer. Rejects when none of its addresses answers, or when aborted. */
  readonly dial: (peer: ReplicaInfo, signal: AbortSignal) => Promise<Connection>
  /** Returns an open connection that the peer dialled and has opened a traffic stream on, if any. */
  readonly inbound: (peer: ReplicaInfo) => Connection | undefined
  /** Called when the link has opened, or has moved to another route. */
  readonly onRoute?: (() => void) | undefined
  readonly protocols: ProtocolIds
  readonly limits: TransportLimits
  readonly counters: TransportCounters
  readonly logger: Logger
  readonly clock: Pick<Clock, 'after' | 'soon'>
}

/** How an attempt ended. `lost` means that a session had been open, or that the attempt was aborted. */
type Outcome = 'unreachable' | 'other-network' | 'refused' | 'lost'

interface Session {
  readonly route: Route
  /** The hinted address that was dialled, if any. */
  readonly hint: string | undefined
  readonly connection: Connection
  readonly streams: PerClass<Stream>
}

const PROBLEMS: Readonly<Record<Exclude<Outcome, 'lost'>, string>> = {
  unreachable: 'cannot reach the peer; retrying',
  'other-network': 'the peer runs another network or protocol version; retrying in case this is corrected',
  refused: 'the peer closed the connection at once; it may not have this replica in its view yet',
}

const isFailedHandshake = (error: unknown): boolean =>
  error instanceof AggregateError
    ? error.errors.some(isFailedHandshake)
    : error instanceof Error && error.name === 'EncryptionFailedError'

/**
 * Keeps an outgoing link to one peer open, redialling with backoff. Normally each replica writes on the connection that
 * it dialled itself, so the two never have to agree on one. The peer's inbound connection and hinted addresses are only
 * fallbacks.
 *
 * Invariants:
 * - At most one dial is in progress, and the link writes to at most one connection.
 * - While a fallback route is in use, the better routes keep being retried.
 */
export class PeerConnector {
  readonly link: OutgoingLink
  readonly #modules: ConnectorModules
  readonly #wait: Wait
  readonly #hints = new HintQueue()
  #peer: HintedPeer
  #route: Route | undefined
  #stopped = false
  /** Aborts the current dial or session. */
  #cut: AbortController | undefined
  #reachedMs = Number.NEGATIVE_INFINITY
  #reported: Outcome | undefined
  /** Why the last dial failed. */
  #dialError: string | undefined
  #isMistaken = false
  /** When this replica began trying to reach the peer, either at the start or after the last connection was lost. */
  #soughtMs = performance.now()

  constructor(peer: HintedPeer, modules: ConnectorModules) {
    this.#peer = peer
    this.#modules = modules
    this.#wait = new Wait(modules.clock)
    // Observers get smaller outboxes, so that dozens of them cannot fill a voter's memory by not reading.
    const outboxBytesMax = hasObserverId(peer)
      ? perClass(() => OBSERVER_OUTBOX_BYTES_MAX)
      : modules.limits.outboxBytesMax
    this.link = new OutgoingLink({ ...modules.limits, outboxBytesMax }, modules.counters, modules.clock.soon)
  }

  get peer(): ReplicaInfo {
    return this.#peer
  }

  /** The route of the open link. */
  get route(): Route | undefined {
    return this.#route
  }

  /** Whether the peer answered the last attempts, but runs another network or protocol version. */
  get isStranger(): boolean {
    return this.#reported === 'other-network'
  }

  /**
   * Whether the last attempt to open the link reached a host that did not authenticate with the peer's key. Failed
   * dials for a better route, made while the link is open, do not count.
   */
  get isMistaken(): boolean {
    return this.#isMistaken
  }

  start(): void {
    void this.#run()
  }

  /** Updates the peer's addresses. If any is new, the current backoff is cut short. */
  update(peer: HintedPeer): void {
    const known = [...this.#peer.addresses, ...(this.#peer.hints ?? [])]
    const isNew = [...peer.addresses, ...(peer.hints ?? [])].some((address) => !known.includes(address))
    this.#peer = peer
    if (isNew) this.#wait.end()
  }

  /**
   * Cuts the current backoff short, at most once per `backoffMsMax`. Called when the peer connects, which shows that it
   * is running and has this replica in its view.
   */
  reached(): void {
    const nowMs = performance.now()
    // Skip the backoff at most once per `backoffMsMax`. Otherwise, if both replicas keep failing right after they
    // connect, each one's attempt would immediately trigger the other's next attempt.
    if (nowMs - this.#reachedMs < this.#modules.limits.backoffMsMax) return
    this.#reachedMs = nowMs
    this.#wait.end()
  }

  /** Closes the link and stops redialling. A connection that the peer dialled stays open. */
  stop(): void {
    this.#stopped = true
    this.#cut?.abort()
    this.#wait.end()
  }

  async #run(): Promise<void> {
    const { limits } = this.#modules
    let failures = 0
    while (!this.#stopped) {
      const startedMs = performance.now()
      const outcome = await this.#attempt()
      if (this.#stopped) return
      const stable = outcome === 'lost' && performance.now() - startedMs >= limits.backoffMsMax
      failures = stable ? 0 : failures + 1
      if (outcome === 'lost') this.#soughtMs = performance.now()
      else this.#report(outcome)
      const waitMs = outcome === 'other-network' ? limits.backoffMsMax : backoffMs(limits, failures - 1, Math.random())
      await this.#wait.start(waitMs)
    }
  }

  async #attempt(): Promise<Outcome> {
    const { counters, logger } = this.#modules
    const cut = new AbortController()
    this.#cut = cut
    const first = await this.#connect(ROUTES, cut.signal)
    if (typeof first !== 'object') return first
    this.#reported = undefined
    let session: Session | undefined = first
    while (session !== undefined) {
      const { connection, route }: Session = session
      const address = connection.remoteAddr.toString()
      logger.info({ peer: this.#peer.id, address, dialled: route !== 'inbound', route }, 'connected to peer')
      if (route === 'hint') counters.add('routes.hint')
      if (session !== first) counters.add('routes.improved')
      session = await this.#serveUntilBetter(session, cut.signal)
    }
    if (!this.#stopped) logger.info({ peer: this.#peer.id }, 'lost connection to peer')
    return 'lost'
  }

  /**
   * Opens a session on the first of these routes that works. Only one hint is tried per attempt, so that hints which
   * stall do not delay the next dial of the peer's own addresses.
   * @param among the hints to choose from; all by default
   */
  async #connect(routes: readonly Route[], cut: AbortSignal, among?: readonly string[]): Promise<Session | Outcome> {
    let outcome: Outcome = 'unreachable'
    for (const route of routes) {
      if (cut.aborted) return 'lost'
      const hint = route === 'hint' ? this.#hints.next(among ?? this.#peer.hints) : undefined
      if (route === 'hint' && hint === undefined) continue
      const connection = route === 'inbound' ? this.#modules.inbound(this.#peer) : await this.#dial(hint, cut)
      if (connection === undefined) continue
      const streams = cut.aborted ? 'lost' : await this.#openStreams(connection, cut)
      if (typeof streams === 'object' && !cut.aborted) return { route, hint, connection, streams }
      if (route !== 'inbound') cutConnection(connection, 'streams could not be opened')
      outcome = typeof streams === 'object' ? 'lost' : streams
      // The peer itself has refused, and would do the same over any other route.
      if (route === 'own') break
    }
    return outcome
  }

  /** Dials a hinted address, or else the peer's own addresses. */
  async #dial(hint: string | undefined, cut: AbortSignal): Promise<Connection | undefined> {
    const { dial, counters, logger } = this.#modules
    counters.add('dials')
    this.#dialError = undefined
    try {
      const connection = await dial(hint === undefined ? this.#peer : { ...this.#peer, addresses: [hint] }, cut)
      this.#isMistaken = false
      return connection
    } catch (error) {
      if (cut.aborted) return undefined
      // While the link is open, a failed attempt at a better route does not mark the peer's address as wrong.
      if (!this.link.isOpen) this.#isMistaken = isFailedHandshake(error) || (hint !== undefined && this.#isMistaken)
      counters.add('dialFailures')
      this.#dialError =
        error instanceof AggregateError && error.errors.length > 0 ? error.errors.join('; ') : String(error)
      logger.debug({ peer: this.#peer.id, error: this.#dialError }, 'dial failed')
      return undefined
    }
  }

  /**
   * Sends over a session while periodically retrying the better routes.
   * @returns the session on a better route, or `undefined` if the connection is lost
   */
  async #serveUntilBetter(session: Session, cut: AbortSignal): Promise<Session | undefined> {
    const { limits } = this.#modules
    const end = this.#serve(session, cut, () => this.#wait.end())
    this.#modules.onRoute?.()
    while (this.link.isOpen) {
      await this.#wait.start(backoffMs(limits, Number.POSITIVE_INFINITY, Math.random()))
      if (!this.link.isOpen) break
      const { addresses, announced = [] } = this.#peer
      // While catching up, this replica may learn that the hinted address is in fact the peer's registered one.
      if (this.#route === 'hint' && addresses.includes(dialledAddress(session.connection))) this.#route = 'own'
      const routes = routesBetterThan(this.#route ?? 'own').filter((it) => it !== 'own' || addresses.length > 0)
      // A third party's hint may lead through its relay, so leave it for an address that the peer announced itself.
      const isSecondHand = this.#route === 'hint' && !announced.some((address) => address === session.hint)
      const better = await this.#connect(isSecondHand ? [...routes, 'hint'] : routes, cut, announced)
      if (typeof better !== 'object') continue
      end()
      return better
    }
    return undefined
  }

  /** Opens one stream per traffic class, or returns the reason for the failure. */
  async #openStreams(connection: Connection, signal: AbortSignal): Promise<PerClass<Stream> | Outcome> {
    const { protocols, limits, counters, clock } = this.#modules
    const deadline = new AbortController()
    const cancelTimer = clock.after(limits.handshakeMsMax, () => deadline.abort())
    const onCut = () => deadline.abort()
    signal.addEventListener('abort', onCut)
    const opening = perClass((traffic) => connection.newStream(protocols[traffic], { signal: deadline.signal }))
    const results = await Promise.allSettled(TRAFFIC_CLASSES.map((traffic) => opening[traffic]))
    cancelTimer()
    signal.removeEventListener('abort', onCut)
    const failure = results.find((result) => result.status === 'rejected')
    if (failure === undefined) {
      const [consensus, batch, transfer] = await Promise.all([opening.consensus, opening.batch, opening.transfer])
      return { consensus, batch, transfer }
    }
    const reason = new Error('a stream could not be opened')
    for (const result of results) if (result.status === 'fulfilled') result.value.abort(reason)
    if (failure.reason instanceof Error && failure.reason.name === 'UnsupportedProtocolError') {
      counters.add('refused.otherNetwork')
      return 'other-network'
    }
    return 'refused'
  }

  /** Lets the link write until a stream is lost or the session is aborted. @returns a function that ends the session */
  #serve({ route, connection, streams }: Session, cut: AbortSignal, onLost: () => void): () => void {
    const { counters, protocols, clock } = this.#modules
    let lost = false
    const lose = (): void => {
      if (lost) return
      lost = true
      endWatch()
      cut.removeEventListener('abort', lose)
      this.#route = undefined
      this.link.close()
      for (const traffic of TRAFFIC_CLASSES) streams[traffic].abort(new Error('link closed'))
      // Defer the abort, because libp2p may be in the middle of closing this connection.
      if (route !== 'inbound') clock.soon(() => cutConnection(connection, 'link closed'))
      onLost()
    }
    const receivedBytes = (): number => connectionBytes(streams.consensus)
    const endWatch = watchLiveness(connection, protocols.ping, this.#modules, receivedBytes, lose)
    this.#route = route
    this.link.open(perClass((traffic) => libp2pSendEnd(streams[traffic])))
    cut.addEventListener('abort', lose)
    for (const traffic of TRAFFIC_CLASSES) {
      streams[traffic].addEventListener('close', lose)
      streams[traffic].addEventListener('message', () => {
        counters.add('violations.unexpectedData')
        lose()
      })
      if (streams[traffic].status !== 'open' || cut.aborted) lose()
    }
    return lose
  }

  #report(outcome: Exclude<Outcome, 'lost'>): void {
    const { id, hints = [] } = this.#peer
    const addresses = [...this.#peer.addresses, ...hints]
    // Do not repeat a warning, or warn about a peer that has no address. Such a peer dials in if it is running.
    if (this.#reported === outcome || (outcome === 'unreachable' && addresses.length === 0)) return
    if (outcome === 'unreachable' && performance.now() - this.#soughtMs < this.#modules.limits.unreachableMsMax) return
    this.#reported = outcome
    this.#modules.logger.warn({ peer: id, addresses: addresses.join(' '), error: this.#dialError }, PROBLEMS[outcome])
  }
}
