import { setMaxListeners } from 'node:events'
import { confirmedRefusal, errorOf, type FailedAttempt, mayHaveArrived, wasAnswered } from '../client/attempts.js'
import { busyMs, waitToRetry } from '../client/busy-retry.js'
import { LightClient } from '../client/light-client.js'
import { Requests } from '../client/requests.js'
import { quorumOf } from '../consensus/index.js'
import type { Transaction } from '../protocol/types/index.js'
import type { Forwarder, ForwardingTarget, Refusal, ReplicaContext, ReplicaModules } from '../replica/index.js'
import { silence, VoterLink } from './voter-link.js'
import { forwardingProblem, VoterReach } from './voter-reach.js'

/**
 * Time that an observer waits for a voter's answer to a forwarded transaction.
 * @limit ms: It also sends the transaction to the next voter.
 */
export const FORWARD_WAIT_MS_MAX = 2_500
/** Shortest pause before a transaction is tried again, ms. */
const RETRY_MS = 500

type ForwarderModules = Pick<ReplicaModules, 'clock' | 'counters' | 'logger'>

/** Forwards an observer's transactions to one voter after another. Like a client, it believes no single refusal. */
export class VoterForwarder implements Forwarder {
  readonly #context: ReplicaContext
  readonly #modules: ForwarderModules
  readonly #light: LightClient
  readonly #reach: VoterReach
  readonly #links = new Map<string, VoterLink>()
  readonly #closing = new AbortController()
  #requests: Requests

  constructor(urls: readonly string[], context: ReplicaContext, modules: ForwarderModules) {
    // The check of each voter listens twice.
    setMaxListeners(0, this.#closing.signal)
    this.#context = context
    this.#modules = modules
    this.#light = new LightClient(context.genesis, context.suite)
    this.#reach = new VoterReach(modules.logger)
    this.#requests = this.#connect(urls)
  }

  get targets(): readonly ForwardingTarget[] {
    return this.#reach.targets
  }

  get problem(): string | undefined {
    return forwardingProblem(this.targets)
  }

  /** Replaces the voters' addresses. Connections to those that remain stay open. */
  use(urls: readonly string[]): void {
    if (!this.#closing.signal.aborted) this.#requests = this.#connect(urls)
  }

  /** Checks the voters until `close`, whenever the replica is an observer. */
  watch(isObserver: () => boolean): void {
    this.#reach.watch(this.#context.genesis.network, this.#modules.clock, isObserver, this.#closing.signal)
  }

  #connect(urls: readonly string[]): Requests {
    const { sha256 } = this.#context
    const light = this.#light
    const requests = new Requests({ urls, clock: this.#modules.clock, timeoutMs: FORWARD_WAIT_MS_MAX }, light, sha256)
    for (const [url, link] of this.#links) {
      if (requests.urls.includes(url)) continue
      link.close()
      this.#links.delete(url)
    }
    for (const url of requests.urls)
      if (!this.#links.has(url)) this.#links.set(url, new VoterLink(url, { light, requests, sha256 }))
    this.#reach.use(requests.urls)
    return requests
  }

  async forward(transaction: Transaction, settles: boolean, isAwaited: () => boolean): Promise<Refusal | undefined> {
    const { clock } = this.#requests
    const earlier: FailedAttempt[] = []
    this.#modules.counters.add('forwarded')
    while (isAwaited()) {
      const needed = Math.min(this.#witnesses, this.targets.length)
      const attempts = await this.#askInTurn(transaction, settles, isAwaited, needed)
      if (attempts === undefined) return undefined
      // A faulty voter can claim to be busy and keep the transaction, so the client must not hear that it was refused.
      const retryMs = needed > 1 ? busyMs(attempts, needed) : undefined
      if (retryMs === undefined) return this.#refusalOf(attempts, earlier, needed)
      earlier.push(...attempts)
      await waitToRetry(retryMs, { clock, pauseMsMin: RETRY_MS, pauseMsMax: FORWARD_WAIT_MS_MAX })
    }
    return undefined
  }

  /** Resolves to the failed attempts, or to nothing if the transaction is final or no longer awaited. */
  async #askInTurn(
    transaction: Transaction,
    settles: boolean,
    isAwaited: () => boolean,
    needed: number,
  ): Promise<readonly FailedAttempt[] | undefined> {
    const { urls, clock } = this.#requests
    const attempts: FailedAttempt[] = []
    const answers: Promise<FailedAttempt | undefined>[] = []
    for (const url of urls) {
      const answer = this.#send(url, transaction, settles)
      answers.push(answer)
      const attempt = await new Promise<FailedAttempt | undefined>((resolve) => {
        const cancel = clock.after(FORWARD_WAIT_MS_MAX, () => resolve(silence(url)))
        void answer.then(resolve).then(cancel)
      })
      if (attempt === undefined) this.#requests.prefer(url, attempts)
      if (attempt === undefined || !isAwaited()) return undefined
      attempts.push(attempt)
      if (confirmedRefusal(attempts, needed) !== undefined) {
        this.#requests.prefer(
          url,
          attempts.filter(({ elsewhere }) => elsewhere),
        )
        return attempts
      }
    }
    // Voters that are only slow may still order it.
    const late = await Promise.all(answers)
    return late.every((it) => it !== undefined) && isAwaited() ? late : undefined
  }

  /** Closes all connections. The replica must have stopped. */
  close(): void {
    this.#closing.abort()
    for (const link of this.#links.values()) link.close()
  }

  /** f + 1. The light client learns of a view only from a receipt, so its count may be old. */
  get #witnesses(): number {
    return quorumOf(this.#context.views.current.members.size).join
  }

  /** @param earlier the attempts of rounds in which a voter was busy */
  #refusalOf(attempts: readonly FailedAttempt[], earlier: readonly FailedAttempt[], needed: number): Refusal {
    const confirmed = confirmedRefusal(attempts, needed)
    const { code, message } = confirmed ?? errorOf(attempts)
    const refusal = (code: string, detail: string, retryAfterMs?: number): Refusal => {
      this.#modules.counters.add(`forwarding-failed.${code === confirmed?.code ? 'refused' : code}`)
      return { kind: 'refused', code, detail, ...(retryAfterMs === undefined ? {} : { retryAfterMs }) }
    }
    const answered = attempts.filter(wasAnswered)
    if (![...earlier, ...attempts].some(mayHaveArrived)) {
      if (confirmed !== undefined) {
        const { retryAfterMs } = attempts.find(({ error }) => error === confirmed) ?? {}
        return { ...refusal(code, message, retryAfterMs), unconfirmed: needed < this.#witnesses }
      }
      const retryMs = busyMs(attempts)
      if (retryMs !== undefined) return refusal('replica/busy', "this observer's voters are busy", retryMs)
      // A faulty voter can keep a transaction that it turns away, unless it is the only one and so must be trusted.
      if (needed === 1 || answered.length + earlier.length === 0) {
        const why = this.problem ?? message
        return refusal('replica/following', `no voter accepted it from this observer: ${why}`, RETRY_MS)
      }
    }
    return refusal('transaction/outcome-unknown', `a voter may have accepted it; last result: ${code}: ${message}`)
  }

  async #send(url: string, transaction: Transaction, settles: boolean): Promise<FailedAttempt | undefined> {
    // A reload may have removed the address during this round.
    const link = this.#links.get(url)
    const attempt = link === undefined ? silence(url) : await link.send(transaction, settles)
    if (!this.#closing.signal.aborted) this.#reach.noteAttempt(url, attempt)
    return attempt
  }
}
