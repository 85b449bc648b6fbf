import { type CryptoSuite, nobleSuite } from '../base/crypto/index.js'
import { EtalonError } from '../base/errors.js'
import { validityMs } from '../protocol/codec/genesis.js'
import type { ProvenBlockDocument } from '../protocol/codec/proven-block.js'
import { decodeTransaction, isRefused } from '../protocol/codec/transaction.js'
import type { Digest, Genesis, Height } from '../protocol/types/index.js'
import { queryWith } from './ask.js'
import { Attesters } from './attestation.js'
import { BlockStream, type BlocksOptions } from './block-stream.js'
import { Blocks } from './blocks.js'
import type { Channel, WebSocketLike } from './channel.js'
import { type ConfirmedQuery, confirmFresh, confirmQuery } from './confirmed-query.js'
import { type ContractCalls, type ContractHandle, handleOf } from './contract-handle.js'
import type { Environment } from './environment.js'
import { dialersOf, inTurn } from './failover.js'
import { LightClient } from './light-client.js'
import {
  type AttestedMeasurement,
  type MeasureOptions,
  measureProgram,
  type ProgramMeasurement,
} from './measure-program.js'
import { QuorumReads, type QuorumState } from './quorum-read.js'
import { fetchStateFile, type ReadOptions, readQuery, readState, withMinHeight } from './reads.js'
import { Requests, readJson } from './requests.js'
import type { VerifiedState } from './state-answer.js'
import { Submissions } from './submissions.js'
import { type EncodedTransaction, encodeCall, type Identity } from './transaction.js'
import { readContent, type TransactionContent } from './transaction-content.js'
import type { MethodArgs, MethodResult, QueryArgs, QueryResult } from './typed.js'
import type { VerifiedReceipt } from './verified-receipt.js'

/** Options of {@link EtalonClient}. */
export interface ClientOptions extends Environment {
  readonly genesis: Genesis
  /**
   * API addresses of one or more replicas, `http://host:port`, in order of preference. Give one address per replica:
   * where f + 1 replicas must agree, the client counts addresses.
   */
  readonly urls: readonly string[]
  /** Required to submit. Its key also signs reads at replicas that let only members read. */
  readonly identity?: Identity | undefined
  /** Bearer token, if the organization's replica vouches for this client. */
  readonly token?: string
  /**
   * The addresses of the replica that knows the token. No other one receives it. By default, submissions carry it to any
   * of `urls`, and reads only to the first.
   */
  readonly tokenUrls?: readonly string[]
  /** noble's by default. */
  readonly suite?: CryptoSuite
  /** Timeout per replica before the next one is tried, ms. */
  readonly timeoutMs?: number
  /**
   * Makes every read reflect the earlier submissions of this client. The client remembers the height of its newest
   * receipt and requests no older state, whichever replica answers. Does not cover submissions through a channel,
   * or those that a recovery of the network has left behind.
   */
  readonly readYourWrites?: boolean
  /** Hash of the header of height 0. Needed to read the state of a network without any block. */
  readonly genesisHash?: Digest
  /**
   * Called for each read that only a replica that is behind or cut off could answer. The result is valid, but the network
   * may have newer state.
   */
  readonly onStale?: ((warning: EtalonError) => void) | undefined
  /** For environments without a global WebSocket. */
  readonly webSocket?: (url: string, headers: Readonly<Record<string, string>>) => WebSocketLike
}

/**
 * Default validity of an SDK transaction, or three quarters of `dedupWindowMs` if that is less.
 * @limit ms: `transaction/expired`
 */
const VALIDITY_MS = 45_000

