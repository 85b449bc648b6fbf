import { assert } from '../../base/assert.ts'
import { CoalescedTask, logThrottle } from '../common/scheduling.ts'
import type { OnEachOutcome, Submitter } from '../interface.ts'
import type { Admission } from './admission.ts'
import type { Dependencies } from './dependencies.ts'
import { FairQueue } from './fair-queue.ts'
import { BACKLOG_MS_MAX } from './timing.ts'

/**
 * Maximum total size of the transactions queued at an overloaded replica, counting 1 KiB extra for each. One client may
 * use half, and one channel a third.
 * @limit bytes. Beyond the limit: `replica/busy`
 */
export const BACKLOG_BYTES_MAX = 64 * 1024 * 1024
/** Estimated memory overhead of a queued transaction, in addition to its bytes. */
const ENTRY_BYTES = 1_024

/** A transaction as a client sent it. All transactions from one message share a callback. */
export interface Submission {
  readonly bytes: Uint8Array
  readonly submitter: Submitter
  readonly onOutcome: OnEachOutcome
  readonly position: number
  readonly sinceMs: number
}

/**
 * Returns a submission's size, or 0 if an untyped caller passed something other than bytes. Such input is refused
 * later.
 */
export const sizeOf = ({ bytes }: Submission): number => (ArrayBuffer.isView(bytes) ? bytes.byteLength : 0)

/**
 * How a submission leaves the backlog. If it is denied but the replica already knows the transaction, the client still
 * gets the real outcome.
 */
export type Decision = 'granted' | 'denied'

type BacklogModules = Pick<Dependencies, 'clock' | 'counters' | 'logger' | 'ordering'>

/**
 * Queues client submissions fairly under overload. If they were refused instead, their retries would compete with new
 * transactions, and some would starve.
 *
 * Invariants:
 * - Every submission is passed on exactly once, either granted or denied.
 * - A new submission bypasses the queue only if the queue is empty.
 */
export class Backlog {
  readonly #modules: BacklogModules
  readonly #admission: Pick<Admission, 'capacity'>
  readonly #pass: (submissions: readonly Submission[], decision: Decision) => void
  readonly #queue = new FairQueue<Submission>(BACKLOG_BYTES_MAX)
  #granted = 0
  #grantedBytes = 0
  readonly #draining = new CoalescedTask(() => this.#grant(this.#queue.take(this.#room(), this.#roomBytes(), sizeOf)))
  readonly #mayWarn = logThrottle()

  /** @param pass receives each submission once. For each granted one, it must call `release` once, with its size. */
  constructor(
    modules: BacklogModules,
    admission: Pick<Admission, 'capacity'>,
    pass: (submissions: readonly Submission[], decision: Decision) => void,
  ) {
    this.#modules = modules
    this.#admission = admission
    this.#pass = pass
  }

  /** Number of queued submissions. */
  get size(): number {
    return this.#queue.size
  }

  /** Number of submissions that were granted but have no outcome yet. */
  get granted(): number {
    return this.#granted
  }

  add(submissions: readonly Submission[]): void {
    const count = this.#queue.size === 0 ? this.#room() : 0
    let bytesLeft = this.#roomBytes()
    let room = 0
    for (const submission of submissions) {
      if (room === count || bytesLeft <= 0) break
      room += 1
      bytesLeft -= sizeOf(submission)
    }
    const denied = submissions.slice(room).filter((submission) => !this.#enqueue(submission))
    this.#grant(submissions.slice(0, room))
    this.#deny(denied)
  }

  #enqueue(submission: Submission): boolean {
    const { client, address, connection = 0 } = submission.submitter
    const name = client === undefined ? `address ${address}` : `client ${client}`
    // Copy the bytes, because a view would keep the whole message in memory.
    const bytes = new Uint8Array(submission.bytes)
    const isQueued = this.#queue.push(name, connection, { ...submission, bytes }, bytes.length + ENTRY_BYTES)
    if (isQueued) this.#modules.counters.add('submissions-queued')
    return isQueued
  }

  /** Frees a granted submission's slot, and admits queued ones in its place. */
  release(bytes: number): void {
    assert(this.#granted > 0, 'only a granted submission may be released')
    this.#granted -= 1
    this.#grantedBytes -= bytes
    if (this.#queue.size > 0) this.#draining.schedule(this.#modules.clock)
  }

  /**
   * Denies submissions that have waited too long, so that their clients can try another replica. Called periodically.
   */
  sweep(): void {
    if (this.size === 0) return
    const { clock, logger } = this.#modules
    const nowMs = clock.monotonicMs()
    if (this.#mayWarn(nowMs)) {
      logger.warn({ queued: this.size }, 'transactions arrive faster than they are ordered, so clients are queued')
    }
    this.#deny(this.#queue.takeWhile(({ sinceMs }) => nowMs - sinceMs >= BACKLOG_MS_MAX))
  }

  denyAll(): void {
    this.#deny(this.#queue.takeWhile(() => true))
  }

  #room(): number {
    return Math.max(0, this.#admission.capacity - this.#granted)
  }

  /**
   * Returns the remaining byte capacity. The last submission granted may overshoot it, so that even a submission larger
   * than the capacity is eventually admitted.
   */
  #roomBytes(): number {
    return this.#modules.ordering.uplink.capacityBytes - this.#grantedBytes
  }

  #grant(submissions: readonly Submission[]): void {
    for (const submission of submissions) this.#grantedBytes += sizeOf(submission)
    this.#granted += submissions.length
    if (submissions.length > 0) this.#pass(submissions, 'granted')
  }

  #deny(submissions: readonly Submission[]): void {
    if (submissions.length > 0) this.#pass(submissions, 'denied')
  }
}
