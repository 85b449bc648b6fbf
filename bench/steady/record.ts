import { ok } from 'node:assert/strict'
import { cpSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Next, Workload } from '../../src/apps/benchmark/load.ts'
import {
  clientPublicKey,
  clientSeed,
  fleetWorkload,
  membersOf,
  type Senders,
  textWorkload,
} from '../../src/apps/benchmark/workloads.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { Payloads } from '../../src/base/payloads.ts'
import { DEVELOPMENT_ORGANIZATIONS } from '../../src/metrology/rules/development-organizations.ts'
import { createSigner } from '../../src/node/keys/signer.ts'
import { batchStatement } from '../../src/protocol/chain/index.ts'
import { decodeReceipt, makeValue } from '../../src/protocol/codec/block.ts'
import { encodeEnvelope, encodeMessageBody, messageStatement } from '../../src/protocol/codec/consensus.ts'
import { decodeFrame, encodeFrame } from '../../src/protocol/codec/frame.ts'
import { DEFAULT_PARAMETERS, networkIdOf } from '../../src/protocol/codec/genesis.ts'
import { batchDigest } from '../../src/protocol/codec/statements.ts'
import {
  type CodecContext,
  decodeBatch,
  encodeBatch,
  encodeBatchBody,
  isRefused,
} from '../../src/protocol/codec/transaction.ts'
import type { Digest, Genesis, Message, ReplicaId, TimeMs } from '../../src/protocol/types/index.ts'
import { refuelWorkload } from '../refuels.ts'
import { PAYLOAD_BYTES } from '../report/scenarios.ts'
import type { Load } from './loads.ts'
import { type Member, startMember } from './member.ts'
import {
  dataOf,
  LEADER,
  type Origin,
  PEERS,
  type PeerFrame,
  REGENCY,
  SELF,
  type StreamBlock,
  writePart,
} from './stream.ts'

/** All that decides the content of a stream. */
export interface StreamOrder extends Load {
  readonly rounds: number
  /** Versions of the contracts that the loads call. */
  readonly contracts: Readonly<Record<string, string>>
}

const CREATED_MS = Date.UTC(2026, 0, 1)
const ORGANIZATIONS = DEVELOPMENT_ORGANIZATIONS.map(({ id }) => id)
/** Transactions in a block of the preparation. */
const PREPARED_AT_ONCE = 200

const seedOf = (replica: ReplicaId): Uint8Array => clientSeed(replica, 'replica')

function genesisOf({ auth, blockTransactions, contracts }: StreamOrder): Genesis {
  const clients = auth === 'signed' ? blockTransactions : 0
  const members = membersOf(
    Array.from({ length: clients }, (_, i) => [ORGANIZATIONS[i % ORGANIZATIONS.length] as string, i]),
  )
  const adminOf = (organization: string) =>
    ({
      name: 'admin',
      keyType: 'ed25519',
      publicKey: clientPublicKey(0, `admin ${organization}`),
      kind: 'admin',
    }) as const
  return {
    format: 'etalon-genesis-1',
    network: 'steady',
    createdMs: CREATED_MS,
    organizations: DEVELOPMENT_ORGANIZATIONS.map((it) => ({
      ...it,
      members: [adminOf(it.id), ...(members[it.id] ?? [])],
    })),
    replicas: ORGANIZATIONS.map((organization, id) => {
      return { id, organization, consensusKey: clientPublicKey(id, 'replica'), peerId: `peer${id}`, addresses: [] }
    }),
    parameters: { ...DEFAULT_PARAMETERS, endorsements: 0 },
    contracts,
  }
}

function workloadOf({ workload, blockTransactions }: Load, senders: Senders): Workload {
  if (typeof workload === 'number') return fleetWorkload(senders, { meters: workload, curve: 'p256', format: 'ocmf' })
  if (workload === 'refuel') return refuelWorkload(senders, blockTransactions)
  const payloads = new Payloads(1)
  return textWorkload(senders, workload, () => payloads.text('random', PAYLOAD_BYTES))
}

/** Plays the three other members. They execute nothing, and accept the header that the replica has computed. */
class Peers {
  readonly #context: CodecContext
  readonly #signers = ORGANIZATIONS.map((_, id) => createSigner(seedOf(id)))
  readonly #batchNumbers = new Map<ReplicaId, number>()
  #height = 0

  constructor(context: CodecContext) {
    this.#context = context
  }

