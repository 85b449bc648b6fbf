import type { Ledger } from '../../protocol/ports.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { Replica } from '../../replica/index.ts'
import { ProblemError } from './problems.ts'

/**
 * Maximum number of reads waiting for the ledger to reach a height.
 * @limit reads. Beyond the limit: `replica/busy`
 */
export const WAITING_READS_MAX = 4_096
/**
 * Maximum time that a read waits for the ledger to reach a height.
 * @limit ms. Beyond the limit: `read/behind` or `state/not-final`
 */
const FINAL_WAIT_MS = 5_000
/** Maximum number of reads answered per turn of the event loop, so that votes and blocks get their turn in between. */
const RELEASE_BATCH_MAX = 32
const RETRY_AFTER_MS = 1_000

/** How often the ledger's height and the read index are polled, in ms. Neither emits an event when it changes. */
const RECHECK_MS = 5

interface Waiting {
  readonly height: Height
  /**
   * If true, the read is also released before `height` is reached, as soon as the ledger has caught up with the current
   * read index. A leader change can lower that index.
   */
  readonly speculative: boolean
  readonly release: () => void
  /** Ends the read with the error that its height has not been reached. */
  readonly refuse: (why?: string) => void
}

/**
 * Holds reads until a height is final and readable. Waiting reads never block the ordering of transactions: their
 * number is bounded, and only a few are released per turn.
 */
export class HeightGate {
  readonly #replica: Pick<Replica, 'flush' | 'readIndex' | 'status'>
  readonly #ledger: Pick<Ledger, 'tip'>
  readonly #waiting = new Set<Waiting>()
  #released: (() => void)[] = []
  #scheduled = false
  #recheck: ReturnType<typeof setTimeout> | undefined
  readonly #end: () => void

  constructor(replica: Pick<Replica, 'flush' | 'onFinal' | 'readIndex' | 'status'>, ledger: Pick<Ledger, 'tip'>) {
    this.#replica = replica
    this.#ledger = ledger
    this.#end = replica.onFinal(() => this.#open())
  }

  /** Number of waiting reads. */
  get size(): number {
    return this.#waiting.size + this.#released.length
  }

  /**
   * Resolves when the block at this height is final and has been written to the ledger.
   * @param code the error code to throw on timeout
   * @throws ProblemError with that code, or `replica/busy`
   */
  async reached(height: Height, code: 'state/not-final' | 'read/behind'): Promise<void> {
    await this.#wait(height, code, false)
  }

  /**
   * Resolves once every block that is final now has been written to the ledger. Receipts are sent slightly before that
   * write, so a read that did not wait could miss a transaction whose receipt the client already has.
   * @throws ProblemError `read/behind` on timeout, or `replica/busy`
   */
  async written(): Promise<void> {
    await this.#wait(this.#replica.status().finalized, 'read/behind', false)
  }

  /**
   * Resolves when the ledger has reached the read index (rule F1), so that a quorum read may count this replica.
   * @throws ProblemError `state/not-final`, or `replica/busy`
   */
  async settled(): Promise<void> {
    await this.#wait(this.#readIndex(), 'state/not-final', true)
  }

  /** Returns the read index, or `Infinity` if it is unknown, so that the read keeps waiting. */
  #readIndex(): Height {
    return this.#replica.readIndex() ?? Number.POSITIVE_INFINITY
  }

  async #wait(height: Height, code: 'state/not-final' | 'read/behind', speculative: boolean): Promise<void> {
    if (this.#height() >= height) return
    if (this.size >= WAITING_READS_MAX) throw new ProblemError('replica/busy', 'too many reads wait', RETRY_AFTER_MS)
    await new Promise<void>((resolve, reject) => {
      const waiting: Waiting = {
        height,
        speculative,
        release: () => {
          clearTimeout(timer)
          resolve()
        },
        refuse: (why = '') => {
          clearTimeout(timer)
          this.#waiting.delete(waiting)
          const detail = Number.isFinite(height)
            ? `height ${height} is not final here yet; the newest final height is ${this.#height()}`
            : 'this replica cannot tell yet which blocks it has voted for'
          reject(new ProblemError(code, why + detail, RETRY_AFTER_MS))
        },
      }
      const timer = setTimeout(waiting.refuse, FINAL_WAIT_MS)
      this.#waiting.add(waiting)
      this.#openSoon()
    })
  }

  #height(): Height {
    return this.#ledger.tip().header.height
  }

  #openSoon(): void {
    this.#replica.flush()
    this.#recheck ??= setTimeout(() => {
      this.#recheck = undefined
      this.#open()
      if (this.#waiting.size > 0) this.#openSoon()
    }, RECHECK_MS)
  }

  #open(): void {
    if (this.#waiting.size === 0) return
    const height = this.#height()
    const readIndex = this.#readIndex()
    for (const waiting of this.#waiting) {
      if ((waiting.speculative ? Math.min(waiting.height, readIndex) : waiting.height) > height) continue
      this.#waiting.delete(waiting)
      this.#released.push(waiting.release)
    }
    if (this.#released.length > 0) this.#releaseSoon()
  }

  #releaseSoon(): void {
    if (this.#scheduled) return
    this.#scheduled = true
    setImmediate(() => {
      this.#scheduled = false
      for (const release of this.#released.splice(0, RELEASE_BATCH_MAX)) release()
      if (this.#released.length > 0) this.#releaseSoon()
    })
  }

  /** Answers the reads whose height is reached, and refuses the others, so that their clients ask again. */
  close(): void {
    this.#end()
    clearTimeout(this.#recheck)
    this.#open()
    for (const { refuse } of this.#waiting) refuse('the replica is stopping, and ')
    for (const release of this.#released.splice(0)) release()
  }
}
