import { setMaxListeners } from 'node:events'
import { withDeadline } from '../../base/deadline.ts'
import { LightClient } from '../../client/light-client.ts'
import { confirmedRefusal, type FailedAttempt } from '../../client/transport/attempts.ts'
import { busyMs, waitToRetry } from '../../client/transport/busy-retry.ts'
import { Requests } from '../../client/transport/requests.ts'
import { quorumOf } from '../../consensus/index.ts'
import type { Transaction } from '../../protocol/types/index.ts'
import type { Forwarder, ForwardingTarget, Refusal, ReplicaContext, ReplicaModules } from '../../replica/index.ts'
import { RETRY_MS, refusalOf } from './refusal.ts'
import { fetchFromVoter } from './voter-fetch.ts'
import { silence, VoterLink } from './voter-link.ts'
import { forwardingProblem, VoterReach } from './voter-reach.ts'

/**
 * Time that an observer waits for a voter's answer to a forwarded transaction.
 * @bound ms. Beyond the limit: It also sends the transaction to the next voter.
 */
export const FORWARD_WAIT_MS_MAX = 2_500

/** The result of sending to one voter: a failure, or `undefined` if the voter proved that the transaction is final. */
type Attempt = FailedAttempt | undefined

type ForwarderModules = Pick<ReplicaModules, 'clock' | 'counters' | 'logger'>

/**
 * Forwards an observer's transactions, trying the voters one after another. Like a client, it does not trust a refusal
 * until enough voters confirm it.
 */
export class VoterForwarder implements Forwarder {
  readonly #context: ReplicaContext
  readonly #modules: ForwarderModules
  readonly #light: LightClient
  readonly #reach: VoterReach
  readonly #links = new Map<string, VoterLink>()
  readonly #closing = new AbortController()
  #requests: Requests

  constructor(urls: readonly string[], context: ReplicaContext, modules: ForwarderModules) {
    // Each voter's periodic check adds two listeners, which could trigger Node's leak warning.
    setMaxListeners(0, this.#closing.signal)
    this.#context = context
    this.#modules = modules
    this.#light = new LightClient(context.genesis, context.suite)
    this.#reach = new VoterReach(modules.logger)
    this.#requests = this.#connect(urls)
  }

  /**
   * Forwards a transaction. Resolves to a refusal, or to `undefined` once the transaction is final or no longer
   * awaited.
   */
  async forward(transaction: Transaction, settles: boolean, isAwaited: () => boolean): Promise<Refusal | undefined> {
    const { clock, counters } = this.#modules
    const send = (url: string) => this.#send(url, transaction, settles)
    const earlier: FailedAttempt[] = []
    counters.add('forwarded')
    while (isAwaited()) {
      const last = await this.#tryVoters(send, isAwaited)
      if (last === undefined) break
      const needed = this.#needed
      // If enough voters are busy, retry instead of reporting a refusal. A faulty voter could claim to be busy and
      // still order the transaction.
      const askedMs = needed > 1 ? busyMs(last, needed) : undefined
      if (askedMs === undefined) return this.#refuse(last, earlier, needed)
      earlier.push(...last)
      await waitToRetry(askedMs, { clock, pauseMsMin: RETRY_MS, pauseMsMax: FORWARD_WAIT_MS_MAX })
    }
    return undefined
  }

  /**
   * Tries the voters in turn, each at most once, and stops early if enough of them confirm a refusal. Resolves to the
   * failed attempts, or to `undefined` if the transaction is final or no longer awaited.
   */
  async #tryVoters(
    send: (url: string) => Promise<Attempt>,
    isAwaited: () => boolean,
  ): Promise<readonly FailedAttempt[] | undefined> {
    const failed: FailedAttempt[] = []
    const answers: Promise<Attempt>[] = []
    for (const url of this.#requests.urls) {
      const answer = send(url)
      answers.push(answer)
      const attempt = await this.#orSilence(url, answer)
      if (attempt === undefined) {
        this.#requests.prefer(url, failed)
        return undefined
      }
      if (!isAwaited()) return undefined
      failed.push(attempt)
      if (await this.#isConfirmed(failed)) {
        const unhelpful = failed.filter(({ elsewhere }) => elsewhere)
        this.#requests.prefer(url, unhelpful)
        return failed
      }
    }
    // Wait for the voters that timed out, since they may still order the transaction.
    const late = await Promise.all(answers)
    if (!late.includes(undefined)) await this.#learnViews()
    return late.every((it) => it !== undefined) && isAwaited() ? late : undefined
  }

