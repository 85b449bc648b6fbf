import { toHex } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import {
  type Channel,
  type EncodedTransaction,
  EtalonClient,
  type Identity,
  type Submitted,
} from '../../src/entries/client.ts'
import type { Digest, Genesis } from '../../src/protocol/types/index.ts'

/** A receipt that a client has verified. */
export interface Seen {
  readonly id: Digest
  readonly height: number
  /** Hash of the header of the block. */
  readonly block: Digest
  readonly index: number
  /** Encoded receipt, in hexadecimal. */
  readonly receipt: string
}

export interface LoadTarget {
  readonly url: string
  readonly identity: Identity
}

const RECONNECT_MS = 50
/** Pause of a client after each receipt, so that the load leaves most of the processor to the replicas. */
const THINK_MS = 200

/**
 * Closed-loop clients that share one channel to each replica. Each client has one pending signed transaction. When a
 * channel is lost, its pending transactions are resent unchanged to the next replica.
 */
export class Load {
  /** Verified receipts by transaction id. */
  readonly seen = new Map<Digest, Seen>()
  /** Times at which receipts were verified, in ms of `performance.now()`. */
  readonly times: number[] = []
  /** Final refusals, by code. Excludes transactions that expired, because a busy machine may need longer. */
  readonly refused: string[] = []
  /** Transactions with two different receipts. */
  readonly contradictions: string[] = []
  readonly #clients: readonly EtalonClient[]
  readonly #channels: (Channel | undefined)[]
  #running = true
  #count = 0
  #open = 0

  constructor(genesis: Genesis, targets: readonly LoadTarget[], clientsEach: number) {
    this.#clients = targets.map(
      ({ url, identity }) => new EtalonClient({ genesis, urls: [url], identity, suite: nativeSuite }),
    )
    this.#channels = targets.map(() => undefined)
    targets.forEach((_, target) => {
      void this.#connect(target)
      for (let i = 0; i < clientsEach; i++) void this.#next(target)
    })
  }

  /** Number of receipts verified since a time. */
  since(time: number): number {
    return this.times.length - 1 - this.times.findLastIndex((at) => at < time)
  }

  /** Longest time without a verified receipt between two times, in ms. */
  longestGap(from: number, to = performance.now()): number {
    let gap = 0
    let last = from
    for (const at of [...this.times.filter((time) => time > from && time < to), to]) {
      gap = Math.max(gap, at - last)
      last = at
    }
    return gap
  }

  /** Stops sending, and abandons pending transactions. */
  stop(): void {
    this.#running = false
    for (const channel of this.#channels) channel?.close()
  }

  /** Stops sending new transactions, and waits for the pending ones. */
  async finish(): Promise<void> {
    this.#count = Number.POSITIVE_INFINITY
    while (this.#open > 0 && this.#running) await pause()
    this.stop()
  }

  async #connect(target: number): Promise<void> {
    while (this.#running) {
      try {
        const channel = await this.#clients[target]?.channel()
        if (!this.#running) channel?.close()
        this.#channels[target] = channel
        await channel?.closed
        this.#channels[target] = undefined
      } catch {
        // The replica is down: retry.
      }
      await pause()
    }
  }

  async #next(home: number): Promise<void> {
    while (this.#running && this.#count < Number.POSITIVE_INFINITY) {
      const client = this.#clients[home]
      if (client === undefined) return
      this.#count += 1
      const args = { category: 'load', subject: `client of ${home}`, payload: `entry ${this.#count}` }
      const transaction = await client.encode('logbook', 'append', args)
      this.#open += 1
      await this.#settle(home, transaction)
      this.#open -= 1
      await pause(THINK_MS)
    }
  }

  async #settle(home: number, transaction: EncodedTransaction): Promise<void> {
    for (let tries = 0; this.#running; tries++) {
      const submitted = await this.#submit((home + tries) % this.#channels.length, transaction)
      if (submitted.kind === 'final') {
        this.#note(transaction.id, submitted)
        return
      }
      // An unknown outcome is no refusal: the next replica may know it.
      const isOpen = submitted.kind === 'lost' || submitted.code === 'transaction/outcome-unknown'
      if (!isOpen && submitted.retryAfterMs === 0) {
        if (submitted.code !== 'transaction/expired') this.refused.push(submitted.code)
        return
      }
      await pause()
    }
  }

  #submit(target: number, transaction: EncodedTransaction): Promise<Submitted> {
    return this.#channels[target]?.submit(transaction) ?? Promise.resolve({ kind: 'lost' })
  }

  #note(id: Digest, { proven }: Extract<Submitted, { kind: 'final' }>): void {
    const { sealed, index, receiptBytes } = proven
    const seen = { id, height: sealed.header.height, block: sealed.hash, index, receipt: toHex(receiptBytes) }
    const earlier = this.seen.get(id)
    if (earlier !== undefined && earlier.block !== seen.block) this.contradictions.push(id)
    this.seen.set(id, seen)
    this.times.push(performance.now())
  }
}

const pause = (ms = RECONNECT_MS): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))
