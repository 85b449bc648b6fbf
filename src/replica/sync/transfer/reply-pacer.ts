import { utf8 } from '../../../base/bytes.ts'
import type { Purpose } from '../../../protocol/codec/download.ts'
import type { Height, ReplicaId, TimeMs } from '../../../protocol/types/index.ts'
import { logThrottle } from '../../common/scheduling.ts'
import type { Dependencies } from '../dependencies.ts'
import { ORDERING_MS, QUEUE_MS, REPLY_PAUSE_MS_MAX, REPROBE_MS } from '../timing.ts'
import { GROWTH, REPLY_BYTES_MIN, ReplySize } from './reply-size.ts'

/** Lowest probe id. Ordinary pings carry timestamps, which are far smaller, so the pongs can be told apart. */
const PROBE_MIN = 2 ** 52
/** Maximum number of queued requests per peer. Further ones are dropped, and the peer retries them. */
const WAITING_REQUESTS_MAX = 72

/**
 * A link counts as slow once a reply has travelled below the first rate, and until one has travelled above the second,
 * in bytes per ms. The rates are before compression, which cannot keep up with the second.
 */
const SLOW_BYTES_PER_MS = { below: 5_000, until: 40_000 } as const

export const isProbe = (ping: number): boolean => ping >= PROBE_MIN

/**
 * Where a peer's request waits. A slot holds one request, and a newer request replaces it.
 */
type Slot = Exclude<Purpose, 'repair'> | `repair ${Height}`

/** Sends a reply of about the given size, and returns its actual size in bytes. It must not reject. */
type Serve = (bytesMax: number) => number | Promise<number>

interface Probe {
  readonly ping: number
  readonly sentMs: TimeMs
  /** Size of the reply that was sent just before this probe. */
  readonly bytes: number
  repeatedMs: TimeMs
}

interface Requester {
  readonly peer: ReplicaId
  readonly size: ReplySize
  readonly waiting: Map<Slot, Serve>
  unprobedBytes: number
  isServing: boolean
  isSlow: boolean
  probe: Probe | undefined
  cancelPause: (() => void) | undefined
}

/** Judges a link by one reply. Jitter, or a round trip that is not measured yet, does not make it slow. */
function isSlowAfter({ isSlow, size }: Requester, bytes: number, elapsedMs: number): boolean {
  const sendingMs = elapsedMs - size.baseMs
  if (isSlow) return bytes < REPLY_BYTES_MIN || bytes < SLOW_BYTES_PER_MS.until * sendingMs
  return sendingMs >= QUEUE_MS && bytes < SLOW_BYTES_PER_MS.below * sendingMs
}

export interface ReplyPacerModules extends Dependencies {
  /** Sends a status with a ping that the peer must echo. */
  readonly statuses: { probe(peer: ReplicaId, ping: number): void }
}

/**
 * Paces bulk replies so that the uplink has room for votes and batches, whatever the peers request (rule O3). Each
 * large reply is followed by a probe on the same stream. The probe is an ordinary ping, which every release echoes, and
 * its pong shows that the reply has arrived.
 *
 * Invariant: each peer is served one reply at a time, and none while its probe is unanswered or its pause is running.
 */
export class ReplyPacer {
  readonly #modules: ReplyPacerModules
  readonly #secret: string
  readonly #requesters = new Map<ReplicaId, Requester>()
  #probes = 0
  #advanced: { readonly height: Height; readonly atMs: TimeMs }
  readonly #mayLog = logThrottle()

  /** @param secret makes probe ids unpredictable, so that a peer cannot answer a probe before receiving it */
  constructor(modules: ReplyPacerModules, secret = '') {
    this.#modules = modules
    this.#secret = secret
    this.#advanced = { height: modules.execution.chain.final, atMs: Number.NEGATIVE_INFINITY }
  }

  /**
   * Serves a request now, or once the peer's previous reply has arrived and any pause has ended. Drops the request if
   * the peer's queue is full.
   */
  submit(peer: ReplicaId, slot: Slot, serve: Serve): void {
    const requester = this.#requester(peer)
    if (requester.waiting.size < WAITING_REQUESTS_MAX) requester.waiting.set(slot, serve)
    this.#serveNext(requester)
  }

  /** @returns whether the pong answers the pending probe */
  onPong(peer: ReplicaId, ping: number): boolean {
    const { clock, peering } = this.#modules
    const requester = this.#requesters.get(peer)
    const probe = requester?.probe
    if (requester === undefined || probe === undefined || (ping !== probe.ping && ping !== probe.ping + 1)) return false
    // If the pong is for a retransmitted probe, the elapsed time includes an outage, so use a fixed value instead.
    const elapsedMs = ping === probe.ping ? clock.monotonicMs() - probe.sentMs : REPROBE_MS
    requester.probe = undefined
    requester.size.measure(probe.bytes, elapsedMs, peering.measures.shortestRoundTripTo(peer))
    if (ping === probe.ping) requester.isSlow = isSlowAfter(requester, probe.bytes, elapsedMs)
    this.#pause(requester, this.#pauseMs(requester, elapsedMs))
    this.#serveNext(requester)
    return true
  }