/**
 * Submits transactions and reads through any replica. Receipts, blocks and state are verified against the genesis.
 * `confirmedQuery` needs f + 1 equal answers; `query` and `status` return the word of one replica, unless a query is `fresh`. When a replica does
 * not answer in time, the client sends the same bytes to the next one.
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
  readonly #blocks: Blocks
  readonly #submissions: Submissions
  readonly #quorum: QuorumReads
  readonly #attesters: Attesters
  /** Place of the newest receipt of this client's own transactions. */
  #newestOwn: { readonly view: number; readonly height: Height } = { view: 0, height: 0 }

  constructor(options: ClientOptions) {
    this.#options = options
    this.#suite = options.suite ?? nobleSuite
    this.light = new LightClient(options.genesis, this.#suite, options.genesisHash)
    this.#requests = new Requests(options, this.light, this.#suite.sha256)
    this.#blocks = new Blocks(this.#requests, this.light, this.#suite.sha256)
    this.#submissions = new Submissions(this.#requests, this.#blocks, this.light, options.token !== undefined)
    this.#quorum = new QuorumReads(this.#requests, this.light, this.#suite.sha256)
    this.#attesters = new Attesters(this.#requests, this.light, this.#suite)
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
    const nowMs = await this.#requests.networkClock.nowMs()
    const validUntilMs = nowMs + (validForMs ?? validityMs(genesis.parameters, VALIDITY_MS))
    return encodeCall(network, identity, { contract, method, args, validUntilMs })
  }

  /** How far the clock of this machine is ahead of the network, ms. Known after the first call was encoded. */
  get clockAheadMs(): number {
    return this.#requests.networkClock.aheadMs
  }

  /**
   * Submits a call and waits until it is final.
   * @returns the receipt; a refusal by the contract is a receipt with status `refused`
   * @throws EtalonError with the replica's code if the transaction was rejected, or `client/unreachable` if it was not
   *   sent. A rejection is `unconfirmed` if the client could not ask f + 1 replicas.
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
   * Has voters run a measuring program on raw data, and records the result that they attest. The raw data stays off the
   * ledger. It goes to the first f + 1 of `urls`, and to a further one only if one of those fails or disagrees.
   * @throws EtalonError `measuring/bad-input` if the program rejects the raw data, `measure/too-few-attesters`, and the
   *   errors of `submit`
   * @example
   * const { receipt, salt } = await client.measure({ system: 'flat-7', version: '1.0.0', rawData })
   */
  async measure(measurement: ProgramMeasurement, options: MeasureOptions = {}): Promise<AttestedMeasurement> {
    const { identity } = this.#options
    if (identity === undefined || !('signer' in identity)) {
      const remedy = "Use a member's key. Only the organization's own replica knows a token."
      throw new EtalonError('client/no-identity', 'a request for an attestation must be signed', { remedy })
    }
    return await measureProgram(
      {
        attesters: this.#attesters,
        light: this.light,
        suite: this.#suite,
        ownHeight: this.#ownHeight,
        state: (key, minHeight) => this.state(key, { minHeight }),
        submit: options.submit ?? ((args) => this.submit('measuring', 'measureAttested', args)),
      },
      measurement,
      options,
    )
  }

  /**
   * Returns the methods and queries of a contract as functions with the types of its definition. A method is a `submit`,
   * and a query a `query`.
   * @example
   * const receipt = await client.contract(counter).add({ by: 1 })
   */
  contract<C extends ContractCalls>(definition: C): ContractHandle<C, never, ReadOptions> {
    const name: string = definition.name
    return handleOf(
      definition,
      (method, args) => this.submit(name, method, args),
      (query, args, options) => this.query(name, query, args, options),
    )
  }

  /**
   * Submits previously encoded bytes to one replica after another until one returns a proven receipt. While the replicas
   * are busy, it waits for as long as they ask, and tries again until the transaction expires. The network executes
   * equal bytes once.
   * @param transaction without `validUntilMs`, the client reads it from the bytes
   * @throws EtalonError, OutcomeUnknownError as `submit`
   */
  async submitEncoded(
    transaction: Omit<EncodedTransaction, 'validUntilMs'> & Partial<EncodedTransaction>,
  ): Promise<VerifiedReceipt> {
    const { id, bytes, validUntilMs = this.#validUntilMsOf(bytes) } = transaction
    return this.#own(await this.#submissions.submit({ id, bytes, validUntilMs }, false))
  }

  /** Returns 0 for bytes that are no transaction of this network. The replica reports what is wrong with them. */
  #validUntilMsOf(bytes: Uint8Array): number {
    const read = decodeTransaction({ networkId: this.light.networkId, sha256: this.#suite.sha256 }, bytes)
    return isRefused(read) ? 0 : read.validUntilMs
  }

  #own(receipt: VerifiedReceipt): VerifiedReceipt {
    const { height, proven } = receipt
    const { view } = proven.finality.certificate
    const before = this.#newestOwn
    // T3: after a recovery, a newer receipt can have a lower height.
    if (view === before.view ? height > before.height : view > before.view) this.#newestOwn = { view, height }
    return receipt
  }

  /** Height that covers all own transactions, except those that a known recovery has left behind. */
  get #ownHeight(): Height {
    const { view, height } = this.#newestOwn
    return Math.min(height, this.light.recoveries.find((recovery) => recovery.view > view)?.height ?? height)
  }

  /**
   * Finds the outcome of a transaction after an `OutcomeUnknownError`. Resends it while it is valid.
   * @returns the receipt, or undefined if the transaction was not executed and never will be. The evidence for that is a
   *   verified block after its expiry, and either all blocks of its time of validity or the word of f + 1 replicas that
   *   hold them.
   * @throws OutcomeUnknownError if the outcome is still open
   */
  async outcome(transaction: EncodedTransaction): Promise<VerifiedReceipt | undefined> {
    const receipt = await this.#submissions.outcome(transaction)
    return receipt && this.#own(receipt)
  }

  /**
   * Returns the receipt of a transaction that is already final, from any replica that has it.
   * @throws EtalonError `transaction/unknown` if none has it now. Only `outcome` shows that it was not executed.
   */
  async receipt(transaction: Digest, options: ReadOptions = {}): Promise<VerifiedReceipt> {
    const path = withMinHeight(`/v1/transactions/${transaction}`, await this.#least(options))
    return this.#requests.ask(path, {}, this.#submissions.receiptReader(transaction))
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
    const { identity, token } = this.#options
    // Each replica serves only its own organization.
    const byToken = token !== undefined && (identity === undefined || !('signer' in identity))
    const question = byToken ? ({ as: 'token' } as const) : {}
    return this.#requests.ask(path, question, (text) => readContent(context, transaction, readJson(text)))
  }

  /**
   * Returns a final block with the receipts and events of all its transactions. A replica waits for it for a few
   * seconds.
   * @throws EtalonError `read/behind` if it is not final by then, `block/pruned`
   */
  async block(height: Height): Promise<ProvenBlockDocument> {
    return this.#blocks.at(height)
  }

  /**
   * Returns the greatest height that a replica proves, among the first quorum that answers. 0 without any block.
   * @throws EtalonError `read/behind` if every replica that answers says that it is behind or cut off
   */
  async height(): Promise<Height> {
    const { block, stale } = await this.#blocks.tip()
    if (stale !== undefined) throw stale
    return block?.height ?? 0
  }

  /**
   * Yields verified blocks in order, without a gap. Reads ahead, and waits while replicas limit the rate of requests.
   * @throws EtalonError `block/pruned` if all addresses say so, `block/left-behind` if a recovery of the network has
   *   replaced the block before. Without `wait` also `client/unreachable`, and `read/behind` if `to` is not final or
   *   all replicas are behind or cut off.
   * @example
   * for await (const block of client.blocks({ from: 1, to: await client.height() })) console.log(block.hash)
   */
  blocks(options: BlocksOptions): AsyncGenerator<ProvenBlockDocument>
  /**
   * Yields verified blocks as they become final, without a gap. Waits while no replica answers.
   * @param from height of the first block; the next one by default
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

  /** Unlike `height`, it accepts a stale tip: a listener that starts too early misses nothing. */
  async #nextHeight(): Promise<Height> {
    return ((await this.#blocks.newest())?.height ?? 0) + 1
  }

  /** Returns the lowest height that may answer a read. */
  async #least({ minHeight = 0, fresh }: ReadOptions): Promise<Height> {
    const certified = fresh ? await this.#quorum.height() : 0
    return Math.max(minHeight, certified, this.#options.readYourWrites === true ? this.#ownHeight : 0)
  }

  /**
   * Sends a query of a contract to one replica. The answer is not proven: `confirmedQuery` compares several, and `state`
   * returns proven values. While the replicas are busy, it waits and tries again for up to `timeoutMs`. With `fresh`, it
   * is a `confirmedQuery`.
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
    const path = `/v1/query/${contract}/${query}`
    return (await readQuery(this.#requests, path, queryWith(args), await this.#least(options))) as QueryResult<C, Q>
  }

  /**
   * Returns a result of a query that f + 1 replicas give alike, so that it is right as long as at most f are faulty.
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
    const confirm = options.fresh ? confirmFresh : confirmQuery
    const path = `/v1/query/${contract}/${query}`
    const confirmed = await confirm(this.#requests, path, queryWith(args), await this.#least(options))
    return confirmed as ConfirmedQuery<QueryResult<C, Q>>
  }

  /**
   * Reads one key of the state with its proof.
   * @param key `<contract>/<key>`
   * @returns the parsed value, or `undefined` if the proof shows that the key has none
   */
  async state(key: string, options: ReadOptions = {}): Promise<VerifiedState> {
    return readState(this.#requests, this.light, this.#suite.sha256, key, await this.#least(options))
  }

  /**
   * Lists up to 100 keys of the state that begin with a prefix, in ascending order. The answer is the word of one replica.
   * @param after the last key of the page before
   */
  async keys(prefix: string, after?: string): Promise<readonly string[]> {
    return (await this.entries(prefix, after)).map(({ key }) => key)
  }

  /** Like `keys`, with their values. */
  async entries(prefix: string, after?: string): Promise<readonly { readonly key: string; readonly value: unknown }[]> {
    const query = new URLSearchParams({ prefix, ...(after === undefined ? {} : { after }) })
    const entriesIn = (text: string) =>
      (readJson(text) as { entries: { key: string; value: unknown }[] }).entries.map(({ key, value }) => ({
        key: `${key}`,
        value,
      }))
    return this.#requests.ask(`/v1/entries?${query}`, {}, entriesIn)
  }

  /** Reads one key with its proof, as a file that can be verified offline at any later time with `readStateFile`. */
  async stateFile(key: string, options: ReadOptions = {}): Promise<string> {
    return fetchStateFile(this.#requests, this.light, this.#suite.sha256, key, await this.#least(options))
  }

  /**
   * Reads one key so that the result reflects every write acknowledged before the read began, by any client. Queries
   * all addresses at once, verifies each answer, and returns the newest one from a quorum of the current view.
   *
   * Trust: at most f of the replicas behind the given addresses lie, and an address leads to the replica whose operator
   * published it (TLS). Each replica names itself in its answer. A liar can pose as one replica per address that it
   * serves, and counts among the f either way. It cannot forge a value, only withhold newer ones.
   * @throws EtalonError `client/no-quorum`
   */
  async quorumState(key: string): Promise<QuorumState> {
    return this.#quorum.state(key)
  }

  /** Returns what one replica says about itself. Nothing in it is proven. */
  async status(): Promise<Record<string, unknown>> {
    return this.#requests.ask('/v1/status', {}, readJson)
  }

  /** Opens a streaming channel to the first reachable replica. */
  async channel(): Promise<Channel> {
    return await inTurn(dialersOf(this.#options, this.light, this.#requests))()
  }
}