  /** Leads the replica through one block. @throws AssertionError unless all its transactions succeed */
  async order(member: Member, transactions: readonly Next[], timeMs: TimeMs): Promise<StreamBlock> {
    this.#height += 1
    const height = this.#height
    const sentTo = (lane: ReplicaId): Uint8Array[] =>
      transactions.filter(({ home }) => home === lane).map(({ transaction }) => transaction.bytes)
    const submitted = sentTo(SELF)
    const own = await member.submit({ timeMs, submitted })
    const batches = PEERS.filter((peer) => sentTo(peer).length > 0).map((peer) => this.#batch(peer, sentTo(peer)))
    const packed = [...batches.map(([, , bytes]) => bytes), ...(own === undefined ? [] : [own])]
    const value = makeValue(
      this.#context.sha256,
      timeMs,
      packed.map((bytes) => this.#digestOf(bytes)),
    )
    const frames = [
      ...batches,
      this.#message(LEADER, { kind: 'propose', height, regency: REGENCY, value }),
      ...PEERS.map((peer) => this.#message(peer, { kind: 'write', height, regency: REGENCY, digest: value.digest })),
    ]
    const accept = await member.execute(frames)
    const accepts = PEERS.map((peer) => this.#message(peer, accept))
    const { receipts } = await member.finalize(accepts, accept.header)
    const refused = receipts.map(decodeReceipt).find((receipt) => receipt?.status !== 'done')
    ok(refused === undefined, `no transaction may be refused: ${refused?.detail}`)
    ok(receipts.length === transactions.length, `block ${height} must execute all its transactions`)
    return { height, timeMs, submitted, frames, accepts, header: accept.header }
  }

  #batch(peer: ReplicaId, transactions: readonly Uint8Array[]): PeerFrame {
    const { networkId, sha256 } = this.#context
    const number = (this.#batchNumbers.get(peer) ?? 0) + 1
    this.#batchNumbers.set(peer, number)
    const body = encodeBatchBody(peer, { incarnation: 1, number }, transactions)
    const signature = this.#sign(peer, batchStatement(networkId, 0, batchDigest(sha256, networkId, body)))
    return [peer, 'batch', encodeFrame({ kind: 'batch', bytes: encodeBatch(body, 0, signature) })]
  }

  #message(peer: ReplicaId, message: Message): PeerFrame {
    const body = encodeMessageBody(message)
    const signature = this.#sign(peer, messageStatement(this.#context, 0, message, body))
    const bytes = encodeEnvelope(message.kind, peer, 0, body, signature)
    return [peer, 'consensus', encodeFrame({ kind: 'envelope', bytes })]
  }

  #sign(peer: ReplicaId, statement: Uint8Array): Uint8Array {
    return this.#signers[peer]?.sign(statement) as Uint8Array
  }

  #digestOf(bytes: Uint8Array): Digest {
    const frame = decodeFrame(this.#context.sha256, bytes)
    ok(frame?.kind === 'batch')
    const carried = decodeBatch(this.#context, frame.bytes)
    ok(!isRefused(carried))
    return carried.batch.digest
  }
}

/** Records a stream with the replica of the build in `root`. It replaces `Date.now`, so it needs a process of its own. */
export async function record(root: string, stream: string, order: StreamOrder): Promise<void> {
  const { sha256 } = nativeSuite
  const genesis = genesisOf(order)
  const networkId = networkIdOf(sha256, genesis)
  const peers = new Peers({ networkId, sha256 })
  const workload = workloadOf(order, { networkId, organizations: ORGANIZATIONS, auth: order.auth })
  let timeMs = CREATED_MS
  // The workloads take the time of readings and the expiry of transactions from there.
  Date.now = () => timeMs
  const nextBlock = async (member: Member, count: number, at: (index: number) => Next | Promise<Next>) => {
    timeMs += order.blockMs
    const transactions = await Promise.all(Array.from({ length: count }, (_, index) => at(index)))
    return await peers.order(member, transactions, timeMs)
  }

  mkdirSync(dataOf(stream), { recursive: true })
  const first: Origin = { genesis, seed: seedOf(SELF), timeMs, start: 1 }
  const preparing = await startMember({ root, data: dataOf(stream), origin: first, workers: 0 })
  for (const { count, at } of workload.preparation ?? []) {
    for (let done = 0; done < count; done += PREPARED_AT_ONCE)
      await nextBlock(preparing, Math.min(PREPARED_AT_ONCE, count - done), (index) => at(done + index))
  }
  await preparing.stop()

  const origin: Origin = { ...first, timeMs, start: 2 }
  const scratch = join(stream, 'scratch')
  cpSync(dataOf(stream), scratch, { recursive: true })
  const member = await startMember({ root, data: scratch, origin, workers: 0 })
  for (let round = 0; round < order.rounds; round++) {
    const blocks: StreamBlock[] = []
    while (blocks.length < order.roundBlocks) {
      // A single client takes turns at the replicas, so that a quarter of its transactions are submitted here.
      const firstClient = order.blockTransactions === 1 ? blocks.length : 0
      blocks.push(await nextBlock(member, order.blockTransactions, (index) => workload.next(firstClient + index)))
    }
    writePart(stream, round, blocks)
  }
  await member.stop()
  rmSync(scratch, { recursive: true })
  writePart(stream, 'origin', origin)
}