  /** Returns whether the link to a peer limits its download, so that compressing pays. */
  isSlow(peer: ReplicaId): boolean {
    return this.#requesters.get(peer)?.isSlow === true
  }

  /** Retransmits unanswered probes, and forgets disconnected peers. Called periodically. */
  tick(): void {
    const { clock, execution, statuses, transport } = this.#modules
    const connected = transport.connected()
    const nowMs = clock.monotonicMs()
    if (execution.chain.final !== this.#advanced.height) this.#advanced = { height: execution.chain.final, atMs: nowMs }
    for (const { peer, probe, waiting, cancelPause } of this.#requesters.values()) {
      if (probe !== undefined && waiting.size > 0 && nowMs - probe.repeatedMs >= REPROBE_MS) {
        probe.repeatedMs = nowMs
        statuses.probe(peer, probe.ping + 1)
      }
      if (connected.includes(peer)) continue
      waiting.clear()
      if (cancelPause === undefined) this.#requesters.delete(peer)
    }
  }

  stop(): void {
    for (const { waiting, cancelPause } of this.#requesters.values()) {
      waiting.clear()
      cancelPause?.()
    }
    this.#requesters.clear()
  }

  #serveNext(requester: Requester): void {
    const [next] = requester.waiting
    const { isServing, probe, cancelPause } = requester
    if (next === undefined || isServing || probe !== undefined || cancelPause !== undefined) return
    const [slot, serve] = next
    requester.waiting.delete(slot)
    const served = serve(this.#bytesFor(requester))
    requester.isServing = true
    if (typeof served === 'number') this.#onServed(requester, served)
    else void served.then((bytes) => this.#onServed(requester, bytes))
  }

  #onServed(requester: Requester, bytes: number): void {
    requester.isServing = false
    requester.unprobedBytes += bytes
    // Send a probe only once enough bytes have accumulated, so that several small replies share one probe.
    if (requester.unprobedBytes >= this.#bytesFor(requester) / 2) {
      const sentMs = this.#modules.clock.monotonicMs()
      requester.probe = { ping: this.#nextPing(), sentMs, bytes, repeatedMs: sentMs }
      requester.unprobedBytes = 0
      this.#modules.statuses.probe(requester.peer, requester.probe.ping)
    }
    this.#serveNext(requester)
  }

  /**
   * Returns the pause before the next reply to a peer, chosen so that all downloading peers together use only as much
   * of the uplink as one would. If the last reply overran its target time, as a single large block can, the overrun is
   * added to the pause. The pause is at most `REPLY_PAUSE_MS_MAX`, and 0 while consensus is idle.
   */
  #pauseMs({ peer, size }: Requester, elapsedMs: number): number {
    if (this.#modules.clock.monotonicMs() - this.#advanced.atMs > ORDERING_MS) return 0
    const others = this.#competitors(peer)
    const excessMs = Math.max(0, elapsedMs - size.targetMs)
    return Math.min(others * (elapsedMs - size.baseMs) + (others + 1) * excessMs, REPLY_PAUSE_MS_MAX)
  }

  /**
   * Returns the target size of the next reply to a peer. It is reduced while other peers are downloading, but stays
   * large enough for the size estimate to grow.
   */
  #bytesFor({ peer, size }: Requester): number {
    return Math.max(REPLY_BYTES_MIN, size.bytes / Math.min(1 + this.#competitors(peer), GROWTH - 1))
  }

  /**
   * Counts the other peers that are downloading. For a voter, only other voters count, so non-voters cannot slow it
   * down.
   */
  #competitors(peer: ReplicaId): number {
    const { views } = this.#modules.context
    const nowMs = this.#modules.clock.monotonicMs()
    const isActive = ({ probe, cancelPause }: Requester): boolean =>
      probe === undefined ? cancelPause !== undefined : nowMs - probe.sentMs < REPLY_PAUSE_MS_MAX
    const active = [...this.#requesters.values()].filter(isActive)
    return views.isVoter(peer) ? active.filter((other) => views.isVoter(other.peer)).length : active.length
  }

  #pause(requester: Requester, pauseMs: number): void {
    if (pauseMs < 1) return
    const { clock, counters, logger } = this.#modules
    requester.cancelPause = clock.after(pauseMs, () => {
      requester.cancelPause = undefined
      this.#serveNext(requester)
    })
    counters.add('peers.replies-paced')
    if (requester.waiting.size === 0 || !this.#mayLog(clock.monotonicMs())) return
    logger.info({ peer: requester.peer, waitMs: Math.ceil(pauseMs) }, 'reply delayed to leave room on the uplink')
  }

  #nextPing(): number {
    this.#probes += 1
    const hash = this.#modules.context.sha256(utf8(`${this.#secret}/${this.#probes}`))
    return PROBE_MIN + hash.subarray(0, 6).reduce((number, byte) => number * 256 + byte, 0)
  }

  #requester(peer: ReplicaId): Requester {
    const requester: Requester = this.#requesters.get(peer) ?? {
      peer,
      size: new ReplySize(),
      waiting: new Map(),
      unprobedBytes: 0,
      isServing: false,
      isSlow: false,
      probe: undefined,
      cancelPause: undefined,
    }
    this.#requesters.set(peer, requester)
    return requester
  }
}
