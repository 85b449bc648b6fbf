import WebSocket from 'ws'
import { EtalonError } from '../base/errors.js'
import {
  busyMs,
  confirmedRefusal,
  errorOf,
  type FailedAttempt,
  mayHaveArrived,
  wasAnswered,
} from '../client/attempts.js'
import { Channel, type WebSocketLike } from '../client/channel.js'
import { socketOptions } from '../client/connections.js'
import { pause } from '../client/environment.js'
import { LightClient } from '../client/light-client.js'
import { isElsewhere, Requests } from '../client/requests.js'
import { unproven } from '../client/state-answer.js'
import { quorumOf } from '../consensus/index.js'
import { CHANNEL_MESSAGE_BYTES_MAX } from '../protocol/codec/channel.js'
import type { Transaction } from '../protocol/types/index.js'
import type { Forwarder, Refusal, ReplicaContext, ReplicaModules } from '../replica/index.js'
import { FORWARDED_HEADER } from './api/modules.js'
import { reportedProblem } from './api/problems.js'

/**
 * Time that an observer waits for a voter's answer to a forwarded transaction.
 * @limit ms: It also sends the transaction to the next voter.
 */
export const FORWARD_WAIT_MS_MAX = 2_500
/** Time for which a failed connection is not tried again, ms. */
const REDIAL_MS = 500
const HEADERS = { [FORWARDED_HEADER]: 'true' }

type ForwarderModules = Pick<ReplicaModules, 'clock' | 'counters' | 'logger'>

/** Forwards an observer's transactions over one channel per voter. Like a client, it believes no single refusal. */
export class VoterForwarder implements Forwarder {
  readonly #context: ReplicaContext
  readonly #modules: ForwarderModules
  readonly #light: LightClient
  readonly #requests: Requests
  readonly #channels = new Map<string, Promise<Channel>>()
  readonly #sockets = new Set<WebSocket>()
  problem: string | undefined

