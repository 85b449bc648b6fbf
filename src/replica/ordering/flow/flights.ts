import { assert } from '../../../base/assert.ts'
import { memoize } from '../../../base/memoize.ts'
import { sortNumbers } from '../../../base/sort-numbers.ts'
import { quorumOf } from '../../../consensus/index.ts'
import type { Batch, ReplicaId } from '../../../protocol/types/index.ts'
import type { Dependencies } from '../dependencies.ts'
import { DELAY_VALID_MS, IN_TRANSIT_MS_MAX } from '../timing.ts'
import { PeerLink, type Transmission } from './peer-link.ts'
import { type Delivery, SendWindow, WINDOW_BYTES_MIN } from './send-window.ts'

/** A batch of this replica's lane. `packedBytes` is the size of one copy as it travels. */
export interface OwnBatch {
  readonly batch: Batch
  readonly packedBytes: number
}

/** A batch or a forwarded piece that a quorum is not yet known to have received. Sizes count the copies for all peers. */
export interface Flight extends Transmission {
  readonly own: OwnBatch | undefined
  readonly bytes: number
  /** Total bytes in flight right after this one was sent. */
  readonly totalBytes: number
}

export interface FlightsModules extends Pick<Dependencies, 'clock' | 'context'> {
  /** @param delivery the measurements for the newest of them, if it was large enough to be measured */
  onLanded(arrived: readonly Flight[], delivery: Delivery | undefined): void
}

/**
 * Tracks what is on its way to a quorum, and sizes the send window from the peers' acknowledgements (rule L9).
 *
 * Invariants:
 * - `#flights` is in send order. `bytes` is the sum of its sizes, and `ownBytes` that of this replica's batches.
 * - Each peer counts once towards a quorum.
 */
export class Flights {
  readonly window = new SendWindow()
  readonly linkTo = memoize((_: ReplicaId) => new PeerLink())
  bytes = 0
  ownBytes = 0
  readonly #modules: FlightsModules
  #flights: Flight[] = []
  #sequence = 0
  /** The last transmission before the window was restarted. Those up to it say nothing about the new route. */
  #restartedAfter = 0
  #quorumQueuedMs = 0

  constructor(modules: FlightsModules) {
    this.#modules = modules
  }

  /** Whether so few bytes are in flight that even the smallest window has room for them. */
  get isDrained(): boolean {
    return this.bytes < WINDOW_BYTES_MIN / 2
  }

  /** Whether this replica needs acknowledgements. One that is alone, or is not a member, does not. */
  get isLimiting(): boolean {
    return this.#needed() > 0
  }

  /** Whether every quorum includes a peer that is short of CPU time, which liars alone cannot bring about. */
  get arePeersSaturated(): boolean {
    return this.#links().filter(({ isSaturated }) => !isSaturated).length < this.#needed()
  }

  /** Whether a member's acknowledgements show that its line cannot receive spread batches at this rate (rule L11). */
  isMemberLagging(nowMs: number): boolean {
    return this.#links().some((link) => link.isLagging && link.hasBacklog && nowMs - link.measuredMs < DELAY_VALID_MS)
  }

  /** The oldest batch that was spread and has not arrived. */
  get oldestSpread(): Flight | undefined {
    return this.#flights.find(({ isSpread }) => isSpread)
  }

