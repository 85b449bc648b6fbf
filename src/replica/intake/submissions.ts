import { equalBytes } from '../../base/bytes.ts'
import { damageText, isDamage } from '../../base/damage.ts'
import { DigestMap } from '../../base/digest-map.ts'
import { timeText } from '../../base/time-text.ts'
import type { Skipped } from '../../protocol/chain/index.ts'
import { type Decoded, decodeTransactions, isRefused } from '../../protocol/codec/transaction.ts'
import { type Digest, REPLICA_CLIENT, type TimeMs, type Transaction } from '../../protocol/types/index.ts'
import { problemText } from '../common/problem-text.ts'
import { badSignature, busy, type OwnRefusal, stopping } from '../common/refusals.ts'
import type { FinalBlock } from '../execution/index.ts'
import type { OnEachOutcome, Outcome, Refusal, Submitter } from '../interface.ts'
import { Admission, WAITING_MAX } from './admission.ts'
import { Backlog, type Decision, type Submission, sizeOf } from './backlog.ts'
import { CodeQuota } from './code-quota.ts'
import type { DailyBudget } from './daily-budget.ts'
import type { Dependencies } from './dependencies.ts'
import { Forwarding } from './forwarding.ts'
import type { Lane } from './lane.ts'
import { Latencies, type Latency } from './latencies.ts'
import { type PrecheckModules, precheck } from './precheck.ts'
import { SignatureChecks } from './signature-checks.ts'
import { Tally } from './tally.ts'
import { SHED_BEFORE_EXPIRY_MS } from './timing.ts'

export interface SubmissionModules extends PrecheckModules, Dependencies {
  readonly dailyBudget: DailyBudget
  readonly lane: Lane
}

/** The callback that receives one submission's outcome, with the submission's bookkeeping. */
interface Listener extends Pick<Submission, 'onOutcome' | 'position' | 'sinceMs'> {
  /** The queue in which the submission occupies a slot until it has an outcome. */
  readonly queue: Pick<Backlog, 'release'>
  readonly bytes: number
  isAnswered: boolean
}

function answer(listener: Listener, outcome: Outcome): void {
  if (listener.isAnswered) return
  listener.isAnswered = true
  listener.queue.release(listener.bytes)
  listener.onOutcome(outcome, listener.position)
}

interface Waiting {
  readonly transaction: Transaction
  readonly sinceMs: number
  /** The cost charged to its organization's `CodeQuota`. */
  readonly codeCost: number
  /** The bytes reserved in the daily budget while the transaction is pending, or 0 if this replica did not admit it. */
  readonly budgetBytes: number
  readonly listeners: Listener[]
}

interface Incoming {
  readonly transaction: Transaction
  readonly listener: Listener
  readonly settles: boolean
}

/**
 * Takes client transactions through validation and admission into the lane, and reports their outcomes.
 *
 * Invariants:
 * - Every submission gets exactly one outcome, even if the replica halts or stops.
 * - Submissions of the same transaction share one `#waiting` entry.
 * - An entry holds its share of the quota and the daily budget exactly until it is removed.
 */
export class Submissions {
  readonly #modules: SubmissionModules
  readonly #waiting = new DigestMap<Waiting>()
  readonly #admission: Admission
  readonly #backlog: Backlog
  readonly #quota = new CodeQuota()
  readonly #latencies: Latencies
  readonly #checks: SignatureChecks<Incoming>
  /** Transactions that came through `offer`. */
  readonly #offered = new Tally()
  /** Transactions submitted directly, without going through the backlog or `offer`. */
  readonly #direct = new Tally()
  readonly #forwarding: Forwarding
  #stopped: OwnRefusal | undefined