  constructor(urls: readonly string[], context: ReplicaContext, modules: ForwarderModules) {
    this.#context = context
    this.#modules = modules
    this.#light = new LightClient(context.genesis, context.suite)
    this.#requests = new Requests(
      { urls, clock: modules.clock, timeoutMs: FORWARD_WAIT_MS_MAX },
      this.#light,
      context.sha256,
    )
  }

  async forward(transaction: Transaction, settles: boolean, isAwaited: () => boolean): Promise<Refusal | undefined> {
    const { clock, urls } = this.#requests
    const needed = Math.min(this.#witnesses, urls.length)
    const earlier: FailedAttempt[] = []
    this.#modules.counters.add('forwarded')
    while (isAwaited()) {
      const attempts = await this.#askInTurn(transaction, settles, isAwaited, needed)
      if (attempts === undefined) return undefined
      // A faulty voter can claim to be busy and keep the transaction, so the client must not hear that it was refused.
      const retryMs = needed > 1 && confirmedRefusal(attempts, needed) === undefined ? busyMs(attempts) : undefined
      if (retryMs === undefined) return this.#refusalOf(attempts, earlier, needed)
      earlier.push(...attempts)
      await pause(clock, Math.min(Math.max(retryMs, REDIAL_MS), FORWARD_WAIT_MS_MAX))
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
      const answer = settles ? this.#settle(url, transaction) : this.#send(url, transaction)
      answers.push(answer)
      const attempt = await new Promise<FailedAttempt | undefined>((resolve) => {
        const cancel = clock.after(FORWARD_WAIT_MS_MAX, () => resolve(silence(url)))
        void answer.then(resolve).then(cancel)
      })
      if (attempt === undefined) {
        this.#requests.prefer(url, attempts)
        this.#note(undefined)
      }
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

  /** Closes all channels. The replica must have stopped. */
  close(): void {
    for (const socket of this.#sockets) socket.terminate()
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
    this.#note(answered.some(({ error }) => error.code !== 'replica/following') ? undefined : message)
    if (![...earlier, ...attempts].some(mayHaveArrived)) {
      if (confirmed !== undefined) {
        const { retryAfterMs } = attempts.find(({ error }) => error === confirmed) ?? {}
        return { ...refusal(code, message, retryAfterMs), unconfirmed: needed < this.#witnesses }
      }
      const retryMs = busyMs(attempts)
      if (retryMs !== undefined) return refusal('replica/busy', "this observer's voters are busy", retryMs)
      // A faulty voter can keep a transaction that it turns away, unless it is the only one and so must be trusted.
      if (needed === 1 || answered.length + earlier.length === 0)
        return refusal('replica/following', `no voter accepted it from this observer: ${message}`, REDIAL_MS)
    }
    return refusal('transaction/outcome-unknown', `a voter may have accepted it; last result: ${code}: ${message}`)
  }

  #note(problem: string | undefined): void {
    const { logger } = this.#modules
    if (problem !== undefined && this.problem === undefined)
      logger.warn({ problem }, 'cannot forward transactions: no voter in observer.forwardTo can be reached')
    if (problem === undefined && this.problem !== undefined) logger.info({}, 'forwarding transactions again')
    this.problem = problem
  }

  /** Resolves to nothing if the voter proves that the transaction is final. Never rejects. */
  async #send(url: string, transaction: Transaction): Promise<FailedAttempt | undefined> {
    const channel = await this.#channelTo(url).catch(() => undefined)
    if (channel === undefined) return silence(url, { cause: { code: 'ECONNREFUSED' } })
    const answer = await channel.submit(transaction)
    if (answer.kind !== 'refused') return answer.kind === 'lost' ? silence(url) : undefined
    const { code, detail, retryAfterMs } = answer
    const elsewhere = isElsewhere(reportedProblem(code, detail).status)
    return { url, error: EtalonError.reported(code, detail), elsewhere, ...(retryAfterMs > 0 ? { retryAfterMs } : {}) }
  }

  /** Like `#send`, but over HTTP, because a channel cannot ask for settlement. */
  async #settle(url: string, { id, bytes }: Transaction): Promise<FailedAttempt | undefined> {
    const headers = { ...HEADERS, 'content-type': 'application/octet-stream' }
    const question = { method: 'POST', headers, body: bytes as Uint8Array<ArrayBuffer>, as: 'nobody' } as const
    const answer = await this.#requests.askOne(url, '/v1/transactions?settle=true', question, (text) => {
      const read = this.#light.readReceipt(text)
      if ('problem' in read || read.proven.receipt.transaction !== id) throw unproven(`${url} sent a wrong receipt`)
    })
    return 'value' in answer ? undefined : answer
  }

  #channelTo(url: string): Promise<Channel> {
    const known = this.#channels.get(url)
    if (known !== undefined) return known
    const channel = this.#dial(url)
    const forget = (): boolean => this.#channels.delete(url)
    this.#channels.set(url, channel)
    channel.then(({ closed }) => closed).then(forget, () => setTimeout(forget, REDIAL_MS).unref())
    return channel
  }

  async #dial(url: string): Promise<Channel> {
    const settings = { headers: HEADERS, perMessageDeflate: false, maxPayload: 4 * CHANNEL_MESSAGE_BYTES_MAX }
    const socket = new WebSocket(`${url.replace(/^http/, 'ws')}/v1/channel`, { ...settings, ...socketOptions() })
    this.#sockets.add(socket)
    socket.once('close', () => this.#sockets.delete(socket))
    return await Channel.connect(
      socket as unknown as WebSocketLike,
      url,
      this.#light,
      this.#context.sha256,
      this.#requests,
    )
  }
}

/** An attempt without an answer. Unless its cause shows that nothing was sent, the voter may have the transaction. */
function silence(url: string, cause?: unknown): FailedAttempt {
  return { url, error: new EtalonError('client/unreachable', `${url} does not answer`, { cause }), elsewhere: true }
}