  /** Numbers the next transmission. @param mayProbe whether it is a flight, which can measure the base delays */
  begin(mayProbe = false, isSpread = false): Transmission {
    const sentMs = this.#modules.clock.monotonicMs()
    const isProbe = mayProbe && this.isDrained && this.window.isProbeDue(sentMs)
    if (isProbe) this.window.probed(sentMs)
    this.#sequence += 1
    return { sequence: this.#sequence, sentMs, isProbe, isSpread }
  }

  /** Notes the peers that will acknowledge a transmission. @param what a batch's digest, or another unique name */
  track(peers: readonly ReplicaId[], what: string, transmission: Transmission): void {
    for (const peer of peers) this.linkTo(peer).sent(what, transmission)
  }

  /** Counts a transmission against the window, until a quorum has it, it becomes final, or the lane is reset. */
  add(transmission: Transmission, bytes: number, own?: OwnBatch): void {
    this.bytes += bytes
    if (own !== undefined) this.ownBytes += bytes
    this.#flights.push({ ...transmission, own, bytes, totalBytes: this.bytes })
  }

  /** Returns false if the acknowledgement is not new, or is for a transmission that was never sent. */
  acknowledged(from: ReplicaId, sequence: number, receivedMs: number): boolean {
    const link = this.linkTo(from)
    if (sequence <= link.acknowledged || sequence > this.#sequence) return false
    link.acknowledge(sequence, receivedMs, this.#modules.clock.monotonicMs(), this.#quorumQueuedMs)
    if (sequence < (this.#flights[0]?.sequence ?? Number.POSITIVE_INFINITY)) return true
    const links = this.#links()
    const delivered = sortNumbers(links.map(({ acknowledged }) => acknowledged))[links.length - this.#needed()] ?? 0
    this.land((flight) => flight.sequence <= delivered)
    return true
  }

  /** Removes the flights up to the newest that has arrived, and updates the window from that one's measurements. */
  land(hasArrived: (flight: Flight) => boolean): void {
    const arrived = this.#flights.splice(0, this.#flights.findLastIndex(hasArrived) + 1)
    const arrivedBytes = this.#release(arrived)
    const newest = arrived.at(-1)
    if (newest === undefined || newest.sequence <= this.#restartedAfter) return
    const nowMs = this.#modules.clock.monotonicMs()
    const roundTripMs = Math.max(0, nowMs - newest.sentMs)
    const queuedMs = newest.totalBytes < WINDOW_BYTES_MIN / 2 ? undefined : this.#queuedMs(newest.sentMs)
    const delivery =
      queuedMs === undefined
        ? undefined
        : {
            bytes: newest.totalBytes,
            arrivedBytes,
            wasAlone: newest.totalBytes === newest.bytes,
            roundTripMs,
            queuedMs: Math.min(queuedMs, roundTripMs),
          }
    this.#quorumQueuedMs = queuedMs ?? 0
    if (delivery !== undefined) this.window.update(delivery, nowMs)
    this.#modules.onLanded(arrived, delivery)
  }

  /** Stops counting some flights that have not arrived, and returns them. */
  abandon(isLost: (flight: Flight) => boolean): readonly Flight[] {
    const lost = this.#flights.filter(isLost)
    this.#flights = this.#flights.filter((flight) => !isLost(flight))
    this.#release(lost)
    return lost
  }

  /** Lets the window find its size again, because batches take another route from now on. */
  restart(windowBytes?: number): void {
    this.#restartedAfter = this.#sequence
    this.window.restart(windowBytes)
    for (const link of this.#links()) link.isLagging = false
  }

  /** Ages the window, and gives up on pieces whose acknowledgements were lost. Called periodically. */
  check(nowMs: number): void {
    this.window.decay(nowMs)
    this.abandon(({ own, sentMs }) => own === undefined && nowMs - sentMs >= IN_TRANSIT_MS_MAX)
  }

  #release(flights: readonly Flight[]): number {
    const before = this.bytes
    for (const { bytes, own } of flights) {
      this.bytes -= bytes
      if (own !== undefined) this.ownBytes -= bytes
    }
    assert(this.#flights.length > 0 || this.bytes === 0, 'an idle lane has no bytes in flight')
    return before - this.bytes
  }

  /**
   * Returns the queueing delay to the fastest quorum, or `undefined` without recent measurements. The slowest peers are
   * ignored, so faulty ones cannot throttle the lane by reporting high delays.
   */
  #queuedMs(sentMs: number): number | undefined {
    const recent = this.#links().filter(({ measuredMs }) => measuredMs >= sentMs - DELAY_VALID_MS)
    const delays = sortNumbers(recent.map(({ queuedMs }) => queuedMs))
    return delays[Math.min(this.#needed(), delays.length) - 1]
  }

  #links(): readonly PeerLink[] {
    const { self, views } = this.#modules.context
    return views.othersThan(self).map((peer) => this.linkTo(peer))
  }

  /** Returns how many peers must acknowledge a transmission. */
  #needed(): number {
    const { members } = this.#modules.context.views.current
    return members.has(this.#modules.context.self) ? quorumOf(members.size).votes - 1 : 0
  }
}
