import { toHex } from '../base/bytes.js'
import { EtalonError } from '../base/errors.js'
import { refuseFormat2 } from '../codec/format-2.js'
import { validityMs } from '../codec/genesis.js'
import type { ProvenBlockDocument } from '../codec/proven-block.js'
import { formatSignedRead, readStatement } from '../codec/signed-read.js'
import { decodeTransaction, isRefused } from '../codec/transaction.js'
import type { ViewLinkDocument } from '../codec/view-links.js'
import { type CryptoSuite, nobleSuite } from '../crypto/index.js'
import type { Digest, Genesis, Height } from '../types/index.js'
import { busyMs, errorOf, mayHaveArrived } from './attempts.js'
import { readBlockAnswer } from './block-document.js'
import { Channel, type WebSocketLike } from './channel.js'
import { LightClient } from './light-client.js'
import { NetworkClock } from './network-clock.js'
import { OutcomeUnknownError } from './outcome-unknown.js'
import { newestOfQuorum, type QuorumState } from './quorum-read.js'
import { Requests, readJson } from './requests.js'
import { fileAnswer, readStateAnswer, type StateAnswer, unproven, type VerifiedState } from './state-answer.js'
import type { StateFile } from './state-file.js'
import { type EncodedTransaction, encodeCall, type Identity } from './transaction.js'
import { readContent, type TransactionContent } from './transaction-content.js'
import type { MethodArgs, MethodResult, QueryArgs, QueryResult } from './typed.js'
import { type VerifiedReceipt, verifiedReceipt } from './verified-receipt.js'

/** Options of {@link EtalonClient}. */
export interface ClientOptions {
  readonly genesis: Genesis
  /** API addresses of one or more replicas, `http://host:port`, in order of preference. */
  readonly urls: readonly string[]
  /** Required to submit, but not to read. */
  readonly identity?: Identity | undefined
  /** Bearer token, if the organization's replica vouches for this client. */
  readonly token?: string
  /** noble's by default. */
  readonly suite?: CryptoSuite
  /** Timeout per replica before the next one is tried, ms. */
  readonly timeoutMs?: number
  /**
   * Makes every read reflect the earlier submissions of this client. The client remembers the height of its newest
   * receipt and requests no older state, whichever replica answers. Does not cover submissions through a channel.
   */
  readonly readYourWrites?: boolean
  /** Hash of the header of height 0. Needed to read the state of a network without any block. */
  readonly genesisHash?: Digest
  /** For environments without a global WebSocket. */
  readonly webSocket?: (url: string, headers: Readonly<Record<string, string>>) => WebSocketLike
}

/** Options of a read. */
export interface ReadOptions {
  /** The read reflects at least the block of this height. The replica waits for it for a few seconds. */
  readonly minHeight?: Height
}

const VALIDITY_MS = 45_000
/** Time after which a quorum has decided all blocks that were open when a transaction expired. */
const SETTLED_MS = 15_000

/**
 * Submits transactions and reads state through any replica without trusting it: every answer is verified. When a
 * replica does not answer in time, the client sends the same bytes to the next one.
 * @example
 * const identity = readMemberKey(await readFile('alice.key.json', 'utf8'))
 * const client = new EtalonClient({ genesis, urls: ['http://127.0.0.1:8080'], identity })
 * const receipt = await client.submit('logbook', 'record', { category: 'test', subject: 'scale-1', payload: 'ok' })
 * if (receipt.status === 'refused') console.error(receipt.code, receipt.detail)
 */
export class EtalonClient {
  readonly light: LightClient
  readonly #options: ClientOptions
  readonly #suite: CryptoSuite
  readonly #requests: Requests
  readonly #clock: NetworkClock
  /** Height of the newest receipt of this client's own transactions. */
  #ownHeight: Height = 0

