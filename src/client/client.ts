import type { ProvenBlockDocument } from '../protocol/codec/proven-block.ts'
import type { Digest, Height } from '../protocol/types/index.ts'
import { type CallOptions, mergeOptions, type QueryOptions, type WaitOptions } from './calls/call-options.ts'
import { cancellableOutcome } from './calls/cancellable-call.ts'
import { encodeWith, submitWith, validUntilMsOf } from './calls/client-calls.ts'
import { type ContractCalls, type ContractHandle, handleOf } from './calls/contract-handle.ts'
import type { EncodedTransaction } from './calls/transaction.ts'
import type { MethodArgs, MethodResult, QueryArgs, QueryResult } from './calls/typed.ts'
import type { VerifiedReceipt } from './calls/verified-receipt.ts'
import type { ClientOptions } from './client-options.ts'
import type { ReportedStatus } from './generated/status.ts'
import type { LightClient } from './light-client.ts'
import { type ClientParts, createParts } from './parts.ts'
import { BlockStream, type BlocksOptions } from './reads/block-stream.ts'
import { fetchContent, readHeight, readWith } from './reads/client-reads.ts'
import type { ConfirmedQuery } from './reads/queries.ts'
import type { QuorumState } from './reads/quorum-read.ts'
import { fetchStateFile, type ReadOptions, readState, withMinHeight } from './reads/reads.ts'
import type { VerifiedState } from './reads/state-answer.ts'
import type { TransactionContent } from './reads/transaction-content.ts'
import type { Channel } from './transport/channel.ts'
import { dialersOf, inTurn } from './transport/failover.ts'
import { readJson } from './transport/requests.ts'

/**
 * The part of `EtalonClient` that knows no application. It has every member except `log` and `measure`.
 * @example
 * const client: CoreClient = new EtalonClient({ genesis, urls: ['http://127.0.0.1:8080'] })
 */
export class CoreClient {
  readonly light: LightClient
  readonly #parts: ClientParts

  constructor(options: ClientOptions) {
    this.#parts = createParts(options)
    this.light = this.#parts.light
  }

  /** Lets an application send its own requests through a client. @internal */
  static partsOf(client: CoreClient): ClientParts {
    return client.#parts
  }

  /**
   * Encodes and signs a call.
   * @param validForMs how long the transaction can be executed and resent. Defaults to 45 s, or three quarters of the
   *   network's `dedupWindowMs` if that is shorter.
   */
  async encode(contract: string, method: string, args: unknown, validForMs?: number): Promise<EncodedTransaction> {
    return encodeWith(this.#parts, { contract, method, args }, {}, validForMs)
  }

  /**
   * How far this machine's clock is ahead of the network's, in ms. It is 0 if the difference is under a second, or
   * until it is first measured, which normally happens when the first call is encoded.
   */
  get clockAheadMs(): number {
    return this.#parts.requests.networkClock.aheadMs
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
        ? await submitWith(this.#parts, { contract, method, args }, options)
        : await this.submitEncoded(await this.encode(contract, method, args))
    return receipt as VerifiedReceipt<MethodResult<C, M>>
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
    const { id, bytes, validUntilMs = validUntilMsOf(this.#parts, bytes) } = transaction
    return this.#parts.ownReceipts.add(await this.#parts.submissions.submit({ id, bytes, validUntilMs }, false))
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
      (await this.#parts.submissions.lookUp(transaction.id)) ?? this.#parts.submissions.resubmit(transaction, signal)
    const receipt = await cancellableOutcome(options, transaction, find)
    return receipt && this.#parts.ownReceipts.add(receipt)
  }

  /**
   * Returns the receipt of a transaction that is already final, from any replica that has it.
   * @throws EtalonError `transaction/unknown` if no replica has it right now. Only `outcome` can establish that it was
   *   not executed.
   */
  async receipt(transaction: Digest, options: ReadOptions = {}): Promise<VerifiedReceipt> {
    const path = `/v1/transactions/${transaction}`
    const read = this.#parts.submissions.receiptReader(transaction)
    return readWith(this.#parts, options, ({ least, signal }) =>
      this.#parts.requests.ask(withMinHeight(path, least), { signal }, read),
    )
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
    return await fetchContent(this.#parts, transaction)
  }

  /**
   * Returns a final block with the receipts and events of all its transactions. If the block is not final yet, the
   * replica waits a few seconds for it.
   * @throws EtalonError `read/behind` if it is not final by then, `block/pruned`
   */
  async block(height: Height): Promise<ProvenBlockDocument> {
    return this.#parts.blocks.at(height)
  }

  /**
   * Returns the highest height that a replica proves, or 0 if there are no blocks. It waits until a quorum of
   * up-to-date voters has answered, or all requests have ended.
   * @throws EtalonError `read/behind` if every replica that answers is behind or cut off, unless `rejectStale` is `false`
   */
  async height(options: Pick<ReadOptions, 'rejectStale'> = {}): Promise<Height> {
    return await readHeight(this.#parts, options)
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
    yield* new BlockStream(this.#parts.blocks, this.#parts.requests, options, isPositional).read()
  }

  /**
   * Returns the height of the next block. Unlike `height`, it accepts a stale tip, because a listener that starts too
   * early misses nothing.
   */
  async #nextHeight(): Promise<Height> {
    return ((await this.#parts.blocks.newest())?.height ?? 0) + 1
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
    const { value } = await readWith(this.#parts, options, (terms) =>
      this.#parts.queries.query({ contract, query, args }, 'usual', terms),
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
    const { value, height, urls } = await readWith(this.#parts, options, (terms) =>
      this.#parts.queries.query({ contract, query, args }, trust, terms),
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
    const { requests, light, suite } = this.#parts
    return readWith(this.#parts, options, (terms) => readState(requests, light, suite.sha256, key, terms))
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
    return readWith(this.#parts, options, (terms) =>
      this.#parts.queries.entries(prefix, after, options.fresh ? 'fresh' : 'usual', terms),
    )
  }

  /** Returns a state key and its proof as a file, which `readStateFile` can verify offline at any later time. */
  async stateFile(key: string, options: ReadOptions = {}): Promise<string> {
    const { requests, light, suite } = this.#parts
    return readWith(this.#parts, options, (terms) => fetchStateFile(requests, light, suite.sha256, key, terms))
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
    return this.#parts.quorum.state(key)
  }

  /** Returns one replica's self-reported status. None of it is proven. */
  async status(): Promise<ReportedStatus> {
    return (await this.#parts.requests.ask('/v1/status', {}, readJson)) as ReportedStatus
  }

  /** Opens a streaming channel to the first reachable replica. */
  async channel(): Promise<Channel> {
    return await inTurn(dialersOf(this.#parts.options, this.light, this.#parts.requests))()
  }
}
