import type { IncomingMessage, Server } from 'node:http'
import type { Socket } from 'node:net'
import { type WebSocket, WebSocketServer } from 'ws'
import { needingPaths } from '../../base/crypto/shared-paths.ts'
import {
  CHANNEL_MESSAGE_BYTES_MAX,
  CHANNEL_SUBMISSIONS_MAX,
  type ChannelBlock,
  type ChannelReceipt,
  type ChannelRefusal,
  decodeChannelRequest,
  encodeChannelAnswer,
} from '../../protocol/codec/channel.ts'
import type { ViewId, ViewLink } from '../../protocol/types/index.ts'
import { type FinalBlock, type Outcome, type Submitter, viewLinks } from '../../replica/index.ts'
import { AddressQuota } from './address-quota.ts'
import type { HostCheck } from './host-check.ts'
import { type ApiModules, submitterOf, tokenHolder } from './modules.ts'
import { ProblemError } from './problems.ts'
import type { TrustedProxies } from './proxies.ts'

/**
 * Maximum number of pending transactions per WebSocket channel.
 * @limit transactions. Beyond the limit: `replica/busy`
 */
export const CHANNEL_PENDING_MAX = 16_384
/**
 * Maximum total size of the responses buffered for a channel's client.
 * @limit bytes. Beyond the limit: The replica stops reading from the channel.
 */
const UNREAD_BYTES_MAX = 8 * 1024 * 1024
/**
 * Maximum number of WebSocket channels per client address. The total across addresses is twice this.
 * @limit channels. Beyond the limit: Status 503.
 */
export const CHANNELS_MAX = 256
export const CHANNEL_PING_MS = 10_000
/**
 * Number of consecutive unanswered pings after which a channel is considered dead.
 * @bound pings. Beyond the limit: The channel is closed.
 */
export const MISSED_PINGS_MAX = 2
const RESUME_CHECK_MS = 20
const RETRY_AFTER_MS = 250

/**
 * Serves the WebSocket channel, on which a client keeps many transactions in flight. Responses are grouped by block.
 */
export function channelServer(
  server: Server,
  modules: ApiModules,
  proxies: TrustedProxies,
  checkHost: HostCheck,
): { close(): void } {
  const quota = new AddressQuota(2 * CHANNELS_MAX)
  const sockets = new WebSocketServer({
    noServer: true,
    maxPayload: CHANNEL_MESSAGE_BYTES_MAX,
    perMessageDeflate: false,
  })
  let connections = 0
  const upgrade = (request: IncomingMessage, socket: Socket, head: Buffer): void => {
    const served = modules.trace?.upgrade(request, socket) ?? { route: null, status: null }
    const refuse = (status: string): void => {
      served.status = Number.parseInt(status, 10)
      // Node removes its own error listener on upgrade. Without this one, a client that disconnects would cause an
      // uncaught error.
      socket.on('error', () => socket.destroy())
      socket.end(`HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`, () => socket.destroy())
    }
    if (checkHost(request) !== undefined) {
      refuse('403 Forbidden')
      return
    }
    if (request.url !== '/v1/channel') {
      refuse('404 Not Found')
      return
    }
    served.route = '/v1/channel'
    const address = proxies.clientOf(request)
    const isAdmitted = quota.take(address, 1)
    if (!isAdmitted) {
      refuse('503 Service Unavailable')
      return
    }
    socket.once('close', () => quota.release(address, 1))
    try {
      connections += 1
      const submitter = { ...submitterOf(modules, request.headers, address), connection: connections }
      // The library answers a malformed handshake itself.
      served.status = 400
      sockets.handleUpgrade(request, socket, head, (webSocket) => {
        served.status = 101
        dropWhenSilent(webSocket, socket)
        new ServerChannel(webSocket, modules, submitter, request)
      })
    } catch (error) {
      if (error instanceof ProblemError) modules.trace?.refused(error.code, { raw: request })
      refuse(error instanceof ProblemError ? '401 Unauthorized' : '500 Internal Server Error')
    }
  }
  server.on('upgrade', upgrade)
  return {
    close() {
      server.off('upgrade', upgrade)
      for (const client of sockets.clients) client.terminate()
      sockets.close()
    },
  }
}

/**
 * Pings a client, and closes its channel if it stops responding. The pings also keep proxies and firewalls from closing
 * an idle connection.
 */
function dropWhenSilent(webSocket: WebSocket, socket: Socket): void {
  let received = socket.bytesRead
  let unread = 0
  let missed = 0
  const timer = setInterval(() => {
    // On a slow link, a ping or pong can be stuck behind large messages, so any progress in either direction also
    // counts as a sign of life.
    if (socket.bytesRead > received || webSocket.bufferedAmount < unread) missed = 0
    if (missed >= MISSED_PINGS_MAX) return webSocket.terminate()
    received = socket.bytesRead
    unread = webSocket.bufferedAmount
    missed += 1
    webSocket.ping()
  }, CHANNEL_PING_MS)
  webSocket.once('close', () => clearInterval(timer))
}

