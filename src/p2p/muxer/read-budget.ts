import type { MessageStream } from '@libp2p/interface'
import type { AbstractMessageStream } from '@libp2p/utils'
import { TokenBucket } from '../../base/token-bucket.js'

/**
 * CPU time for a connection's small chunks, and for bytes that no stream reads.
 *
 * This covers 4,000 writes.
 * @limit ms per second: The replica pauses reading from the connection.
 */
const READ_MS_PER_SECOND = 40
/** Time that a connection can save up, and with which it begins, ms. A new connection must not be worth more than it costs. */
const SAVED_MS_MAX = 1_000
const FIRST_MS = 5
/** Shortest pause, ms. */
const PAUSE_MS_MIN = 20

/** Pauses a connection whose peer causes much work below the frames, which the replica never sees (rule P4). */
export class ReadBudget {
  readonly #budget = new TokenBucket(READ_MS_PER_SECOND, SAVED_MS_MAX, performance.now(), FIRST_MS)
  readonly #connection: AbstractMessageStream
  readonly #onPause: (() => void) | undefined

  constructor(connection: MessageStream, onPause?: () => void) {
    // Connections with TLS and with Noise are of this class, which shows whether it is paused.
    this.#connection = connection as AbstractMessageStream
    this.#onPause = onPause
  }

  spend(ms: number): void {
    // `resume` delivers buffered data before it opens the socket, and would undo a pause during that delivery.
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
