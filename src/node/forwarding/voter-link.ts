import { EtalonError } from '../../base/errors.ts'
import type { LightClient } from '../../client/light-client.ts'
import { unproven } from '../../client/reads/state-answer.ts'
import type { FailedAttempt } from '../../client/transport/attempts.ts'
import { Channel } from '../../client/transport/channel.ts'
import { dialSocket, type WebSocketLike } from '../../client/transport/dial.ts'
import { NotSent, Unreachable } from '../../client/transport/dial-errors.ts'
import { isElsewhere, type Requests } from '../../client/transport/requests.ts'
import { CHANNEL_MESSAGE_BYTES_MAX } from '../../protocol/codec/channel.ts'
import type { Sha256 } from '../../protocol/codec/statements.ts'
import type { Transaction } from '../../protocol/types/index.ts'
import { FORWARDED_HEADER, reportedProblem } from '../api/index.ts'

/**
 * Maximum number of transactions that an observer has in flight to one voter over HTTP, where each needs a connection.
 * @bound transactions. Beyond the limit: The voter counts as busy.
 */
export const FORWARDED_REQUESTS_MAX = 64
const REQUEST_TIMEOUT_MS = 15_000
/** Delay before redialling a failed channel, in ms. */
const REDIAL_MS = 5_000
const BUSY_RETRY_MS = 100
const HEADERS = { [FORWARDED_HEADER]: 'true' }

export interface LinkModules {
  readonly light: LightClient
  readonly requests: Requests
  readonly sha256: Sha256
}

/** An observer's connection to one voter. Like the CLI, it uses a WebSocket channel if possible, and HTTP otherwise. */
export class VoterLink {
  readonly #url: string
  readonly #modules: LinkModules
  readonly #posts = new Set<AbortController>()
  #socket: WebSocketLike | undefined
  #channel: Promise<Channel | undefined> | undefined
  /**
   * When to dial again, on the monotonic clock. A failed dial sets it, and a successful one clears it. While it is set,
   * transactions use HTTP instead of waiting for a dial.
   */
  #redialAtMs: number | undefined
  #isClosed = false

  constructor(url: string, modules: LinkModules) {
    this.#url = url
    this.#modules = modules
  }

  /**
   * Sends a transaction. Resolves to `undefined` if the voter proves that it is final, and otherwise to the failure.
   * Never rejects.
   */
  async send(transaction: Transaction, settles: boolean): Promise<FailedAttempt | undefined> {
    const url = this.#url
    // Use HTTP if the client wants proof of expiry (`settles`), which a channel cannot request.
    const channel = settles ? undefined : await this.#open()
    if (channel === undefined) return await this.#post(transaction, settles)
    const answer = await channel.submit(transaction)
    if (answer.kind === 'final') return undefined
    // Retry over HTTP. The voter may already have received the transaction, so any failure now leaves the outcome
    // unknown.
    if (answer.kind === 'lost') return (await this.#post(transaction, false)) && silence(url)
    const { code, detail, retryAfterMs } = answer
    const elsewhere = isElsewhere(reportedProblem(code, detail).status)
    return { url, error: EtalonError.reported(code, detail), elsewhere, ...(retryAfterMs > 0 ? { retryAfterMs } : {}) }
  }

  close(): void {
    this.#isClosed = true
    this.#socket?.terminate?.()
    for (const post of this.#posts) post.abort()
  }

  async #post({ id, bytes }: Transaction, settles: boolean): Promise<FailedAttempt | undefined> {
    const url = this.#url
    const { light, requests } = this.#modules
    if (this.#isClosed) return unsent(url)
    if (this.#posts.size >= FORWARDED_REQUESTS_MAX) return busy(url, BUSY_RETRY_MS)
    const post = new AbortController()
    this.#posts.add(post)
    const question = {
      method: 'POST',
      headers: { ...HEADERS, 'content-type': 'application/octet-stream' },
      body: bytes as Uint8Array<ArrayBuffer>,
      as: 'nobody',
      signal: post.signal,
      timeoutMs: REQUEST_TIMEOUT_MS,
    } as const
    const answer = await requests.askOne(url, `/v1/transactions${settles ? '?settle=true' : ''}`, question, (text) => {
      const read = light.readReceipt(text)
      if ('problem' in read || read.proven.receipt.transaction !== id) throw unproven(`${url} sent a wrong receipt`)
    })
    this.#posts.delete(post)
    if ('value' in answer) return undefined
    const { code } = answer.error
    if (code === 'api/too-many-requests') return busy(url, answer.retryAfterMs ?? BUSY_RETRY_MS)
    // A proxy's answer says nothing about the transaction, so another voter may still accept it.
    return code === 'client/unexpected-answer' ? { ...answer, elsewhere: true } : answer
  }

  #open(): Promise<Channel | undefined> | undefined {
    const isDue = this.#modules.requests.clock.monotonicMs() >= (this.#redialAtMs ?? Number.NEGATIVE_INFINITY)
    if (isDue && !this.#isClosed) this.#channel ??= this.#dial()
    return this.#redialAtMs === undefined ? this.#channel : undefined
  }

  #dial(): Promise<Channel | undefined> {
    const { light, requests, sha256 } = this.#modules
    const connect = async (): Promise<Channel> => {
      this.#socket = await dialSocket(`${this.#url}/v1/channel`, HEADERS, 4 * CHANNEL_MESSAGE_BYTES_MAX)
      const channel = Channel.connect(this.#socket, this.#url, light, sha256, requests)
      if (this.#isClosed) this.#socket.terminate?.()
      return await channel
    }
    const forget = (): undefined => {
      this.#channel = undefined
    }
    return connect().then(
      (channel) => {
        this.#redialAtMs = undefined
        void channel.closed.then(forget)
        return channel
      },
      () => {
        this.#redialAtMs = requests.clock.monotonicMs() + REDIAL_MS
        return forget()
      },
    )
  }
}

/** Returns the failure for an attempt that got no response. The voter may still have received the transaction. */
export const silence = (url: string): FailedAttempt => ({ url, error: new Unreachable(url), elsewhere: true })

/** Returns the failure of a link that was closed before it could send. */
function unsent(url: string): FailedAttempt {
  const cause = new Error('closed', { cause: new Error('it is no longer in use') })
  return { url, error: new Unreachable(url, new NotSent(cause)), elsewhere: true }
}

function busy(url: string, retryAfterMs: number): FailedAttempt {
  return { url, error: new EtalonError('replica/busy', `${url} is busy`), elsewhere: true, retryAfterMs }
}
