import { type CryptoSuite, nobleSuite } from '../base/crypto/index.js'
import { EtalonError } from '../base/errors.js'
import { validityMs } from '../protocol/codec/genesis.js'
import type { ProvenBlockDocument } from '../protocol/codec/proven-block.js'
import { decodeTransaction, isRefused } from '../protocol/codec/transaction.js'
import type { Digest, Genesis, Height } from '../protocol/types/index.js'
import {
  type CallOptions,
  checkCallOptions,
  mergeOptions,
  type QueryOptions,
  type WaitOptions,
} from './calls/call-options.js'
import { cancellableCall, cancellableOutcome } from './calls/cancellable-call.js'
import { type ContractCalls, type ContractHandle, handleOf } from './calls/contract-handle.js'
import { Submissions } from './calls/submissions.js'
import { cancellable } from './calls/time-limit.js'
import { type Call, type EncodedTransaction, encodeCall, type Identity } from './calls/transaction.js'
import type { MethodArgs, MethodResult, QueryArgs, QueryResult } from './calls/typed.js'
import type { VerifiedReceipt } from './calls/verified-receipt.js'
import type { ReportedStatus } from './generated/status.js'
import { LightClient } from './light-client.js'
import { BlockStream, type BlocksOptions } from './reads/block-stream.js'
import { Blocks } from './reads/blocks.js'
import { type ConfirmedQuery, Queries } from './reads/queries.js'
import { QuorumReads, type QuorumState } from './reads/quorum-read.js'
import {
  abandonedRead,
  fetchStateFile,
  type ReadOptions,
  type ReadTerms,
  readState,
  withMinHeight,
} from './reads/reads.js'
import type { VerifiedState } from './reads/state-answer.js'
import { readContent, type TransactionContent } from './reads/transaction-content.js'
import type { Channel, WebSocketLike } from './transport/channel.js'
import type { Environment } from './transport/environment.js'
import { dialersOf, inTurn } from './transport/failover.js'
import { Requests, readJson } from './transport/requests.js'

/** Options for `EtalonClient`. */
export interface ClientOptions extends Environment {
  readonly genesis: Genesis
  /**
   * API URLs of one or more replicas (`http://host:port` or `https://host:port`), in order of preference. List each
   * replica only once, because the client counts URLs when f + 1 replicas must agree.
   */
  readonly urls: readonly string[]
  /**
   * The default caller for transactions. Required to submit, unless the call has its own `key`. Its key also signs read
   * requests to replicas that restrict reads to members.
   */
  readonly identity?: Identity | undefined
  /** Bearer token, if the organization's replica vouches for this client. */
  readonly token?: string
  /**
   * URLs of the replica that knows the token. The token is sent only to these, and their answers to queries are
   * believed. Required with a token if `urls` has several addresses.
   */
  readonly tokenUrls?: readonly string[]
  /** The default for the {@link CallOptions} member of this name, which also applies to `encode`. */
  readonly publishPersonalData?: boolean | undefined
  /** The cryptographic primitives. Default: `nobleSuite`. */
  readonly suite?: CryptoSuite
  /** How long to wait for a replica before trying the next one, in ms. */
  readonly timeoutMs?: number
  /**
   * Makes queries, state reads and `receipt` reflect this client's earlier submissions. The client tracks the height of
   * its newest receipt and never requests older state, whichever replica answers. This does not cover submissions made
   * through a channel, or those that a network recovery abandoned.
   */
  readonly readYourWrites?: boolean
  /** Hash of the header at height 0. Required to read state from a network that has no blocks yet. */
  readonly genesisHash?: Digest
  /**
   * Whether state reads, queries and `height` throw `read/behind` if only replicas that are behind or cut off answer.
   * Pass `false` to read their old state, as in an audit. Default: `true`.
   */
  readonly rejectStale?: boolean | undefined
  /**
   * Called whenever a read is served by a replica that is behind or cut off. The result is valid, but the network may
   * have newer state. Unless `rejectStale` is `false`, that happens only for receipts and blocks.
   */
  readonly onStale?: ((warning: EtalonError) => void) | undefined
  /** Called whenever a query returns an answer that f + 1 voters did not confirm, because `urls` has too few of them. */
  readonly onUnconfirmed?: ((warning: EtalonError) => void) | undefined
  /** Creates a channel's WebSocket. By default, Node uses the `ws` package, and browsers use their own `WebSocket`. */
  readonly webSocket?: (url: string, headers: Readonly<Record<string, string>>) => WebSocketLike
}

