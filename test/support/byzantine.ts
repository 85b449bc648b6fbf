import { nativeSuite } from '../../src/base/crypto/native.ts'
import { encodeEnvelope, encodeMessageBody, messageStatement } from '../../src/protocol/codec/consensus.ts'
import { decodeFrame, encodeFrame, type FetchReply, type Frame } from '../../src/protocol/codec/frame.ts'
import { batchDigest, statementBytes } from '../../src/protocol/codec/statements.ts'
import { encodeBatch, encodeBatchBody } from '../../src/protocol/codec/transaction.ts'
import type { Signer, TrafficClass, Transport } from '../../src/protocol/ports.ts'
import type { Certificate, Digest, LanePlace, Message, ReplicaId, Signed } from '../../src/protocol/types/index.ts'
import { contextOf } from '../../src/replica/index.ts'
import { type InProcessNetwork, testSigner } from './in-process.ts'

const { sha256 } = nativeSuite

export const replicaSigner = (id: ReplicaId): Signer => testSigner(`replica ${id}`)

/** Fields that an attacker can set differently from a correct replica. */
export interface Forgery {
  /** Claimed sender of the message. */
  readonly sender?: ReplicaId
  readonly view?: number
  /** Replica whose key signs the message. */
  readonly signer?: Signer
  /** Certificates attached to the message. No signature covers them. */
  readonly proofs?: readonly Certificate[]
}

export interface BatchForgery extends Forgery {
  /** Sequence number in the lane of the member. The next one by default. */
  readonly place?: LanePlace
}

/** Each member starts its own incarnation of its lane, above those of earlier replicas with the same key. */
let incarnations = 1_000

/**
 * A member of the view that a test controls. It receives the messages of its peers and sends those of the test, over
 * the memory network and with its own transport key. Its frames may have any length.
 */
export class ByzantineMember {
  readonly id: ReplicaId
  readonly networkId: Uint8Array
  readonly inbox: { readonly from: ReplicaId; readonly frame: Frame }[] = []
  readonly #transport: Transport
  readonly #others: readonly ReplicaId[]
  readonly #incarnation = ++incarnations
  #number = 0

  private constructor(network: InProcessNetwork, id: ReplicaId) {
    const { genesis } = network
    const info = genesis.replicas[id]
    if (info === undefined) throw new Error(`no replica ${id}`)
    this.id = id
    this.networkId = contextOf(genesis, info, nativeSuite).networkId
    this.#others = genesis.replicas.map((replica) => replica.id).filter((other) => other !== id)
    const any = 64 * 1024 * 1024
    this.#transport = network.network.transport({
      self: id,
      peerId: info.peerId,
      networkId: 'test',
      peers: genesis.replicas,
      limits: {
        frameBytesMax: { consensus: any, batch: any, transfer: any },
        outboxBytesMax: { consensus: any, batch: any, transfer: any },
      },
    })
  }

  static async join(network: InProcessNetwork, id: ReplicaId): Promise<ByzantineMember> {
    const member = new ByzantineMember(network, id)
    await member.#transport.start((from, _, bytes) => {
      const frame = decodeFrame(sha256, bytes)
      if (frame !== undefined) member.inbox.push({ from, frame })
    })
    return member
  }

  leave(): Promise<void> {
    return this.#transport.stop()
  }

  connected(): readonly ReplicaId[] {
    return this.#transport.connected()
  }

  counters(): Readonly<Record<string, number>> {
    return this.#transport.counters()
  }

  /** Sends bytes as a frame to one replica or to all. */
  send(
    bytes: Uint8Array,
    to: ReplicaId | readonly ReplicaId[] = this.#others,
    traffic: TrafficClass = 'consensus',
  ): void {
    for (const replica of [to].flat()) {
      if (!this.#transport.send(replica, traffic, bytes)) throw new Error(`nothing can be sent to replica ${replica}`)
    }
  }

  sendEnvelope(bytes: Uint8Array, to?: ReplicaId | readonly ReplicaId[]): void {
    this.send(encodeFrame({ kind: 'envelope', bytes }), to)
  }

  /** Signs a message, with a valid or a forged signature, and sends it. */
  say(message: Message, forgery: Forgery = {}, to?: ReplicaId | readonly ReplicaId[]): Signed {
    const signed = this.sign(message, forgery)
    this.sendEnvelope(signed.bytes, to)
    return signed
  }

  sign<M extends Message>(
    message: M,
    { sender = this.id, view = 0, signer = replicaSigner(this.id), proofs = [] }: Forgery = {},
  ): Signed<M> {
    const body = encodeMessageBody(message)
    const signature = signer.sign(messageStatement({ networkId: this.networkId, sha256 }, view, message, body))
    const bytes = encodeEnvelope(message.kind, sender, view, body, signature, proofs)
    return { sender, view, message, signature, bytes }
  }

  /** A signature for a certificate. */
  vote(certificate: Omit<Certificate, 'signatures'>, signer: Signer): Uint8Array {
    return signer.sign(statementBytes(this.networkId, certificate))
  }

  /** An encoded batch, signed with the key of any replica. */
  batch(
    transactions: readonly Uint8Array[],
    { sender = this.id, view = 0, signer = replicaSigner(this.id), place = this.#nextPlace() }: BatchForgery = {},
  ) {
    const body = encodeBatchBody(sender, place, transactions)
    const digest: Digest = batchDigest(sha256, this.networkId, body)
    const statement = statementBytes(this.networkId, { view, kind: 'batch', regency: 0, height: 0, digest })
    return { digest, bytes: encodeBatch(body, view, signer.sign(statement)) }
  }

  #nextPlace(): LanePlace {
    this.#number += 1
    return { incarnation: this.#incarnation, number: this.#number }
  }

  sendBatch(bytes: Uint8Array, to?: ReplicaId | readonly ReplicaId[]): void {
    this.send(encodeFrame({ kind: 'batch', bytes }), to, 'batch')
  }

  reply(reply: Partial<FetchReply>, to?: ReplicaId | readonly ReplicaId[]): void {
    const whole = { batches: [], values: [], blocks: [], ...reply }
    this.send(encodeFrame({ kind: 'reply', reply: whole }), to, 'transfer')
  }

  fetch(request: Partial<Extract<Frame, { kind: 'fetch' }>['request']>, to: ReplicaId): void {
    const whole = { batches: [], values: [], fromHeight: 0, toHeight: 0, held: [], ...request }
    this.send(encodeFrame({ kind: 'fetch', request: whole }), to, 'transfer')
  }

  /** Responses to the requests of this member. */
  replies(): readonly FetchReply[] {
    return this.inbox.flatMap(({ frame }) => (frame.kind === 'reply' ? [frame.reply] : []))
  }
}
