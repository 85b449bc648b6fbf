import type { EncodedTransaction } from '../calls/transaction.ts'
import type { LightClient } from '../light-client.ts'
import { unproven } from '../reads/state-answer.ts'
import type { Submitted } from './channel.ts'
import type { Requests } from './requests.ts'

/**
 * Maximum number of transactions in flight during a bulk submission that cannot open a WebSocket. Each takes a
 * connection.
 * @bound transactions. Beyond the limit: Further rows wait.
 */
const POSTS_MAX = 32

/** Stands in for a channel with one request per transaction, because many proxies let no WebSocket through. */
export class HttpChannel {
  readonly inFlightMax = POSTS_MAX
  readonly #url: string
  readonly #requests: Requests
  readonly #light: LightClient
  readonly #posts = new Set<AbortController>()

  constructor(url: string, requests: Requests, light: LightClient) {
    this.#url = url
    this.#requests = requests
    this.#light = light
  }

  /** Like `Channel.submit`. A request that fails counts as a refusal, which proves nothing either, but has a cause. */
  async submit({ id, bytes }: Pick<EncodedTransaction, 'id' | 'bytes'>): Promise<Submitted> {
    const post = new AbortController()
    this.#posts.add(post)
    const headers = { 'content-type': 'application/octet-stream' }
    const body = bytes as Uint8Array<ArrayBuffer>
    const question = { method: 'POST', headers, body, signal: post.signal, as: 'token' } as const
    const answer = await this.#requests.askOne(this.#url, '/v1/transactions', question, (text) => {
      const read = this.#light.readReceipt(text)
      if ('problem' in read || read.proven.receipt.transaction !== id)
        throw unproven(`${this.#url} sent a wrong receipt`)
      return read.proven
    })
    this.#posts.delete(post)
    if ('value' in answer) return { kind: 'final', proven: answer.value }
    if (post.signal.aborted) return { kind: 'lost' }
    const { error, retryAfterMs = 0 } = answer
    const code = error.code === 'api/too-many-requests' ? 'replica/busy' : error.code
    return { kind: 'refused', code, detail: error.message, retryAfterMs }
  }

  /** Transactions in flight end as `lost`. */
  close(): void {
    for (const post of this.#posts) post.abort()
  }
}