  constructor(given: ClientOptions) {
    const options = { ...given, urls: given.urls.map((url) => url.replace(/\/+$/, '')) }
    this.#options = options
    this.#suite = options.suite ?? nobleSuite
    this.light = new LightClient(options.genesis, this.#suite, options.genesisHash)
    this.#requests = new Requests(options, this.light, this.#suite.sha256)
    this.#clock = new NetworkClock(options.urls)
  }

  /**
   * Encodes and signs a call.
   * @param validForMs how long the transaction may be executed and resent; 45 s by default, or three quarters of the
   *   network's `dedupWindowMs` if that is less
   */
  async encode(contract: string, method: string, args: unknown, validForMs?: number): Promise<EncodedTransaction> {
    const { identity, genesis } = this.#options
    if (identity === undefined) {
      throw new EtalonError('client/no-identity', 'this client has no key or name')
    }
    const network = { networkId: this.light.networkId, sha256: this.#suite.sha256 }
    const validUntilMs = (await this.#clock.nowMs()) + (validForMs ?? validityMs(genesis.parameters, VALIDITY_MS))
    return encodeCall(network, identity, { contract, method, args, validUntilMs })
  }

  /** How far the clock of this machine is ahead of the network, ms. Known after the first call was encoded. */
  get clockAheadMs(): number {
    return this.#clock.aheadMs
  }

  /**
   * Submits a call and waits until it is final.
   * @returns the receipt; a refusal by the contract is a receipt with status `refused`
   * @throws EtalonError with the replica's code if the transaction was rejected, or `client/unreachable` if it was not
   *   sent
   * @throws OutcomeUnknownError if it may have been executed
   */
  async submit<const C extends string, const M extends string>(
    contract: C,
    method: M,
    args: MethodArgs<C, M>,
  ): Promise<VerifiedReceipt<MethodResult<C, M>>> {
    const receipt = await this.submitEncoded(await this.encode(contract, method, args))
    return receipt as VerifiedReceipt<MethodResult<C, M>>
  }

  /**
   * Submits previously encoded bytes to one replica after another until one returns a proven receipt. While the replicas
   * are busy, it waits for as long as they ask, and tries again until the transaction expires. The network executes
   * equal bytes once.
   * @param transaction without `validUntilMs`, the client reads it from the bytes
   * @throws EtalonError, OutcomeUnknownError as `submit`
   */
  submitEncoded(
    transaction: Omit<EncodedTransaction, 'validUntilMs'> & Partial<EncodedTransaction>,
  ): Promise<VerifiedReceipt> {
    const { id, bytes, validUntilMs = this.#validUntilMsOf(bytes) } = transaction
    return this.#submitEncoded({ id, bytes, validUntilMs }, false)
  }

  /** Returns 0 for bytes that are no transaction of this network. The replica reports what is wrong with them. */
  #validUntilMsOf(bytes: Uint8Array): number {
    const read = decodeTransaction({ networkId: this.light.networkId, sha256: this.#suite.sha256 }, bytes)
    return isRefused(read) ? 0 : read.validUntilMs
  }

  /** @param arrived whether a replica may have taken the transaction in an earlier round */
  async #submitEncoded(transaction: EncodedTransaction, arrived: boolean): Promise<VerifiedReceipt> {
    const headers = { ...this.#requests.authorization(), 'content-type': 'application/octet-stream' }
    const body = transaction.bytes as Uint8Array<ArrayBuffer>
    const answer = await this.#requests.askAll('/v1/transactions', { method: 'POST', headers, body }, (text) =>
      this.#receipt(text, transaction.id),
    )
    if ('attempts' in answer) {
      const mayBeThere = arrived || answer.attempts.some(mayHaveArrived)
      const retryMs = busyMs(answer.attempts)
      if (retryMs !== undefined && (await this.#clock.nowMs()) + retryMs < transaction.validUntilMs) {
        await new Promise((resolve) => setTimeout(resolve, retryMs))
        return this.#submitEncoded(transaction, mayBeThere)
      }
      const error = errorOf(answer.attempts)
      if (!mayBeThere) throw error
      throw new OutcomeUnknownError(transaction, await this.#reason(), error)
    }
    this.#ownHeight = Math.max(this.#ownHeight, answer.value.height)
    return answer.value
  }

  /**
   * Finds the outcome of a transaction after an `OutcomeUnknownError`. Resends it while it is valid.
   * @returns the receipt, or undefined if the transaction was not executed and never will be, as one replica reports
   * @throws OutcomeUnknownError if the outcome is still open
   */
  async outcome(transaction: EncodedTransaction): Promise<VerifiedReceipt | undefined> {
    const { id, validUntilMs } = transaction
    const pastMs = (await this.#clock.nowMs()) - validUntilMs
    if (pastMs < 0) return this.submitEncoded(transaction)
    const status = await this.status()
    const height = status.finalized as Height
    try {
      return await this.receipt(id, { minHeight: height })
    } catch (error) {
      if (!(error instanceof EtalonError && error.code === 'transaction/unknown')) throw error
    }
    const isSettled = pastMs > SETTLED_MS && status.quorum === 'present' && status.executed === height
    if (isSettled) return undefined
    throw new OutcomeUnknownError(transaction, await this.#reason())
  }

  /** Explains why no transaction becomes final. */
  async #reason(): Promise<string> {
    try {
      const { voting, votesNeeded } = await this.status()
      if (typeof voting !== 'number' || typeof votesNeeded !== 'number')
        return 'no replica reported the outcome in time'
      const votes = `${voting} replicas vote, and ${votesNeeded} must`
      return voting < votesNeeded ? votes : `no replica reported the outcome in time, although ${votes}`
    } catch {
      return 'no replica answers any more'
    }
  }

  /** Returns the receipt of a transaction that is already final. */
  async receipt(transaction: Digest, options: ReadOptions = {}): Promise<VerifiedReceipt> {
    const path = `/v1/transactions/${transaction}${this.#minHeight(options).query}`
    return this.#requests.ask(path, {}, (text) => this.#receipt(text, transaction))
  }

  /**
   * Returns a final transaction with its arguments, such as the text of a log entry. The content is verified by the id.
   * Only members and clients of the replica's organization may read it: they sign the request or send their token.
   * @throws EtalonError `api/unauthorized`, `transaction/unknown`, `transaction/not-held`
   * @example
   * const { args } = await client.content(entry.transaction)
   */
  async content(transaction: Digest): Promise<TransactionContent> {
    const context = { networkId: this.light.networkId, sha256: this.#suite.sha256 }
    const path = `/v1/transactions/${transaction}/content`
    const headers = await this.#readerHeaders(path)
    const { identity } = this.#options
    // Each replica serves only its own organization. A token must not reach the others.
    const notHere = identity !== undefined && 'signer' in identity ? ['api/unauthorized'] : []
    return this.#requests.ask(path, { headers }, (text) => readContent(context, transaction, readJson(text)), notHere)
  }

  /** Identifies the reader by a signature of the path if it has a key, or else by its token. */
  async #readerHeaders(path: string): Promise<Record<string, string>> {
    const { identity } = this.#options
    if (identity === undefined || !('signer' in identity)) return this.#requests.authorization()
    const { keyType, publicKey } = identity.signer
    const validUntilMs = (await this.#clock.nowMs()) + VALIDITY_MS
    const signature = await identity.signer.sign(readStatement(this.light.networkId, path, validUntilMs))
    return { authorization: formatSignedRead({ keyType, publicKey, validUntilMs, signature }) }
  }

  /**
   * Returns a final block with the receipts and events of all its transactions. A replica waits for it for a few
   * seconds.
   * @throws EtalonError `read/behind` if it is not final by then, `block/pruned`
   */
  async block(height: Height): Promise<ProvenBlockDocument> {
    return this.#requests.ask(`/v1/blocks/${height}/receipts?minHeight=${height}`, {}, (text) =>
      readBlockAnswer(this.light, this.#suite.sha256, height, readJson(text)),
    )
  }

  /**
   * Yields verified blocks as they become final, without a gap. Waits while no replica answers.
   * @param from height of the first block; the next one by default
   * @example
   * for await (const { transactions } of client.blocks()) {
   *   for (const { name, data } of transactions.flatMap(({ events }) => events)) console.log(name, data)
   * }
   */
  async *blocks(
    from?: Height,
    { signal }: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<ProvenBlockDocument> {
    let height = from ?? ((await this.status()).finalized as Height) + 1
    while (signal?.aborted !== true) {
      try {
        yield await this.block(height)
        height += 1
      } catch (error) {
        if (!(error instanceof EtalonError) || !WAITING.has(error.code)) throw error
        // A replica has waited for the next block already.
        if (error.code !== 'read/behind') await new Promise((resolve) => setTimeout(resolve, RETRY_MS))
      }
    }
  }

  #minHeight({ minHeight = 0 }: ReadOptions): { readonly least: Height; readonly query: string } {
    const least = Math.max(minHeight, this.#options.readYourWrites === true ? this.#ownHeight : 0)
    return { least, query: least === 0 ? '' : `?minHeight=${least}` }
  }

  #receipt(text: string, id: Digest): VerifiedReceipt {
    const read = this.light.readReceipt(text)
    if ('problem' in read) throw unproven(read.problem)
    const { proven } = read
    if (proven.receipt.transaction !== id) throw unproven('the receipt is of another transaction')
    return verifiedReceipt(this.light.networkId, proven)
  }

  /** Sends a query of a contract to one replica. The answer is not proven; `state` returns proven values. */
  async query<const C extends string, const Q extends string>(
    contract: C,
    query: Q,
    args: QueryArgs<C, Q>,
    options: ReadOptions = {},
  ): Promise<QueryResult<C, Q>> {
    const headers = { 'content-type': 'application/json' }
    const init = { method: 'POST', headers, body: JSON.stringify(args) }
    const path = `/v1/query/${contract}/${query}${this.#minHeight(options).query}`
    return this.#requests.ask(path, init, (text) => (readJson(text) as { value: QueryResult<C, Q> }).value)
  }

  /**
   * Reads one key of the state with its proof.
   * @param key `<contract>/<key>`
   * @returns the parsed value, or `undefined` if the proof shows that the key has none
   */
  async state(key: string, options: ReadOptions = {}): Promise<VerifiedState> {
    const { least, query } = this.#minHeight(options)
    return this.#requests.ask(`/v1/state/${encodeURIComponent(key)}${query}`, {}, (text) => {
      const { height, value } = this.#state(key, text)
      if (height < least) throw unproven(`the answer is of height ${height}, older than was asked for`)
      return { height, value }
    })
  }

  /** Reads one key with its proof, as a file that can be verified offline at any later time with `readStateFile`. */
  async stateFile(key: string, options: ReadOptions = {}): Promise<string> {
    const { least, query } = this.#minHeight(options)
    const answer = await this.#requests.ask(`/v1/state/${encodeURIComponent(key)}${query}`, {}, (text) => {
      const { height, document } = fileAnswer(this.light, this.#suite.sha256, key, readJson(text))
      if (height < least) throw unproven(`the answer is of height ${height}, older than was asked for`)
      return document
    })
    const { view = 0 } = (answer.certificate ?? {}) as { view?: number }
    const views = await this.#linksTo(view)
    const file: StateFile = { format: 'etalon-state-1', network: toHex(this.light.networkId), key, answer, views }
    return `${JSON.stringify(file)}\n`
  }

  /** Returns the links from the genesis view to another view. */
  async #linksTo(view: number): Promise<readonly ViewLinkDocument[]> {
    const links: ViewLinkDocument[] = []
    while (links.length < view) {
      const page = await this.#requests.ask(`/v1/views?after=${links.length}`, {}, (text) => {
        const { links: found } = readJson(text) as { links: readonly ViewLinkDocument[] }
        if (found.length === 0) throw unproven(`no link to view ${links.length + 1}`)
        return found
      })
      links.push(...page)
    }
    return links.slice(0, view)
  }

  /**
   * Reads one key so that the result reflects every write acknowledged before the read began, by any client. Queries
   * all addresses at once, verifies each answer, and returns the newest one from a quorum Q of distinct replicas.
   *
   * Why this is correct: an acknowledged write has a finality certificate, so Q replicas had accepted its block before.
   * Any two quorums share a correct replica. For such a read, a correct replica answers only once every block that it
   * has executed is final. So one of the Q answers has at least the height of that block, and the newest answer has
   * too.
   *
   * Trust: at most f of the replicas behind the given addresses lie, and an address leads to the replica whose operator
   * published it (TLS). Each replica names itself in its answer. A liar can pose as one replica per address that it
   * serves, and counts among the f either way. It cannot forge a value, only withhold newer ones.
   * @throws EtalonError `client/no-quorum`
   */
  async quorumState(key: string): Promise<QuorumState> {
    const path = `/v1/state/${encodeURIComponent(key)}?settled=true`
    const answers = this.#options.urls.map(async (base) => {
      const answer = await this.#requests.askOne(base, path, {}, (text) => this.#state(key, text))
      if ('value' in answer) return answer.value
      throw answer.error
    })
    return newestOfQuorum(() => this.light.view, answers)
  }

