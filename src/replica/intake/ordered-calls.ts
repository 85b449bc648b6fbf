import { assert } from '../../base/assert.ts'
import { decodeTransaction, isRefused } from '../../protocol/codec/transaction.ts'
import type { TimeMs, Transaction } from '../../protocol/types/index.ts'
import { badSignature, busy } from '../common/refusals.ts'
import { CoalescedTask, logThrottle } from '../common/scheduling.ts'
import type { OnOutcome, Refusal, Submitter } from '../interface.ts'
import type { Dependencies } from './dependencies.ts'
import { type SignatureCheckModules, SignatureChecks } from './signature-checks.ts'
import type { Submissions } from './submissions.ts'

/** Maximum number of one caller's signatures that are verified at once, so that a burst cannot block the event loop. */
const VERIFIED_AHEAD_MAX = 256

/** A call submitted by the program that embeds the replica. */
export interface OrderedCall {
  /** Calls with the same caller execute in the order in which they were enqueued. */
  readonly caller: string
  readonly submitter: Submitter
  /** The call waits for its turn until this time, and is then refused with `replica/busy`. */
  readonly validUntilMs: TimeMs
}

/**
 * A call's slot in its caller's queue. It is reserved before the call is signed, because signing can take arbitrarily
 * long.
 */
export interface CallSlot {
  /** Supplies the encoded transaction. */
  fill(bytes: Uint8Array): void
  /**
   * Cancels the call, without reporting an outcome.
   * @returns false if it was already admitted, and so may still execute
   */
  withdraw(): boolean
  /**
   * Empties the slot, so that it can be filled with another transaction.
   * @returns false if the call has left the queue
   */
  recall(): boolean
}

interface Entry extends OrderedCall {
  readonly onOutcome: OnOutcome
  readonly sinceMs: number
  state: 'empty' | 'unverified' | 'verifying' | 'ready' | 'admitted' | 'dropped'
  transaction: Transaction | undefined
  next: Entry | undefined
}

function recall(entry: Entry): boolean {
  if (entry.state === 'admitted' || entry.state === 'dropped') return false
  entry.state = 'empty'
  return true
}

interface Queue {
  first: Entry | undefined
  last: Entry
}

export interface OrderedCallModules
  extends SignatureCheckModules,
    Pick<Dependencies, 'context' | 'counters' | 'logger'> {
  readonly submissions: Pick<Submissions, 'offer' | 'room' | 'stopped' | 'timeMs'>
}

/**
 * Queues an embedding program's calls, and serves the callers round-robin. The queue is limited only by expiry, because
 * the program holds these calls in memory anyway.
 *
 * Invariants:
 * - Each caller's calls are admitted in the order in which they were enqueued (rule L8).
 * - Every call gets exactly one outcome, unless it is withdrawn.
 */
export class OrderedCalls {
  readonly #modules: OrderedCallModules
  /**
   * Each caller's queue, in round-robin order. Empty queues are kept briefly for reuse, because most calls are admitted
   * immediately.
   */
  readonly #queues = new Map<string, Queue>()
  readonly #checks: SignatureChecks<{ readonly transaction: Transaction; readonly entry: Entry }>
  #size = 0
  readonly #admitting = new CoalescedTask(() => this.#admitAll())
  readonly #mayWarn = logThrottle()

