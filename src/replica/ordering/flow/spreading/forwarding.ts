import { nextBackoff } from '../../../../base/backoff.ts'
import { HASH_LENGTH } from '../../../../base/crypto/hash-parts.ts'
import { TokenBucket } from '../../../../base/token-bucket.ts'
import { KIB, MIB } from '../../../../base/units.ts'
import type { Piece } from '../../../../protocol/codec/packed-frames.ts'
import type { ReplicaId } from '../../../../protocol/types/index.ts'
import { sendFrame } from '../../../common/send-frame.ts'
import { hashingMs, transportMs } from '../../../peering/index.ts'
import type { Dependencies } from '../../dependencies.ts'
import {
  FORWARDING_LAG_MS_MAX,
  FORWARDING_PAUSE_MS_MAX,
  FORWARDING_WAIT_MS_MAX,
  PIECE_DECODING_MS,
  RECEIVER_MS_PER_SECOND,
  SPREADING_DELAY_MS,
  SPREADING_PAUSE_MS,
} from '../../timing.ts'
import type { Flights } from '../flights.ts'

/**
 * Maximum total size of the pieces that wait for room on the uplink, counting 1 KiB extra for each.
 * @bound bytes. Beyond the limit: The oldest is not forwarded.
 */
const QUEUED_BYTES_MAX = 2 * MIB
/** A piece whose copies take more windows than this would hold up votes, so it is not forwarded. */
const PIECE_WINDOWS_MAX = 2
/** An allowance for a piece's other fields and for the transport's headers. */
const FRAMING_BYTES = 96

interface Queued {
  readonly piece: Piece
  readonly atMs: number
}

export interface ForwardingModules extends Pick<Dependencies, 'clock' | 'context' | 'counters' | 'transport'> {
  readonly flights: Flights
  /** Returns the members that want pieces now. */
  receivers(): readonly ReplicaId[]
  onDropped(): void
}

const sizeOf = ({ data }: Piece): number => data.length + KIB
/** The window counts a piece's hashes and framing too, or tiny pieces would never fill it. */
const wireBytes = ({ data, path }: Piece): number => data.length + HASH_LENGTH * (path.length + 1) + FRAMING_BYTES

/**
 * Forwards other authors' pieces within the send window (rule L11), so that votes queue behind them for less time than
 * behind this replica's own batches. A line that cannot keep up with the pieces forwards none for a while. They would
 * arrive too late to help, and each would delay this replica's own calls and votes.
 *
 * Invariant: `#queue` is in order of arrival, and `#queuedBytes` is the sum of its sizes.
 */
export class Forwarding {
  readonly #modules: ForwardingModules
  readonly #queue: Queued[] = []
  #queuedBytes = 0
  readonly #budget: TokenBucket
  #isBlocked = false
  /** When pieces last waited for another reason than the pieces before them. */
  #heldMs = 0
  #pausedUntilMs = Number.NEGATIVE_INFINITY
  #pauseMs = SPREADING_PAUSE_MS

  constructor(modules: ForwardingModules) {
    this.#modules = modules
    this.#budget = new TokenBucket(RECEIVER_MS_PER_SECOND, RECEIVER_MS_PER_SECOND, modules.clock.monotonicMs())
  }

  get isPaused(): boolean {
    return this.#modules.clock.monotonicMs() < this.#pausedUntilMs
  }

  add(piece: Piece): void {
    this.#queue.push({ piece, atMs: this.#modules.clock.monotonicMs() })
    this.#queuedBytes += sizeOf(piece)
  }

  /** Drops the pieces that are too late, and sends those that have room. */
  flush(isLaneWaiting: boolean): void {
    const { clock, context, flights, onDropped } = this.#modules
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const { piece, atMs } = next
      const nowMs = clock.monotonicMs()
      const { view } = context.views.current
      const bytes = wireBytes(piece) * (view.replicas.length - 2)
      const isUseless = nowMs - atMs > FORWARDING_WAIT_MS_MAX || piece.view !== view.id
      const isTooLarge = this.#queuedBytes > QUEUED_BYTES_MAX || bytes > PIECE_WINDOWS_MAX * flights.window.bytes
      const isHeld = isLaneWaiting || this.#budget.left(nowMs) < 0
      if (isHeld) this.#heldMs = nowMs
      if (nowMs - Math.max(atMs, this.#heldMs) > FORWARDING_LAG_MS_MAX && !this.isPaused) this.#pause(nowMs)
      if (isUseless || isTooLarge || this.isPaused) onDropped()
      else if (isHeld || !this.#hasRoom(bytes, nowMs)) return
      else this.#send(piece, bytes, nowMs)
      this.#queue.shift()
      this.#queuedBytes -= sizeOf(piece)
    }
    this.#isBlocked = false
  }

  #pause(nowMs: number): void {
    if (nowMs - this.#pausedUntilMs >= FORWARDING_PAUSE_MS_MAX) this.#pauseMs = SPREADING_PAUSE_MS
    this.#pausedUntilMs = nowMs + this.#pauseMs
    this.#pauseMs = nextBackoff(this.#pauseMs, FORWARDING_PAUSE_MS_MAX)
  }

  #hasRoom(bytes: number, nowMs: number): boolean {
    const { flights } = this.#modules
    if (flights.isDrained) return true
    const isDraining = this.#isBlocked && flights.window.isProbeDue(nowMs)
    if (!isDraining && flights.bytes + bytes / 2 <= flights.window.bytesFor(SPREADING_DELAY_MS)) return true
    this.#isBlocked = true
    return false
  }

  #send(piece: Piece, bytes: number, nowMs: number): void {
    const { flights, receivers } = this.#modules
    const { length } = piece.data
    this.#budget.spend(PIECE_DECODING_MS + transportMs(length) + hashingMs(length), nowMs)
    const to = receivers().filter((peer) => peer !== piece.author)
    const transmission = flights.begin(true)
    const { sequence } = transmission
    const queued = [
      ...sendFrame(this.#modules, to, 'batch', { kind: 'piece', piece, sequence }),
      // Without the author's acknowledgement, f silent members would leave too few.
      ...sendFrame(this.#modules, [piece.author], 'batch', { kind: 'mark', sequence }),
    ]
    flights.track(queued, `piece ${sequence}`, transmission)
    flights.add(transmission, bytes)
  }
}