class ServerChannel {
  readonly #socket: WebSocket
  readonly #modules: ApiModules
  #submitter: Submitter
  readonly #request: IncomingMessage
  #receipts = new Map<FinalBlock, Pick<ChannelReceipt, 'ref' | 'index'>[]>()
  #refusals: ChannelRefusal[] = []
  #pending = 0
  #viewSent: ViewId = 0
  #flushing = false
  #takesSharedPaths = false

  constructor(socket: WebSocket, modules: ApiModules, submitter: Submitter, request: IncomingMessage) {
    this.#socket = socket
    this.#modules = modules
    this.#submitter = submitter
    this.#request = request
    socket.binaryType = 'nodebuffer'
    socket.on('message', (data, isBinary) => this.#onMessage(isBinary && Buffer.isBuffer(data) ? data : undefined))
    socket.on('error', () => socket.terminate())
  }

  #onMessage(data: Buffer | undefined): void {
    // Check the token on every message, because a config reload may have revoked or limited it.
    const holder = tokenHolder(this.#modules, this.#request.headers.authorization)
    if (holder?.client !== this.#submitter.client) {
      this.#modules.trace?.refused('api/unauthorized', { raw: this.#request })
      this.#socket.close(1008, 'the bearer token is no longer known here')
      return
    }
    if (holder?.allow !== this.#submitter.allow) this.#submitter = { ...this.#submitter, allow: holder?.allow }
    const request = data && decodeChannelRequest(data)
    if (request === undefined) {
      this.#socket.close(1007, `not a request of this channel with at most ${CHANNEL_SUBMISSIONS_MAX} transactions`)
      return
    }
    const { submissions } = request
    this.#takesSharedPaths ||= request.takesSharedPaths
    // Browsers cannot send pings, so a client checks the connection with an empty request.
    if (submissions.length === 0) {
      this.#flushSoon()
      return
    }
    const room = CHANNEL_PENDING_MAX - this.#pending
    const refs = submissions.map(({ ref }) => ref)
    for (const ref of refs.slice(room)) {
      const detail = `a channel allows at most ${CHANNEL_PENDING_MAX} pending transactions`
      this.#refuse({ ref, code: 'replica/busy', detail, retryAfterMs: RETRY_AFTER_MS })
    }
    const transactions = submissions.slice(0, room).map(({ transaction }) => transaction)
    this.#pending += transactions.length
    this.#modules.replica.submitAll(transactions, this.#submitter, (outcome, position) =>
      this.#onOutcome(refs[position] as number, outcome),
    )
  }

  #onOutcome(ref: number, outcome: Outcome): void {
    this.#pending -= 1
    if (outcome.kind === 'refused') {
      const { code, detail, retryAfterMs = 0 } = outcome
      this.#refuse({ ref, code, detail, retryAfterMs })
      return
    }
    const { block, index } = outcome
    const receipts = this.#receipts.get(block) ?? []
    receipts.push({ ref, index })
    this.#receipts.set(block, receipts)
    this.#flushSoon()
  }

  #refuse(refusal: ChannelRefusal): void {
    this.#modules.trace?.refused(refusal.code, { raw: this.#request })
    this.#refusals.push(refusal)
    this.#flushSoon()
  }

  #flushSoon(): void {
    if (this.#flushing) return
    this.#flushing = true
    setImmediate(() => this.#flush())
  }

  #flush(): void {
    this.#flushing = false
    if (this.#socket.readyState !== this.#socket.OPEN) return
    const blocks = [...this.#receipts].map(([block, receipts]) => this.#proven(block, receipts))
    const refusals = this.#refusals
    this.#receipts = new Map()
    this.#refusals = []
    this.#socket.send(encodeChannelAnswer({ blocks, refusals, ...this.#newViews(blocks) }))
    if (this.#socket.bufferedAmount > UNREAD_BYTES_MAX) this.#holdBack()
  }

  #proven(block: FinalBlock, wanted: readonly Pick<ChannelReceipt, 'ref' | 'index'>[]): ChannelBlock {
    const { sealed, finality, receiptTree } = block
    const needsPath = this.#takesSharedPaths ? needingPaths(wanted.map(({ index }) => index)) : () => true
    const receipts = wanted.map(({ ref, index }) => ({
      ref,
      index,
      receipt: block.receipts[index] as Uint8Array,
      path: needsPath(index) ? receiptTree.path(index) : [],
    }))
    return { sealed, finality, receipts }
  }

  /** Returns the view links that the client needs for these blocks and has not yet received on this channel. */
  #newViews(blocks: readonly ChannelBlock[]): { readonly views?: readonly ViewLink[] } {
    const newest = blocks.reduce((id, { finality }) => Math.max(id, finality.certificate.view), 0)
    if (newest <= this.#viewSent) return {}
    const { context, ledger } = this.#modules
    const views = viewLinks(context, ledger, newest, this.#viewSent)
    this.#viewSent = newest
    return { views }
  }

  /** Pauses reading from the socket until the client's unread responses have dropped to half of the limit. */
  #holdBack(): void {
    if (this.#socket.isPaused) return
    this.#socket.pause()
    const check = setInterval(() => {
      if (this.#socket.bufferedAmount > UNREAD_BYTES_MAX / 2 && this.#socket.readyState === this.#socket.OPEN) return
      clearInterval(check)
      this.#socket.resume()
    }, RESUME_CHECK_MS)
  }
}