/**
 * Default validity of an SDK transaction, or three quarters of `dedupWindowMs` if that is less.
 * @limit ms. Beyond the limit: `transaction/expired`
 */
const VALIDITY_MS = 45_000

export interface ClientParts {
  readonly identity: Identity | undefined
  readonly suite: CryptoSuite
  readonly requests: Requests
  readonly blocks: Blocks
  /** The height of the client's newest receipt, at the time of the call. */
  readonly ownHeight: Height
}

/** The part of `EtalonClient` that knows no application. It has every member except `measure`. */
export class CoreClient {
  readonly light: LightClient
  readonly #options: ClientOptions
  readonly #suite: CryptoSuite
  readonly #requests: Requests
  readonly #blocks: Blocks
  readonly #submissions: Submissions
  readonly #quorum: QuorumReads
  readonly #queries: Queries
  /** The view and height of the newest receipt for this client's own transactions. */
  #newestOwn: { readonly view: number; readonly height: Height } = { view: 0, height: 0 }

  constructor(options: ClientOptions) {
    this.#options = options
    this.#suite = options.suite ?? nobleSuite
    this.light = new LightClient(options.genesis, this.#suite, options.genesisHash)
    this.#requests = new Requests(options, this.light, this.#suite.sha256)
    this.#blocks = new Blocks(this.#requests, this.light, this.#suite.sha256)
    this.#submissions = new Submissions(this.#requests, this.#blocks, this.light, options.token !== undefined)
    this.#quorum = new QuorumReads(this.#requests, this.light, this.#suite.sha256)
    this.#queries = new Queries(this.#requests, options.onUnconfirmed)
  }

  /** Lets an application send its own requests through a client. @internal */
  static partsOf(client: CoreClient): ClientParts {
    const { identity } = client.#options
    const [suite, requests, blocks] = [client.#suite, client.#requests, client.#blocks]
    return { identity, suite, requests, blocks, ownHeight: client.#ownHeight }
  }

  /**
   * Encodes and signs a call.
   * @param validForMs how long the transaction can be executed and resent. Defaults to 45 s, or three quarters of the
   *   network's `dedupWindowMs` if that is shorter.
   */
  async encode(contract: string, method: string, args: unknown, validForMs?: number): Promise<EncodedTransaction> {
    return this.#encode({ contract, method, args }, {}, validForMs)
  }

  async #encode(
    call: Omit<Call, 'validUntilMs'>,
    options: CallOptions,
    validForMs?: number,
  ): Promise<EncodedTransaction> {
    const { identity: own, genesis } = this.#options
    const { client, key, idempotencyKey, validUntil } = options
    const identity = key ?? (client === undefined ? own : own && { organization: own.organization, client })
    if (identity === undefined) {
      throw new EtalonError('client/no-identity', 'this client has no key or name')
    }
    const network = { networkId: this.light.networkId, sha256: this.#suite.sha256 }
    const durationMs = validForMs ?? validityMs(genesis.parameters, VALIDITY_MS)
    const validUntilMs = validUntil ?? (await this.#requests.networkClock.nowMs()) + durationMs
    const publishPersonalData = options.publishPersonalData ?? this.#options.publishPersonalData
    return encodeCall(network, identity, { ...call, validUntilMs, idempotencyKey, publishPersonalData })
  }

  /**
   * How far this machine's clock is ahead of the network's, in ms. It is 0 if the difference is under a second, or
   * until it is first measured, which normally happens when the first call is encoded.
   */
  get clockAheadMs(): number {
    return this.#requests.networkClock.aheadMs
  }

  /**
   * Submits a call and waits until it is final.
   * @returns the receipt. If the contract refused the call, its status is `refused`.
   * @throws EtalonError with the replica's code if the transaction was rejected, or `client/unreachable` if it was not
   *   sent. A rejection is `unconfirmed` if fewer than f + 1 voters gave it.
   * @throws OutcomeUnknownError if it may have been executed
   */
  async submit<const C extends string, const M extends string>(
    contract: C,
    method: M,
    args: MethodArgs<C, M>,
    options: CallOptions = {},
  ): Promise<VerifiedReceipt<MethodResult<C, M>>> {
    // Without options, the call goes through the public methods, which a subclass may override.
    const receipt =
      typeof options === 'object' && Object.keys(options ?? {}).length > 0
        ? await this.#submitWith({ contract, method, args }, options)
        : await this.submitEncoded(await this.encode(contract, method, args))
    return receipt as VerifiedReceipt<MethodResult<C, M>>
  }

  async #submitWith(call: Omit<Call, 'validUntilMs'>, options: CallOptions): Promise<VerifiedReceipt> {
    checkCallOptions(options)
    const send = (transaction: EncodedTransaction, signal: AbortSignal): Promise<VerifiedReceipt> =>
      options.idempotencyKey === undefined
        ? this.#submissions.submit(transaction, false, signal)
        : this.#submissions.submitKeyed(transaction, signal)
    return this.#own(await cancellableCall(options, () => this.#encode(call, options), send))
  }

  /**
   * Returns a typed handle with a function for each of the contract's methods and queries. Methods go through `submit`,
   * and queries through `query`.
   * @param defaults default options for every call and query
   * @example
   * const receipt = await client.contract(counter).add({ by: 1 })
   */
  contract<C extends ContractCalls>(
    definition: C,
    defaults: CallOptions & QueryOptions = {},
  ): ContractHandle<C, CallOptions, QueryOptions> {
    const name: string = definition.name
    return handleOf(
      definition,
      (method, args, options) => this.submit(name, method, args, mergeOptions(defaults, options)),
      (query, args, options) => this.query(name, query, args, mergeOptions(defaults, options)),
    )
  }

  /**
   * Submits an encoded transaction to each replica in turn until one returns a proven receipt. If the replicas are
   * busy, it backs off for as long as they ask, and retries until the transaction expires. The network executes
   * identical bytes only once.
   * @param transaction if `validUntilMs` is omitted, the client reads it from the bytes
   * @throws EtalonError, OutcomeUnknownError in the same cases as `submit`
   */
  async submitEncoded(
    transaction: Omit<EncodedTransaction, 'validUntilMs'> & Partial<EncodedTransaction>,
  ): Promise<VerifiedReceipt> {
    const { id, bytes, validUntilMs = this.#validUntilMsOf(bytes) } = transaction
    return this.#own(await this.#submissions.submit({ id, bytes, validUntilMs }, false))
  }

  /**
   * Reads the expiry from an encoded transaction. Returns 0 if the bytes are invalid, and leaves it to the replica to
   * report why.
   */
  #validUntilMsOf(bytes: Uint8Array): number {
    const read = decodeTransaction({ networkId: this.light.networkId, sha256: this.#suite.sha256 }, bytes)
    return isRefused(read) ? 0 : read.validUntilMs
  }

  #own(receipt: VerifiedReceipt): VerifiedReceipt {
    const { height, proven } = receipt
    const { view } = proven.finality.certificate
    const before = this.#newestOwn
    // Compare views first, because after a recovery a newer receipt can have a lower height (rule T3).
    if (view === before.view ? height > before.height : view > before.view) this.#newestOwn = { view, height }
    return receipt
  }

  /**
   * The height of the newest receipt for this client's own calls, not counting those sent through a channel. If a known
   * recovery abandoned that block, it is the recovery's base height instead.
   */
  get #ownHeight(): Height {
    const { view, height } = this.#newestOwn
    return Math.min(height, this.light.recoveries.find((recovery) => recovery.view > view)?.height ?? height)
  }

  /**
   * Determines a transaction's outcome after an `OutcomeUnknownError`. It looks for the receipt first, and otherwise
   * resends the transaction while it is still valid.
   * @returns the receipt, or `undefined` if the transaction was not executed and never will be. That conclusion
   *   requires a verified block after its expiry, plus either every block in its validity period or confirmation from
   *   f + 1 replicas that hold those blocks.
   * @throws OutcomeUnknownError if the outcome is still unknown
   */
  async outcome(transaction: EncodedTransaction, options: WaitOptions = {}): Promise<VerifiedReceipt | undefined> {
    const find = async (signal: AbortSignal): Promise<VerifiedReceipt> =>
      (await this.#submissions.lookUp(transaction.id)) ?? this.#submissions.resubmit(transaction, signal)
    const receipt = await cancellableOutcome(options, transaction, find)
    return receipt && this.#own(receipt)
  }

  /**
   * Returns the receipt of a transaction that is already final, from any replica that has it.
   * @throws EtalonError `transaction/unknown` if no replica has it right now. Only `outcome` can establish that it was
   *   not executed.
   */
  async receipt(transaction: Digest, options: ReadOptions = {}): Promise<VerifiedReceipt> {
    const path = `/v1/transactions/${transaction}`
    const read = this.#submissions.receiptReader(transaction)
    return this.#read(options, ({ least, signal }) => this.#requests.ask(withMinHeight(path, least), { signal }, read))
  }

  /**
   * Returns a final transaction with its arguments, such as the text of a log entry. The content is verified against
   * the transaction id. Only members and clients of the replica's organization may read it, by signing the request or
   * sending their token.
   * @throws EtalonError `api/unauthorized`, `transaction/unknown`, `transaction/not-held`
   * @example
   * const { args } = await client.content(entry.transaction)
   */
  async content(transaction: Digest): Promise<TransactionContent> {
    const context = { networkId: this.light.networkId, sha256: this.#suite.sha256 }
    const path = `/v1/transactions/${transaction}/content`
    const { identity, token } = this.#options
    // A replica serves content only to its own organization, so a client that cannot sign must ask the replica that
    // knows its token.
    const byToken = token !== undefined && (identity === undefined || !('signer' in identity))
    const question = byToken ? ({ as: 'token' } as const) : {}
    return this.#requests.ask(path, question, (text) => readContent(context, transaction, readJson(text)))
  }

  /**
   * Returns a final block with the receipts and events of all its transactions. If the block is not final yet, the
   * replica waits a few seconds for it.
   * @throws EtalonError `read/behind` if it is not final by then, `block/pruned`
   */
  async block(height: Height): Promise<ProvenBlockDocument> {
    return this.#blocks.at(height)
  }

  /**
   * Returns the highest height that a replica proves, or 0 if there are no blocks. It waits until a quorum of
   * up-to-date voters has answered, or all requests have ended.
   * @throws EtalonError `read/behind` if every replica that answers is behind or cut off, unless `rejectStale` is `false`
   */
  async height(options: Pick<ReadOptions, 'rejectStale'> = {}): Promise<Height> {
    const rejectStale = this.#rejectsStale(options)
    const { block, stale } = await this.#blocks.tip(rejectStale ? this.#requests.timeoutMs : 0)
    if (stale !== undefined) {
      if (rejectStale) throw stale
      this.#options.onStale?.(stale)
    }
    return block?.height ?? 0
  }

  #rejectsStale({ rejectStale }: ReadOptions): boolean {
    return (rejectStale ?? this.#options.rejectStale) !== false
  }

  /**
   * Yields verified blocks in order, without gaps. It prefetches blocks, and backs off when rate-limited.
   * @throws EtalonError `block/pruned` if every URL reports it, or `block/left-behind` if a network recovery replaced
   *   the previous block. Without `wait`, also `client/unreachable`, or `read/behind` if `to` is not final or all
   *   replicas are behind or cut off.
   * @example
   * for await (const block of client.blocks({ from: 1, to: await client.height() })) console.log(block.hash)
   */
  blocks(options: BlocksOptions): AsyncGenerator<ProvenBlockDocument>
  /**
   * Yields verified blocks as they become final, without gaps. Keeps waiting if no replica answers.
   * @param from height of the first block. Defaults to the next block.
   * @example
   * for await (const { transactions } of client.blocks()) {
   *   for (const { name, data } of transactions.flatMap(({ events }) => events)) console.log(name, data)
   * }
   */
  blocks(from?: Height, options?: { readonly signal?: AbortSignal }): AsyncGenerator<ProvenBlockDocument>
  async *blocks(
    first?: Height | BlocksOptions,
    { signal }: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<ProvenBlockDocument> {
    const isPositional = typeof first !== 'object' || first === null
    const options = isPositional ? { from: first ?? (await this.#nextHeight()), ahead: 1, wait: true, signal } : first
    yield* new BlockStream(this.#blocks, this.#requests, options, isPositional).read()
  }

  /**
   * Returns the height of the next block. Unlike `height`, it accepts a stale tip, because a listener that starts too
   * early misses nothing.
   */
  async #nextHeight(): Promise<Height> {
    return ((await this.#blocks.newest())?.height ?? 0) + 1
  }

  /** Runs a read at the height that its options require, unless it is cancelled first. */
  #read<T>(options: ReadOptions, read: (terms: ReadTerms) => Promise<T>): Promise<T> {
    // An answer at the certified height of a fresh read is current, whatever its replica says about itself.
    const rejectStale = !options.fresh && this.#rejectsStale(options)
    const catchUpMs = rejectStale ? (options.timeoutMs ?? this.#requests.timeoutMs) : 0
    const work = async (signal: AbortSignal): Promise<T> =>
      read({ least: await this.#least(options), rejectStale, catchUpMs, signal })
    return cancellable(options, work, (why) => abandonedRead(options, why))
  }

  /** Returns the minimum height of the state from which a read may be answered. */
  async #least({ minHeight = 0, fresh }: ReadOptions): Promise<Height> {
    const certified = fresh ? await this.#quorum.height() : 0
    return Math.max(minHeight, certified, this.#options.readYourWrites === true ? this.#ownHeight : 0)
  }

  /**
   * Runs a contract query, and returns the result that f + 1 voters agree on. A client with a token believes the
   * token's replica instead. A client with fewer addresses believes them, unless they contradict each other. If the
   * replicas are busy, it backs off and retries for up to the client's `timeoutMs`. With `fresh`, it behaves like
   * `confirmedQuery`.
   * @throws EtalonError `client/no-quorum` if too few agree, `read/behind` if all are behind or cut off
   * @example
   * const member = await client.query('identity', 'member', { organization: 'nmi', name: 'alice' }, { fresh: true })
   */
  async query<const C extends string, const Q extends string>(
    contract: C,
    query: Q,
    args: QueryArgs<C, Q>,
    options: ReadOptions = {},
  ): Promise<QueryResult<C, Q>> {
    if (options.fresh) return (await this.confirmedQuery(contract, query, args, options)).value
    const { value } = await this.#read(options, (terms) =>
      this.#queries.query({ contract, query, args }, 'usual', terms),
    )
    return value as QueryResult<C, Q>
  }

  /**
   * Like `query`, but always requires f + 1 voters to agree, so the result is correct if at most f are faulty.
   * @throws EtalonError `client/no-quorum` if too few replicas answer, or the result changes with every block
   * @example
   * const { value, height } = await client.confirmedQuery('fuel', 'verdict', { dispenser: 'pump-7' })
   */
  async confirmedQuery<const C extends string, const Q extends string>(
    contract: C,
    query: Q,
    args: QueryArgs<C, Q>,
    options: ReadOptions = {},
  ): Promise<ConfirmedQuery<QueryResult<C, Q>>> {
    const trust = options.fresh ? 'fresh' : 'confirmed'
    const { value, height, urls } = await this.#read(options, (terms) =>
      this.#queries.query({ contract, query, args }, trust, terms),
    )
    return { value: value as QueryResult<C, Q>, height, urls }
  }

  /**
   * Reads a state key and verifies its proof.
   * @param key `<contract>/<key>`
   * @returns the verified state. Its `value` is the parsed value, or `undefined` if the key is proven absent
   * @throws EtalonError `read/behind` if only replicas that are behind or cut off answer
   */
  async state(key: string, options: ReadOptions = {}): Promise<VerifiedState> {
    return this.#read(options, (terms) => readState(this.#requests, this.light, this.#suite.sha256, key, terms))
  }

  /**
   * Lists up to 100 state keys with the given prefix, in ascending order. The answer has no proof, and is confirmed like
   * that of `query`.
   * @param after the last key of the previous page
   */
  async keys(prefix: string, after?: string, options: ReadOptions = {}): Promise<readonly string[]> {
    return (await this.entries(prefix, after, options)).map(({ key }) => key)
  }

  /** Like `keys`, but also returns the values. */
  async entries(
    prefix: string,
    after?: string,
    options: ReadOptions = {},
  ): Promise<readonly { readonly key: string; readonly value: unknown }[]> {
    return this.#read(options, (terms) =>
      this.#queries.entries(prefix, after, options.fresh ? 'fresh' : 'usual', terms),
    )
  }

  /** Returns a state key and its proof as a file, which `readStateFile` can verify offline at any later time. */
  async stateFile(key: string, options: ReadOptions = {}): Promise<string> {
    return this.#read(options, (terms) => fetchStateFile(this.#requests, this.light, this.#suite.sha256, key, terms))
  }

  /**
   * Reads a state key so that the result reflects every write acknowledged to any client before the read began. It
   * queries all URLs in parallel, verifies each answer, and returns the newest answer from a quorum of the current
   * view.
   *
   * This assumes that at most f of the URLs are served by faulty replicas, and that each URL really leads to the
   * replica that its operator published it for (use TLS). Replicas state their own id in their answers. A faulty one
   * can claim a different id at each URL that it serves, so each of those URLs counts towards f. It can withhold newer
   * values, but cannot forge one.
   * @throws EtalonError `client/no-quorum`
   */
  async quorumState(key: string): Promise<QuorumState> {
    return this.#quorum.state(key)
  }

  /** Returns one replica's self-reported status. None of it is proven. */
  async status(): Promise<ReportedStatus> {
    return (await this.#requests.ask('/v1/status', {}, readJson)) as ReportedStatus
  }

  /** Opens a streaming channel to the first reachable replica. */
  async channel(): Promise<Channel> {
    return await inTurn(dialersOf(this.#options, this.light, this.#requests))()
  }
}
