import { setTimeout as sleep } from 'node:timers/promises'
import { p256 } from '@noble/curves/nist.js'
import { toHex } from '../base/bytes.ts'
import { batchStatement } from '../protocol/chain/index.ts'
import { makeValue } from '../protocol/codec/block.ts'
import { encodeEnvelope, encodeMessageBody, messageStatement } from '../protocol/codec/consensus.ts'
import { encodeFrame } from '../protocol/codec/frame.ts'
import { batchDigest, transactionId, transactionStatement } from '../protocol/codec/statements.ts'
import {
  encodeBatch,
  encodeBatchBody,
  encodeTransaction,
  encodeTransactionBody,
} from '../protocol/codec/transaction.ts'
import type { Signer, TrafficClass, Transport } from '../protocol/ports.ts'
import { type Digest, LIMITS, type Message, type ReplicaId } from '../protocol/types/index.ts'
import type { ReplicaContext } from '../replica/context.ts'

/** Delay before retrying when an outbox is full, or while waiting for connections. */
const RETRY_MS = 50
/** Size of each transaction's arguments, chosen so that a full batch is just below the maximum batch size. */
const LARGE_ARGS_BYTES = 940
/** Number of batches per lane that a replica buffers before any proposal refers to them. */
const LANE_BATCHES = 64
/**
 * The incarnation number of the flood's batches. It is higher than any that the replica's real lane uses, unless the
 * replica has lost its start counter and derived a new one from the clock.
 */
const INCARNATION = 2 ** 40

const range = (length: number): number[] => Array.from({ length }, (_, i) => i)

/** A member that, besides its normal work, sends valid but useless input as fast as the other replicas read it. */
export class Flooder {
  /** Number of frames sent so far. */
  sent = 0
  readonly #transport: Transport
  readonly #context: ReplicaContext
  readonly #signer: Signer
  readonly #victims: readonly ReplicaId[]

  constructor(transport: Transport, context: ReplicaContext, signer: Signer, victims: readonly ReplicaId[]) {
    this.#victims = victims
    this.#transport = transport
    this.#context = context
    this.#signer = signer
  }

  /** Resolves once all other replicas are connected. */
  async connected(): Promise<void> {
    while (this.#transport.connected().length < this.#context.genesis.replicas.length - 1) await this.#wait(RETRY_MS)
  }

  /**
   * Prepares a flood in all three traffic classes: batches of P-256-signed transactions, fetch replies that carry such
   * batches, and signed consensus messages.
   * @returns a function that starts the flood. The transactions are signed in advance, because that takes seconds and
   * must not fall within a benchmark's measurement.
   */
  costlyInput(): () => void {
    const signed = range(LIMITS.batchTransactionsMax).map(() => this.#transaction(2, p256.utils.randomSecretKey()))
    const stop = this.#sign({ kind: 'stop', regency: 0, reason: 'unserved', start: 1, number: 1 })
    const vote = encodeFrame({ kind: 'envelope', bytes: stop })
    const proof = encodeFrame({ kind: 'installation', stops: [stop] })
    return () => {
      this.#pour('batch', (i) => encodeFrame({ kind: 'batch', bytes: this.#batch(2 * i, signed).bytes }))
      this.#pour('transfer', (i) => {
        const batches = [this.#batch(2 * i + 1, signed).bytes]
        return encodeFrame({ kind: 'reply', reply: { batches, values: [], blocks: [] } })
      })
      this.#pour('consensus', (i) => (i % 4 === 0 ? proof : vote))
    }
  }

  /**
   * Tries to tie up the peers' memory. It fills this replica's lane with large batches, and sends a proposal for each
   * height in two windows. Each proposal lists `perValue` further batches. It also lists one batch that does not exist,
   * so the peers can never collect all of its batches.
   */
  pin(perValue: number): void {
    const { genesis, sha256 } = this.#context
    const large = Array<Uint8Array>(LIMITS.batchTransactionsMax).fill(this.#transaction(LARGE_ARGS_BYTES))
    const proposals = range(2 * genesis.parameters.window).map((below) => {
      const digests = range(perValue).map((i) => this.#batch(LANE_BATCHES + below * perValue + i, large).digest)
      const value = makeValue(sha256, Date.now(), [...digests, 'ff'.repeat(32)])
      return encodeFrame({
        kind: 'envelope',
        bytes: this.#sign({ kind: 'propose', height: below + 1, regency: 1, value }),
      })
    })
    this.#pour('consensus', (i) => proposals[i])
    this.#pour('batch', (i) => encodeFrame({ kind: 'batch', bytes: this.#batch(i, large).bytes }))
  }

  /** Sends frames to each victim as fast as possible, until `frameAt` returns `undefined`. */
  #pour(traffic: TrafficClass, frameAt: (index: number) => Uint8Array | undefined): void {
    const pour = async (to: number): Promise<void> => {
      for (let i = 0, frame = frameAt(0); frame !== undefined; frame = frameAt(++i)) {
        while (!this.#transport.send(to, traffic, frame)) await this.#wait(RETRY_MS)
        this.sent += 1
      }
    }
    for (const to of this.#victims) void pour(to)
  }

  #wait(ms: number): Promise<void> {
    return sleep(ms, undefined, { ref: false })
  }

  /** Returns a transaction signed with `key`, or a vouched one if no key is given. */
  #transaction(argsBytes: number, key?: Uint8Array): Uint8Array {
    const { networkId, organization, sha256 } = this.#context
    const body = encodeTransactionBody(networkId, {
      organization,
      authentication: key
        ? { mode: 'signed', keyType: 'p256', publicKey: toHex(p256.getPublicKey(key)) }
        : { mode: 'vouched', client: 'flood' },
      contract: 'logbook',
      method: 'append',
      args: new Uint8Array(argsBytes),
      validUntilMs: Date.now(),
      nonce: new Uint8Array(LIMITS.nonceBytesMin),
    })
    const statement = transactionStatement(transactionId(sha256, networkId, body))
    return encodeTransaction(body, key ? p256.sign(statement, key) : new Uint8Array())
  }

  /** Returns a batch that follows a gap in its lane, so that it can never be ordered. */
  #batch(index: number, transactions: readonly Uint8Array[]): { digest: Digest; bytes: Uint8Array } {
    const { networkId, self, sha256, views } = this.#context
    const { id } = views.current.view
    const body = encodeBatchBody(self, { incarnation: INCARNATION, number: index + 2 }, transactions)
    const digest = batchDigest(sha256, networkId, body)
    return { digest, bytes: encodeBatch(body, id, this.#signer.sign(batchStatement(networkId, id, digest))) }
  }

  #sign(message: Message): Uint8Array {
    const { self, views } = this.#context
    const { id } = views.current.view
    const body = encodeMessageBody(message)
    return encodeEnvelope(
      message.kind,
      self,
      id,
      body,
      this.#signer.sign(messageStatement(this.#context, id, message, body)),
    )
  }
}