  constructor(modules: OrderedCallModules) {
    this.#modules = modules
    this.#checks = new SignatureChecks(modules, ({ entry, transaction }, isValid) => {
      if (!isValid) this.#refuse(entry, badSignature())
      else if (entry.state === 'verifying' && entry.transaction === transaction) entry.state = 'ready'
      this.resume()
    })
  }

  /** Number of queued calls. */
  get size(): number {
    return this.#size
  }

  /** @param onOutcome is called once, unless the call is withdrawn */
  enqueue({ caller, submitter, validUntilMs }: OrderedCall, onOutcome: OnOutcome): CallSlot {
    const { clock, counters } = this.#modules
    const sinceMs = clock.monotonicMs()
    const entry: Entry = {
      caller,
      submitter,
      validUntilMs,
      onOutcome,
      sinceMs,
      state: 'empty',
      transaction: undefined,
      next: undefined,
    }
    const queue = this.#queues.get(caller)
    if (queue === undefined) this.#queues.set(caller, { first: entry, last: entry })
    else {
      if (queue.first === undefined) queue.first = entry
      else queue.last.next = entry
      queue.last = entry
    }
    this.#size += 1
    counters.add('submissions')
    return {
      fill: (bytes) => this.#fill(entry, bytes),
      withdraw: () => this.#withdraw(entry),
      recall: () => recall(entry),
    }
  }

  /** Admits waiting calls soon. Called whenever the replica may have room again. */
  resume(): void {
    if (this.#size > 0) this.#admitting.schedule(this.#modules.clock)
  }

  #admitAll(): void {
    // A caller that was served moves to the end of the map, where this loop reaches it again.
    for (const [caller, queue] of this.#queues) {
      if (queue.first !== undefined && !this.#admitFirst(queue)) continue
      this.#queues.delete(caller)
      if (queue.first !== undefined) this.#queues.set(caller, queue)
    }
  }

  /**
   * Refuses the expired calls at the front of each caller's queue, or all calls if the replica has stopped. Called
   * periodically, and when the replica stops.
   */
  sweep(): void {
    const { clock, logger, submissions } = this.#modules
    const { stopped, timeMs } = submissions
    for (const { first } of [...this.#queues.values()]) {
      if (first?.state === 'ready' && this.#mayWarn(clock.monotonicMs())) {
        logger.warn(
          { queued: this.#size },
          "the program's calls arrive faster than they are ordered, so they are queued",
        )
      }
      for (let entry = first; entry !== undefined; entry = entry.next) {
        if (stopped === undefined && entry.validUntilMs >= timeMs) break
        this.#refuse(entry, stopped ?? busy())
      }
    }
    if (this.#size === 0) this.#queues.clear()
    this.resume()
  }

  #fill(entry: Entry, bytes: Uint8Array): void {
    if (entry.state !== 'empty') return
    const transaction = decodeTransaction(this.#modules.context, bytes)
    const { stopped } = this.#modules.submissions
    if (stopped !== undefined) this.#refuse(entry, stopped)
    else if (isRefused(transaction)) this.#refuse(entry, { code: transaction.refused, detail: transaction.detail })
    else {
      entry.transaction = transaction
      entry.state = transaction.authentication.mode === 'vouched' ? 'ready' : 'unverified'
    }
    const queue = this.#queues.get(entry.caller)
    // No other call is ahead of this one, so it need not wait for the next event-loop turn.
    if (queue?.first === entry && entry.next === undefined && !this.#admitting.isScheduled) this.#admitFirst(queue)
    else this.resume()
  }

  #withdraw(entry: Entry): boolean {
    if (entry.state === 'admitted') return false
    if (entry.state !== 'dropped') this.#size -= 1
    entry.state = 'dropped'
    this.resume()
    return true
  }

  #refuse(entry: Entry, refusal: Omit<Refusal, 'kind'>): void {
    if (entry.state === 'admitted' || entry.state === 'dropped') return
    this.#withdraw(entry)
    this.#modules.counters.add(`refused.${refusal.code}`)
    entry.onOutcome({ kind: 'refused', ...refusal })
  }

  /**
   * Tries to admit a caller's first call. If that call has to wait, so do the caller's later calls.
   * @returns whether the call has left the queue
   */
  #admitFirst(queue: Queue): boolean {
    const { first } = queue
    assert(first !== undefined, 'only a queue with calls may be served')
    if (first.state === 'unverified') this.#verifyFrom(first)
    if (first.state === 'ready') this.#offer(first)
    if (first.state !== 'admitted' && first.state !== 'dropped') return false
    queue.first = first.next
    // Unlink the entry, so that the caller's reference to it does not keep all later entries alive.
    first.next = undefined
    return true
  }

  #verifyFrom(first: Entry): void {
    let left = Math.min(VERIFIED_AHEAD_MAX, this.#modules.submissions.room - this.#checks.size)
    for (let entry: Entry | undefined = first; entry !== undefined && left > 0; entry = entry.next, left--) {
      if (entry.state !== 'unverified' || entry.transaction === undefined) continue
      entry.state = 'verifying'
      this.#checks.add({ transaction: entry.transaction, entry })
    }
  }

  #offer(entry: Entry): void {
    const { submissions } = this.#modules
    const { transaction, submitter, sinceMs, validUntilMs } = entry
    assert(transaction !== undefined, 'a call that is ready must have its transaction')
    if (submissions.room <= 0) return
    if (validUntilMs < submissions.timeMs) {
      this.#refuse(entry, busy())
      return
    }
    const isTaken = submissions.offer(transaction, submitter, sinceMs, (outcome) => {
      // If the outcome arrives synchronously, during the offer, the call was not added to the lane. Drop it from the
      // queue instead of marking it as admitted.
      if (entry.state === 'ready') this.#withdraw(entry)
      this.resume()
      entry.onOutcome(outcome)
    })
    if (!isTaken || entry.state !== 'ready') return
    entry.state = 'admitted'
    this.#size -= 1
  }
}
