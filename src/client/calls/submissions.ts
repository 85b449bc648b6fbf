import { EtalonError } from '../../base/errors.ts'
import { timeText } from '../../base/time-text.ts'
import type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
import { isCallRefusal } from '../../protocol/types/call-refusal.ts'
import type { Digest } from '../../protocol/types/index.ts'
import type { LightClient } from '../light-client.ts'
import type { Blocks } from '../reads/blocks.ts'
import { unproven } from '../reads/state-answer.ts'
import {
  causesNote,
  confirmedRefusal,
  type FailedAttempt,
  mayHaveArrived,
  type Round,
  wasAnswered,
} from '../transport/attempts.ts'
import { busyMs, waitToRetry } from '../transport/busy-retry.ts'
import { gather } from '../transport/gather.ts'
import { type Requests, readJson } from '../transport/requests.ts'
import { staleError, staleIn } from '../transport/stale.ts'
import { searchExpired, timeOf } from './absence.ts'
import { isInvalid, OutcomeUnknownError } from './outcome-unknown.ts'
import type { EncodedTransaction } from './transaction.ts'
import { type VerifiedReceipt, verifiedReceipt } from './verified-receipt.ts'

/** Maximum time to wait for each replica when looking up an existing receipt, in ms. */
const LOOKUP_MS = 2_000
const EXPIRED = 'transaction/expired'
const SETTLE = '?settle=true'
/** Refusals that can be caused by a wrong client clock. */
const BY_TIME = [EXPIRED, 'transaction/valid-too-long']
/** Failures between the client and a replica, which no replica's status explains. */
const ON_THE_WAY = ['client/unreachable', 'client/unexpected-answer']

/**
 * Submits transactions and determines their outcome, including whether the caller can sign the same call again without
 * the risk of executing it twice.
 */
export class Submissions {
  readonly #requests: Requests
  readonly #blocks: Blocks
  readonly #light: LightClient
  readonly #hasToken: boolean

  constructor(requests: Requests, blocks: Blocks, light: LightClient, hasToken: boolean) {
    this.#requests = requests
    this.#blocks = blocks
    this.#light = light
    this.#hasToken = hasToken
  }