  #state(key: string, text: string): StateAnswer {
    return readStateAnswer(this.light, this.#suite.sha256, key, readJson(text))
  }

  /** Returns the status of a replica. */
  async status(): Promise<Record<string, unknown>> {
    return this.#requests.ask('/v1/status', {}, readJson)
  }

  /** Opens a streaming channel to the first reachable replica. */
  async channel(): Promise<Channel> {
    // The channel of release 138621a encoded certificates differently.
    refuseFormat2(this.light.genesis)
    let last: unknown
    for (const base of this.#options.urls) {
      const url = `${base.replace(/^http/, 'ws')}/v1/channel`
      try {
        const socket = await this.#socket(url)
        return await Channel.connect(socket, url, this.light, this.#suite.sha256)
      } catch (error) {
        last = error
      }
    }
    throw last ?? new EtalonError('client/unreachable', 'no address was given', { remedy: 'name at least one replica' })
  }

  async #socket(url: string): Promise<WebSocketLike> {
    const headers = this.#requests.authorization()
    if (this.#options.webSocket !== undefined) return this.#options.webSocket(url, headers)
    // `ws` in Node. package.json replaces it for browsers.
    const { default: WebSocket } = await import('#web-socket')
    // Masks protect proxies from scripts in browsers. Zeros save both sides a pass over the bytes.
    const generateMask = (mask: Uint8Array): unknown => mask.fill(0)
    return new WebSocket(url, { headers, perMessageDeflate: false, generateMask }) as unknown as WebSocketLike
  }
}

/** Errors after which `blocks` continues. */
const WAITING: ReadonlySet<string> = new Set([
  'client/unreachable',
  'read/behind',
  'replica/busy',
  'api/too-many-requests',
])
/** Time between attempts of `blocks` while no replica answers, ms. */
const RETRY_MS = 1_000
