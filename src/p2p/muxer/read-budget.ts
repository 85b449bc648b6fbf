import type { MessageStream } from '@libp2p/interface'
import type { AbstractMessageStream } from '@libp2p/utils'
import { TokenBucket } from '../../base/token-bucket.ts'

/**
 * CPU time budget for a connection's small chunks, and for received bytes that no stream reads.
 *
 * It is enough for 4,000 small writes per second.
 * @bound ms per second. Beyond the limit: The replica pauses reading from the connection.
 */
const READ_MS_PER_SECOND = 40
/**
 * Burst capacity of a connection's read budget, in ms. A new connection starts with only `FIRST_MS`, so that a peer
 * gains less budget by reconnecting than it is charged for the new connection.
 */
const SAVED_MS_MAX = 1_000
const FIRST_MS = 5
/** Shortest pause, in ms. */
const PAUSE_MS_MIN = 20

/**
 * Limits the CPU time that one connection consumes below the frame level, where the replica's budgets do not apply
 * (rule P4).
 *
 * Invariant: an overdrawn connection is paused until its budget has recovered. It is never closed for this.
 */
export class ReadBudget {
  readonly #budget = new TokenBucket(READ_MS_PER_SECOND, SAVED_MS_MAX, performance.now(), FIRST_MS)
  readonly #connection: AbstractMessageStream
  readonly #onPause: (() => void) | undefined

  constructor(connection: MessageStream, onPause?: () => void) {
    // Both TLS and Noise connections extend this class, which exposes `readStatus`.
    this.#connection = connection as AbstractMessageStream
    this.#onPause = onPause
  }

  spend(ms: number): void {
    // Defer the pause. libp2p's `resume` delivers buffered data before it resumes the socket, and would undo a pause
    // made during that delivery.
    const leftMs = this.#budget.spend(ms, performance.now())
    if (leftMs < 0) queueMicrotask(() => this.#pause())
  }

  #pause(): void {
    const connection = this.#connection
    if (connection.readStatus !== 'readable') return
    connection.pause()
    this.#onPause?.()
    const pauseMs = (-this.#budget.left(performance.now()) / READ_MS_PER_SECOND) * 1_000
    setTimeout(() => connection.readStatus === 'paused' && connection.resume(), Math.max(PAUSE_MS_MIN, pauseMs)).unref()
  }
}