  /** Returns a function that verifies the receipt of a transaction. */
  receiptReader(id: Digest): (text: string) => VerifiedReceipt {
    return (text) => {
      const read = this.#light.readReceipt(text)
      if ('problem' in read) throw unproven(read.problem)
      if (read.proven.receipt.transaction !== id) throw unproven('the receipt is for another transaction')
      return verifiedReceipt(this.#light.networkId, read.proven)
    }
  }

  #send({ id, bytes }: EncodedTransaction, signal: AbortSignal | null, query = ''): Promise<Round<VerifiedReceipt>> {
    const headers = { 'content-type': 'application/octet-stream' }
    const body = bytes as Uint8Array<ArrayBuffer>
    const question = { method: 'POST', headers, body, signal, as: this.#hasToken ? 'token' : 'nobody' } as const
    return this.#requests.askAll(`/v1/transactions${query}`, question, this.receiptReader(id))
  }

  /**
   * @param wasSent whether a replica may have accepted the transaction in an earlier attempt
   * @throws EtalonError `transaction/expired` only with evidence that the transaction never executed
   * @throws OutcomeUnknownError
   */
  async submit(transaction: EncodedTransaction, wasSent: boolean, signal?: AbortSignal): Promise<VerifiedReceipt> {
    const requests = this.#requests
    const { clock, networkClock } = requests
    const all: FailedAttempt[] = []
    for (;;) {
      const answer = await this.#send(transaction, signal ?? null)
      signal?.throwIfAborted()
      if ('value' in answer) return answer.value
      const { attempts } = answer
      all.push(...attempts)
      if (attempts.some(({ error }) => BY_TIME.includes(error.code))) networkClock.doubt()
      const askedMs = busyMs(attempts, requests.witnesses)
      if (askedMs !== undefined) {
        const validForMs = transaction.validUntilMs - (await networkClock.nowMs())
        if (await waitToRetry(askedMs, { clock, signal, endMs: clock.monotonicMs() + validForMs })) continue
      }
      // Refresh the view so that f + 1 is up to date. If a refusal was confirmed, that has already been done.
      if (all.some(wasAnswered) && confirmedRefusal(attempts, requests.witnesses) === undefined)
        await requests.views.refresh()
      const mayHaveExecuted = wasSent && !isInvalid(requests.errorOf(attempts))
      return this.#afterFailure(transaction, attempts, mayHaveExecuted || this.#mayBeKept(all, attempts))
    }
  }

  /**
   * Returns whether a refused transaction might still execute. A faulty replica can refuse a transaction and order it
   * anyway, so a refusal only counts if f + 1 replicas give the same permanent reason. A client with fewer URLs, or
   * with a token, has to trust its replicas.
   */
  #mayBeKept(all: readonly FailedAttempt[], last: readonly FailedAttempt[]): boolean {
    return all.some(mayHaveArrived) || (all.some(wasAnswered) && this.#lacksConfirmation(last))
  }

  #lacksConfirmation(attempts: readonly FailedAttempt[]): boolean {
    const { witnesses, urls } = this.#requests
    if (this.#hasToken || witnesses === 1 || urls.length < witnesses) return false
    return confirmedRefusal(attempts, witnesses) === undefined
  }

  async #afterFailure(
    transaction: EncodedTransaction,
    attempts: readonly FailedAttempt[],
    mayBeKept: boolean,
  ): Promise<VerifiedReceipt> {
    // A replica reports expiry by its own clock, even if it lacks the block that executed the transaction. So look for
    // evidence before concluding that it did not execute.
    if (attempts.some(({ error }) => error.code === EXPIRED)) return this.#receiptOfExpired(transaction)
    const error = this.#requests.errorOf(attempts)
    if (!mayBeKept) throw error
    const refusal = attempts.findLast((attempt) => wasAnswered(attempt) && !mayHaveArrived(attempt))
    const reason = refusal && `${refusal.url} refused it (${refusal.error.code}: ${refusal.error.message})`
    // The network's status shows neither a failing proxy, nor that a token's replica is the only one that fails.
    const isLocal = error.code === 'client/unexpected-answer' || (this.#hasToken && error.code === 'client/unreachable')
    const own = isLocal ? `; ${error.message}` : causesNote(attempts)
    throw new OutcomeUnknownError(transaction, reason ?? (await this.#reason()) + own, error, refusal?.error.code)
  }

  /**
   * Submits a transaction that may have been sent before. A refusal proves nothing about the earlier attempt, unless it
   * shows that the transaction itself is invalid (see `isInvalid`).
   * @throws EtalonError `transaction/expired` only with evidence that the transaction never executed
   * @throws OutcomeUnknownError
   */
  async resubmit(transaction: EncodedTransaction, signal: AbortSignal): Promise<VerifiedReceipt> {
    const nowMs = await this.#requests.networkClock.nowMs()
    signal.throwIfAborted()
    if (nowMs > transaction.validUntilMs) return this.#receiptOfExpired(transaction)
    try {
      return await this.submit(transaction, true, signal)
    } catch (error) {
      // Look the receipt up, because even a replica that refuses to accept the transaction can serve its receipt.
      const receipt = error instanceof OutcomeUnknownError && (await this.lookUp(transaction.id))
      if (!receipt) throw error
      return receipt
    }
  }

  /**
   * Like `resubmit`, for a call with an idempotency key. Its caller answers `transaction/expired` with a new deadline,
   * so an invalid call that provably never executed gets its refusal instead.
   */
  async submitKeyed(transaction: EncodedTransaction, signal: AbortSignal): Promise<VerifiedReceipt> {
    try {
      return await this.resubmit(transaction, signal)
    } catch (error) {
      if ((error as EtalonError).code !== EXPIRED) throw error
      const answer = await this.#send(transaction, signal, SETTLE)
      if ('value' in answer) return answer.value
      const refusal = this.#requests.errorOf(answer.attempts)
      throw isCallRefusal(refusal) && !this.#lacksConfirmation(answer.attempts) ? refusal : error
    }
  }

  /** Asks all replicas for a receipt at once. Finding none proves nothing. */
  async lookUp(id: Digest): Promise<VerifiedReceipt | undefined> {
    const requests = this.#requests
    const question = { timeoutMs: Math.min(requests.timeoutMs, LOOKUP_MS) }
    const answers = await gather(
      requests.urls,
      (url, signal) => requests.askOne(url, `/v1/transactions/${id}`, { ...question, signal }, this.receiptReader(id)),
      (all) => all.some((answer) => 'value' in answer),
    )
    return answers.find((answer) => 'value' in answer)?.value
  }

  async #receiptOfExpired(transaction: EncodedTransaction): Promise<VerifiedReceipt> {
    const receipt = await this.settle(transaction)
    if (receipt !== undefined) return receipt
    const { id, validUntilMs } = transaction
    throw new EtalonError(EXPIRED, `transaction ${id} never executed: it was valid until ${timeText(validUntilMs)}`)
  }

  /**
   * Returns the receipt of a transaction that seems to have expired, or `undefined` if it did not execute and never
   * will. Expiry is proven by a verified block with a later time, never by a clock.
   * @throws OutcomeUnknownError
   */
  async settle(transaction: EncodedTransaction): Promise<VerifiedReceipt | undefined> {
    const { validUntilMs, id } = transaction
    const isLater = (block?: ProvenBlockDocument): block is ProvenBlockDocument =>
      block !== undefined && timeOf(block) > validUntilMs
    const readReceipt = this.receiptReader(id)
    try {
      let later = await this.#blocks.newest(isLater)
      if (!isLater(later)) {
        // An idle network produces no blocks. `settle=true` makes the replica order the expired transaction. That
        // produces a later block, but does not execute the transaction.
        const answer = await this.#send(transaction, null, SETTLE)
        if ('value' in answer) return answer.value
        later = await this.#blocks.newest(isLater)
      }
      // Without a later block, only a receipt can settle the outcome.
      if (!isLater(later)) return await this.#requests.ask(`/v1/transactions/${id}`, {}, readReceipt)
      const validFromMs = validUntilMs - this.#light.genesis.parameters.dedupWindowMs
      const sources = { requests: this.#requests, blocks: this.#blocks, readReceipt }
      return await searchExpired({ transaction, validFromMs, later, ...sources })
    } catch (error) {
      if (!(error instanceof EtalonError)) throw error
      const own = ON_THE_WAY.includes(error.code) ? `; ${error.message}` : ''
      throw new OutcomeUnknownError(transaction, REASONS[error.code] ?? (await this.#reason()) + own, error)
    }
  }

  /** Explains why transactions are not becoming final, based on one replica's status. */
  async #reason(): Promise<string> {
    const requests = this.#requests
    const reports = await gather(
      requests.urls,
      async (url, signal) => {
        const status = await requests.valueOf(url, '/v1/status', { signal }, readJson)
        return { url, status, stale: staleIn(status) }
      },
      (all) => all.some(({ stale }) => stale === undefined),
    )
    const report = reports.find(({ stale }) => stale === undefined) ?? reports[0]
    if (report === undefined) return 'all replicas have stopped responding'
    // Ignore a stale replica's vote count. A replica that is cut off sees no votes, even if the network is running.
    if (report.stale !== undefined) return staleError(report.url, report.stale).message
    const { voting, votesNeeded, observer } = report.status
    if (typeof voting !== 'number' || typeof votesNeeded !== 'number') return 'no replica reported the outcome in time'
    const votes = `${voting} replicas are voting (${votesNeeded} needed)`
    if (voting >= votesNeeded) return `no replica reported the outcome in time, although ${votes}`
    return observer ? `as far as the observer ${report.url} can see, only ${votes}` : `the network is stalled: ${votes}`
  }
}

/** Explanations, by error code, for an unknown outcome that waiting will not resolve. */
const REASONS: Readonly<Record<string, string | undefined>> = {
  'block/pruned': 'these replicas have pruned the blocks from that time; ask one that keeps all blocks',
  'api/unauthorized': 'these replicas restrict reads to members; pass a key or a token',
}