  async #isConfirmed(failed: readonly FailedAttempt[]): Promise<boolean> {
    if (confirmedRefusal(failed, this.#needed) !== undefined) await this.#learnViews()
    return confirmedRefusal(failed, this.#needed) !== undefined
  }

  /**
   * Fetches newer views before trusting a refusal. The observer's ledger may still be in an old, small view, where a
   * single faulty voter would count as f + 1 (rule V5).
   */
  async #learnViews(): Promise<void> {
    if (this.#needed < this.targets.length && !this.#closing.signal.aborted) await this.#requests.views.refresh()
  }

  /**
   * Returns a voter's response, or a failed attempt if it takes longer than `FORWARD_WAIT_MS_MAX`. The transaction is
   * not withdrawn.
   */
  #orSilence(url: string, answer: Promise<Attempt>): Promise<Attempt> {
    return new Promise((resolve) => {
      const cancel = this.#modules.clock.after(FORWARD_WAIT_MS_MAX, () => resolve(silence(url)))
      void answer.then(resolve).then(cancel)
    })
  }

  async #send(url: string, transaction: Transaction, settles: boolean): Promise<Attempt> {
    // A reload may have removed the address during this round.
    const link = this.#links.get(url)
    const attempt = link === undefined ? silence(url) : await link.send(transaction, settles)
    if (!this.#closing.signal.aborted) this.#reach.noteAttempt(url, attempt)
    return attempt
  }

  #refuse(last: readonly FailedAttempt[], earlier: readonly FailedAttempt[], needed: number): Refusal {
    const refusal = refusalOf({ last, earlier, needed, witnesses: this.#witnesses, problem: this.problem })
    // Count all refusals from voters under one name, because a voter could otherwise create any number of counters by
    // inventing codes.
    const isPassedOn = refusal.code === confirmedRefusal(last, needed)?.code
    this.#modules.counters.add(`forwarding-failed.${isPassedOn ? 'refused' : refusal.code}`)
    return { kind: 'refused', ...refusal }
  }

  /** f + 1 for the latest proven view, whether the proof came from the replica or from the voters' responses. */
  get #witnesses(): number {
    const { newest } = this.#context.views
    const { replicas } = this.#light.newestView > newest.id ? this.#light.view : newest
    return quorumOf(replicas.length).join
  }

  get #needed(): number {
    return Math.min(this.#witnesses, this.targets.length)
  }

  get targets(): readonly ForwardingTarget[] {
    return this.#reach.targets
  }

  get problem(): string | undefined {
    return forwardingProblem(this.targets)
  }

  /** Sends a read to all voters without credentials, and discards their answers. */
  ask(path: string, timeoutMs: number): void {
    for (const url of this.#requests.urls) {
      const send = (signal: AbortSignal) => this.#requests.askOne(url, path, { as: 'nobody', signal }, () => undefined)
      withDeadline((abort) => this.#modules.clock.after(timeoutMs, abort), this.#closing.signal, send).catch(
        () => undefined,
      )
    }
  }

  /** Replaces the voters' addresses. Connections to those that remain stay open. */
  use(urls: readonly string[]): void {
    if (!this.#closing.signal.aborted) this.#requests = this.#connect(urls)
  }

  /** Periodically checks that the voters are reachable, while the replica is an observer. `close` ends the checks. */
  watch(isObserver: () => boolean): void {
    this.#reach.watch(this.#context.genesis.network, this.#modules.clock, isObserver, this.#closing.signal)
  }

  #connect(urls: readonly string[]): Requests {
    const { sha256 } = this.#context
    const light = this.#light
    const options = { urls, clock: this.#modules.clock, fetch: fetchFromVoter, timeoutMs: FORWARD_WAIT_MS_MAX }
    const requests = new Requests(options, light, sha256)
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

  /** Closes all connections. The replica must have stopped. */
  close(): void {
    this.#closing.abort()
    for (const link of this.#links.values()) link.close()
  }
}