  constructor(modules: SubmissionModules) {
    this.#modules = modules
    this.#admission = new Admission(modules.clock, () => modules.ordering.uplink.travelMs)
    this.#backlog = new Backlog(modules, this.#admission, (submissions, decision) =>
      this.#takeAll(submissions, decision),
    )
    this.#checks = new SignatureChecks(modules, (incoming, isValid) => this.#onVerdict(incoming, isValid))
    this.#latencies = new Latencies(modules.clock)
    this.#forwarding = new Forwarding(modules, (id, refusal) => this.#settle(id, refusal))
  }

  /**
   * Submits an encoded transaction. Reports the outcome exactly once: the final receipt, or a refusal. A transaction
   * that was executed within the deduplication window gets its original receipt, whichever replica submitted it.
   */
  submit(bytes: Uint8Array, submitter: Submitter, onOutcome: OnEachOutcome): void {
    this.submitAll([bytes], submitter, onOutcome)
  }

  submitAll(transactions: readonly Uint8Array[], submitter: Submitter, onOutcome: OnEachOutcome): void {
    this.#modules.counters.add('submissions', transactions.length)
    const sinceMs = this.#modules.clock.monotonicMs()
    const submissions = transactions.map((bytes, position) => ({ bytes, submitter, onOutcome, position, sinceMs }))
    if (submitter.address === undefined || this.#stopped !== undefined) this.#takeAll(submissions)
    else this.#backlog.add(submissions)
  }

  /**
   * Admits a transaction from `OrderedCalls`, which has already verified its signature.
   * @returns false, without reporting an outcome, if it must wait
   */
  offer(transaction: Transaction, submitter: Submitter, sinceMs: number, onOutcome: OnEachOutcome): boolean {
    const bytes = transaction.bytes.length
    const listener: Listener = { onOutcome, position: 0, sinceMs, queue: this.#offered, bytes, isAnswered: false }
    let isTaken = true
    this.#offered.add(bytes)
    try {
      isTaken = this.#answerEarly(transaction, submitter, listener) || this.#admit(transaction, listener)
    } catch (error) {
      this.#refuseFailed(listener, error)
    }
    if (!isTaken) this.#offered.release(bytes)
    return isTaken
  }

  /** How many more transactions `offer` can take now. This capacity is separate from that for network clients. */
  get room(): number {
    if (this.#offered.bytes >= this.#modules.ordering.uplink.capacityBytes) return 0
    return Math.min(
      this.#admission.capacity - this.#offered.count,
      WAITING_MAX - this.#waiting.size - this.#checks.size,
    )
  }

  /** The refusal that all clients get once this replica has stopped accepting transactions. */
  get stopped(): OwnRefusal | undefined {
    return this.#stopped
  }

  #takeAll(submissions: readonly Submission[], decision?: Decision): void {
    const queue = decision === 'granted' ? this.#backlog : this.#direct
    const encoded = submissions.map(({ bytes }) => bytes)
    let decoded: readonly Decoded[] | undefined
    submissions.forEach((submission, i) => {
      const { submitter, onOutcome, position, sinceMs } = submission
      const bytes = sizeOf(submission)
      if (decision !== 'granted') this.#direct.add(bytes)
      const listener: Listener = { onOutcome, position, sinceMs, queue, bytes, isAnswered: false }
      try {
        decoded ??= decodeTransactions(this.#modules.context, encoded)
        this.#take(decoded[i] as Decoded, submitter, listener, decision)
      } catch (error) {
        this.#refuseFailed(listener, error)
      }
    })
  }

  #refuseFailed(listener: Listener, error: unknown): void {
    const detail = "the transaction could not be checked; the replica's log says why"
    const refusal: OwnRefusal = isDamage(error)
      ? { code: 'ledger/corrupt', detail: damageText(error) }
      : { code: 'api/internal', detail }
    this.#modules.logger.error({ problem: problemText(error), refusal: refusal.code }, 'a submission failed')
    this.#refuse(listener, refusal)
  }

  #take(transaction: Decoded, submitter: Submitter, listener: Listener, decision: Decision | undefined): void {
    if (isRefused(transaction)) {
      this.#refuse(listener, { code: transaction.refused, detail: transaction.detail })
      return
    }
    // Answer a repeated submission even when busy, because the original may have been accepted.
    if (this.#answerEarly(transaction, submitter, listener)) return
    const retryAfterMs = this.#retryAfterMs(transaction, submitter, decision)
    if (retryAfterMs !== undefined) this.#refuse(listener, { ...busy(), retryAfterMs })
    else if (transaction.authentication.mode === 'signed')
      this.#checks.add({ transaction, listener, settles: submitter.settles === true })
    else if (!this.#admit(transaction, listener)) this.#refuse(listener, busy())
  }

  /**
   * Handles a transaction that fails the cheap checks, or that is known already. Returns whether the transaction was
   * handled.
   */
  #answerEarly(transaction: Transaction, submitter: Submitter, listener: Listener): boolean {
    const refusal = this.#stopped ?? precheck(this.#modules.context, this.#modules, transaction, submitter, this.timeMs)
    if (refusal === undefined) return this.#answerKnown(transaction, listener)
    // A token may have been limited since its first attempt, whose outcome a refusal would hide.
    if (refusal.code === 'identity/not-authorized' && this.#answerKnown(transaction, listener)) return true
    // Before reporting expiry, check whether the transaction was executed. The client would otherwise sign it again and
    // repeat the call.
    const isExecuted = refusal.code === 'transaction/expired' && this.#answerFinal(transaction, listener)
    if (!isExecuted) this.#answerRefused(listener, refusal)
    return true
  }

  /**
   * The current time for expiry checks: the network's time, or the time of the last final block if that is later, for
   * example because all clocks were set back.
   */
  get timeMs(): TimeMs {
    const { execution, peering } = this.#modules
    return Math.max(peering.clocks.networkMs(), execution.chain.finalTimeMs)
  }

  /** Number of transactions that are waiting for their outcome. */
  get size(): number {
    return this.#waiting.size
  }

  /** Number of additional transactions that are queued in the backlog. */
  get queued(): number {
    return this.#backlog.size
  }

  /** How long clients waited for their latest receipts, or `undefined` if there were no receipts in the last minute. */
  get latency(): Latency | undefined {
    return this.#latencies.latest
  }

  /**
   * Returns the retry delay if this replica is too busy for a transaction, or `undefined` to let it proceed. The
   * replica's own governance calls are exempt from this check, because the network depends on them.
   */
  #retryAfterMs({ id, bytes }: Transaction, { client }: Submitter, decision: Decision | undefined): number | undefined {
    if (client === REPLICA_CLIENT) return undefined
    const accepted = this.#waiting.size + this.#checks.size
    if (decision === 'denied' || accepted >= WAITING_MAX) return this.#admission.refuse()
    if (decision === 'granted') return undefined
    // Unqueued callers have their own capacity, so they and the queued ones cannot starve each other.
    const uplinkShare = (this.#direct.bytes - bytes.length) / this.#modules.ordering.uplink.burstBytes
    return this.#admission.refusal(id, accepted - this.#backlog.granted - this.#offered.count, uplinkShare)
  }

  /**
   * Handles a duplicate submission, by reporting the original receipt or waiting for it. Returns false if the
   * transaction has not been executed and no submission with the same bytes is pending.
   */
  #answerKnown(transaction: Transaction, listener: Listener): boolean {
    const waiting = this.#waiting.get(transaction.id)
    if (waiting !== undefined && equalBytes(waiting.transaction.bytes, transaction.bytes)) {
      waiting.listeners.push(listener)
      return true
    }
    if (this.#modules.execution.chain.locate(transaction.id) === undefined) return false
    if (!this.#answerFinal(transaction, listener)) this.#wait(transaction, listener)
    return true
  }

  /** Replies with a transaction's receipt if it is final at this replica. Returns whether it did. */
  #answerFinal({ id }: Transaction, listener: Listener): boolean {
    const outcome = this.#finalOutcome(id)
    if (outcome !== undefined) answer(listener, outcome)
    return outcome !== undefined
  }

  #finalOutcome(id: Digest): Outcome | undefined {
    const { execution } = this.#modules
    const location = execution.chain.locate(id)
    const block = location && execution.chain.finalBlock(location.height)
    return location && block && { kind: 'final', block, index: location.index }
  }

  #onVerdict({ transaction, listener, settles }: Incoming, isValid: boolean): void {
    // The replica halted or stopped during verification, and has already refused the transaction.
    if (listener.isAnswered) return
    if (!isValid) this.#refuse(listener, badSignature())
    // The transaction may have been executed while its signature was verified.
    else if (!this.#answerKnown(transaction, listener) && !this.#admit(transaction, listener, settles))
      this.#refuse(listener, busy())
  }

  /** @returns false, without an outcome, if the replica is too busy for the transaction */
  #admit(transaction: Transaction, listener: Listener, settles = false): boolean {
    const { forwarder, ordering } = this.#modules
    if (forwarder !== undefined && ordering.observing.isObserver) {
      // An observer leaves admission to the voters, because its own ledger may lag.
      const isForwarded = this.#forwarding.start(transaction, settles)
      if (isForwarded) this.#wait(transaction, listener)
      return isForwarded
    }
    // Use the final state rather than the ledger. Receipts are sent before their block is written, and a client may
    // submit as soon as it has the receipt for its enrolment.
    const { finalState, final } = this.#modules.execution.chain
    const refusal = this.#modules.runtime.admit(transaction, finalState, final + 1)
    if (refusal !== undefined) {
      this.#answerRefused(listener, { code: refusal.code, detail: refusal.detail })
      return true
    }
    const overBudget = this.#modules.dailyBudget.refusal(transaction, this.timeMs)
    if (overBudget !== undefined) {
      this.#refuse(listener, { code: 'identity/over-budget', ...overBudget })
      return true
    }
    const codeCost = this.#modules.execution.chain.codeCostOf(transaction)
    const { costMax } = this.#modules.context.views.current.bounds
    const isAdded =
      this.#quota.admits(transaction.organization, codeCost, costMax) && this.#modules.lane.add(transaction)
    if (isAdded) this.#wait(transaction, listener, codeCost, transaction.bytes.length)
    return isAdded
  }

  /** Stops tracking a transaction, and returns the listeners that await its outcome. */
  #remove(id: Digest): readonly Listener[] {
    const waiting = this.#waiting.get(id)
    if (waiting === undefined) return []
    const { organization } = waiting.transaction
    this.#quota.add(organization, -waiting.codeCost)
    this.#modules.dailyBudget.addWaiting(organization, -waiting.budgetBytes)
    this.#forwarding.end(id)
    this.#waiting.delete(id)
    return waiting.listeners
  }

  #wait(transaction: Transaction, listener: Listener, codeCost = 0, budgetBytes = 0): void {
    const waiting = this.#waiting.get(transaction.id)
    if (waiting === undefined) {
      const { sinceMs } = listener
      this.#waiting.set(transaction.id, { transaction, sinceMs, codeCost, budgetBytes, listeners: [listener] })
      this.#quota.add(transaction.organization, codeCost)
      this.#modules.dailyBudget.addWaiting(transaction.organization, budgetBytes)
    } else waiting.listeners.push(listener)
  }

  #settle(id: Digest, outcome: Outcome): void {
    for (const listener of this.#remove(id)) answer(listener, outcome)
  }

  #refuse(listener: Listener, refusal: OwnRefusal): void {
    this.#answerRefused(listener, refusal)
  }

  /** @param refusal from either the replica or the contract runtime */
  #answerRefused(listener: Listener, refusal: Omit<Refusal, 'kind'>): void {
    if (listener.isAnswered) return
    this.#modules.counters.add(`refused.${refusal.code}`)
    answer(listener, { kind: 'refused', ...refusal })
  }

  /** Answers clients whose transactions were executed in the blocks of an adopted snapshot. */
  adopted(): void {
    for (const id of this.#waiting.keys()) {
      const outcome = this.#finalOutcome(id)
      if (outcome !== undefined) this.#settle(id, outcome)
    }
  }

  /** Reports the receipts of a final block. */
  onFinal(block: FinalBlock): void {
    const { size } = this.#waiting
    if (size === 0) return
    const nowMs = this.#modules.clock.monotonicMs()
    block.transactions.forEach((id, index) => {
      const waiting = this.#waiting.get(id)
      if (waiting === undefined) return
      this.#latencies.add(nowMs - waiting.sinceMs, nowMs)
      this.#settle(id, { kind: 'final', block, index })
    })
    this.#waiting.renew()
    const voters = this.#modules.context.views.current.view.replicas.length
    this.#admission.finished(size - this.#waiting.size, block.transactions.length / voters)
  }

  /** Refuses transactions that execution skipped, except duplicates, which get the receipt of their first execution. */
  skipped(skipped: readonly Skipped[]): void {
    for (const { id, reason } of skipped) {
      if (reason === 'duplicate') continue
      const waiting = this.#waiting.get(id)
      if (waiting !== undefined && waiting.budgetBytes > 0) this.#modules.dailyBudget.addSkipped(waiting.transaction)
      const detail =
        reason === 'over-cost'
          ? "its cost exceeded the block's remaining budget"
          : 'it was ordered outside its validity period'
      this.#abandon(id, { code: `transaction/${reason}`, detail })
    }
  }

  /**
   * Reports outcomes for expired transactions. Called periodically.
   *
   * Block time never decreases, so once a final block is later than a transaction's expiry, the transaction can never
   * execute. Until then the outcome is unknown, because a pending proposal may still contain it.
   */
  sweep(): void {
    this.#backlog.sweep()
    this.#shed()
    const { clockDriftMsMax } = this.#modules.context.genesis.parameters
    // Clients prove an expiry from written blocks, so it is reported once the later block is written.
    const writtenMs = this.#modules.ledger.tip().header.timeMs
    const { finalTimeMs } = this.#modules.execution.chain
    const latest: TimeMs = this.timeMs - 2 * clockDriftMsMax
    for (const [id, { transaction, sinceMs }] of this.#waiting) {
      const { validUntilMs } = transaction
      if (validUntilMs < writtenMs)
        this.#abandon(id, { code: 'transaction/expired', detail: 'it was not ordered before it expired' })
      else if (validUntilMs >= finalTimeMs && validUntilMs < latest && !this.#forwarding.isUnderWay(id, sinceMs)) {
        const detail = `it expired at ${timeText(validUntilMs)}, and no later block is final`
        this.#abandon(id, { code: 'transaction/outcome-unknown', detail })
      }
    }
  }

  /**
   * Refuses unsent transactions that would expire behind a full uplink, so that their clients can try another replica.
   */
  #shed(): void {
    const { lane, ordering } = this.#modules
    if (!ordering.uplink.isLimited) return
    const beforeMs = this.timeMs + SHED_BEFORE_EXPIRY_MS + 4 * ordering.uplink.roundTripMs
    for (const { id } of lane.withdraw(beforeMs)) this.#abandon(id, busy())
  }

  /**
   * Refuses all pending and future transactions.
   * @param pending the refusal for transactions that peers may already have. Its code must not imply that they will not
   * execute
   * @param future the refusal for all others
   */
  stop(pending: OwnRefusal = stopping(), future = pending): void {
    this.#stopped = future
    this.#backlog.denyAll()
    for (const id of [...this.#waiting.keys()]) this.#abandon(id, pending)
    for (const { listener } of this.#checks.takeAll()) this.#refuse(listener, future)
  }

  #abandon(id: Digest, refusal: OwnRefusal): void {
    for (const listener of this.#remove(id)) this.#refuse(listener, refusal)
  }
}
