import { expect } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { DEFAULT_TIMINGS } from '../../src/consensus/index.ts'
import { batchStatement } from '../../src/protocol/chain/index.ts'
import {
  decodeEnvelope,
  encodeEnvelope,
  encodeMessageBody,
  messageStatement,
} from '../../src/protocol/codec/consensus.ts'
import { decodeFrame, encodeFrame, type Frame } from '../../src/protocol/codec/frame.ts'
import type { Status } from '../../src/protocol/codec/peer-status.ts'
import { batchDigest } from '../../src/protocol/codec/statements.ts'
import { encodeBatch, encodeBatchBody } from '../../src/protocol/codec/transaction.ts'
import type { Transport } from '../../src/protocol/ports.ts'
import type { Message, ReplicaId } from '../../src/protocol/types/index.ts'
import { replicaKeyName } from '../../src/sim/genesis.ts'
import { GOOD_LINK } from '../../src/sim/network.ts'
import { EPOCH_MS, SimProcess } from '../../src/sim/process.ts'
import { TransactionMaker } from '../../src/sim/transactions.ts'
import { World } from '../../src/sim/world.ts'
import { statusOf } from '../consensus/specification/one-replica.ts'
import { claimsOf } from './status-claims.ts'

/**
 * Three production replicas in simulated time, and a Byzantine fourth one that sends only what the test tells it to.
 * A quorum without it needs all three. Replica 1 leads regency 1.
 */
export class ScriptedAttack {
  readonly world = new World({ n: 4, random: new Random(1), link: GOOD_LINK, timings: DEFAULT_TIMINGS })
  readonly correct: readonly ReplicaId[]
  /** Called for each frame that the attacker receives, with its consensus message if it has one. */
  onFrame: (frame: Frame, message?: Message) => void = () => undefined
  readonly #id: ReplicaId
  readonly #transport: Transport
  readonly #codec = this.world.tap.codec
  readonly #maker = new TransactionMaker(this.world.crypto, this.world.genesis, this.world.random)

  constructor(id: ReplicaId) {
    const { network, scheduler } = this.world
    this.#id = id
    this.correct = [0, 1, 2, 3].filter((other) => other !== id)
    Object.assign(this.world.machine(id), { faulty: true, byzantine: true, forgetful: true })
    this.#transport = network.transport(
      id,
      id,
      new SimProcess(
        scheduler,
        () => 0,
        (error) => expect.fail(String(error)),
      ),
    )
  }

  async start(): Promise<this> {
    await this.#transport.start((_from, _traffic, bytes) => {
      const frame = decodeFrame(this.#codec.sha256, bytes) ?? expect.fail('malformed frame')
      this.onFrame(
        frame,
        frame.kind === 'envelope' ? decodeEnvelope(this.#codec, frame.bytes)?.signed.message : undefined,
      )
    })
    for (const id of this.correct) this.world.start(this.world.machine(id))
    await this.run(2_000)
    return this
  }

  get nowMs(): number {
    return EPOCH_MS + this.world.scheduler.nowMs
  }

  /** Lets simulated time pass, at most until a condition holds. */
  async run(ms: number, done?: () => boolean): Promise<void> {
    const { scheduler, violations } = this.world
    scheduler.soon(() => undefined)
    await scheduler.runUntil(scheduler.nowMs + ms, done)
    expect(violations).toEqual([])
  }

  running(id: ReplicaId) {
    return this.world.machine(id).running ?? expect.fail(`replica ${id} is down`)
  }

  status(id: ReplicaId) {
    return this.running(id).replica.status()
  }

  /** Returns whether a new transaction of a client becomes final within 20 s. */
  async serves(): Promise<boolean> {
    let isFinal = false
    this.world.submit(this.world.machine(0), this.entry(0, 'client', 1), {}, ({ kind }) => {
      isFinal = kind === 'final'
    })
    await this.run(20_000, () => isFinal)
    return isFinal
  }

  send(to: readonly ReplicaId[], frame: Frame): void {
    const bytes = encodeFrame(frame)
    for (const id of to) expect(this.#transport.send(id, 'transfer', bytes)).toBe(true)
  }

  say(to: readonly ReplicaId[], message: Message): void {
    const body = encodeMessageBody(message)
    const signature = this.#sign(messageStatement(this.#codec, 0, message, body))
    this.send(to, { kind: 'envelope', bytes: encodeEnvelope(message.kind, this.#id, 0, body, signature) })
  }

  claim(to: readonly ReplicaId[], claims: Partial<Status>): void {
    const status = { ...statusOf(), oldest: 0, snapshot: 0, instance: 0, twins: [], roundTrips: [] }
    this.send(to, { kind: 'status', status: { ...status, ...claimsOf(claims.final, claims.oldest), ...claims } })
  }

  /** Returns a valid batch of the attacker. @param payloads size of each of its log entries, bytes */
  batch(number: number, payloads: readonly number[] = [1]) {
    return this.batchOf(
      number,
      payloads.map((size) => this.entry(this.#id, 'vouched', size)),
    )
  }

  batchOf(number: number, transactions: readonly Uint8Array[]) {
    const { networkId, sha256 } = this.#codec
    const body = encodeBatchBody(this.#id, { incarnation: 1, number }, transactions)
    const digest = batchDigest(sha256, networkId, body)
    return {
      kind: 'batch',
      digest,
      bytes: encodeBatch(body, 0, this.#sign(batchStatement(networkId, 0, digest))),
    } as const
  }

  entry(organization: number, who: 'client' | 'vouched', size: number): Uint8Array {
    const args = { category: 'test', subject: 'attack', payload: 'x'.repeat(size) }
    return this.#maker.encode({ organization, who, contract: 'logbook', method: 'append', args }, this.nowMs + 50_000)
      .bytes
  }

  #sign(statement: Uint8Array): Uint8Array {
    return this.world.crypto.ed25519(replicaKeyName(this.#id)).sign(statement)
  }
}
