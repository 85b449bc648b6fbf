import { readFileSync, writeFileSync } from 'node:fs'
import { withLedger } from '../../../src/apps/operations/stopped-ledger.ts'
import { encodeCall } from '../../../src/client/calls/transaction.ts'
import { type NodeConfig, readConfig } from '../../../src/node/config/config.ts'
import {
  createDevelopmentNetwork,
  type DevelopmentReplica,
  type MemberKeyFile,
} from '../../../src/node/config/network-files.ts'
import { type NodeParts, startNode } from '../../../src/node/create-node.ts'
import { createSigner } from '../../../src/node/keys/signer.ts'
import type { Transport } from '../../../src/protocol/ports.ts'
import {
  type Digest,
  type Height,
  type HeightRanges,
  heightsFrom,
  type Signed,
} from '../../../src/protocol/types/index.ts'
import type { ReplicaContext } from '../../../src/replica/index.ts'
import { MessageTap } from '../../../src/sim/checks/message-tap.ts'

export const REPLICAS = 4
/** It runs only while another one is away. */
export const SPARE = 0
export const FIRST_LEADER = 1
/** It leads after the first leader change. */
export const VICTIM = 2
/** A peer that runs all the time. */
export const WITNESS = 3
export const PARAMETERS = { window: 2, dedupWindowMs: 60_000, proposalBytesMax: 512 * 1024 }

const CONFIG = { retainBlocks: 1, pruneWaitMs: 0, snapshotEveryBlocks: 1, verifyWorkers: 0, security: 'noise' }

/** A new network. Its replicas run in this process, which is cheaper, except the victim while it is traced. */
export class Network {
  readonly nodes = new Map<number, NodeParts>()
  /** The consensus messages that peers received from the victim. */
  readonly heard: Signed[] = []
  /** The height in the receipt of each transaction. */
  readonly acknowledged = new Map<Digest, Height>()
  /** The victim is a full replica, and must never lose these blocks. */
  kept: HeightRanges = []
  /** What the victim logged while it ran in this process. */
  log = ''
  /** The peers send nothing to the victim. */
  isMuted = false
  readonly #replicas: readonly DevelopmentReplica[]

  private constructor(replicas: readonly DevelopmentReplica[]) {
    this.#replicas = replicas
  }

  /** @param ports two for each replica */
  static async create(folder: string, ports: readonly number[]): Promise<Network> {
    const { replicas } = await createDevelopmentNetwork({
      folder,
      replicas: REPLICAS,
      ports: ports.slice(REPLICAS).map((api, id) => ({ api, p2p: ports[id] as number })),
      parameters: PARAMETERS,
      createdMs: Date.now() - 3_600_000,
    })
    for (const [id, { config }] of replicas.entries()) {
      const changes = { ...CONFIG, sync: id === VICTIM }
      writeFileSync(config, JSON.stringify({ ...JSON.parse(readFileSync(config, 'utf8')), ...changes }))
    }
    return new Network(replicas)
  }

  files(id = VICTIM): DevelopmentReplica {
    return this.#replicas[id] as DevelopmentReplica
  }

  config(id = VICTIM): NodeConfig {
    return readConfig(this.files(id).config)
  }

  /** Makes the stopped victim a full replica, and notes the blocks that it has. @param below it loses the blocks below this height first */
  async keepAll(below: Height = 1): Promise<void> {
    const { config } = this.files()
    writeFileSync(config, JSON.stringify({ ...JSON.parse(readFileSync(config, 'utf8')), retainBlocks: undefined }))
    await withLedger(this.config(), async (ledger) => {
      await ledger.prune(below)
      this.kept = heightsFrom(ledger.oldest(), ledger.tip().header.height)
    })
  }

  node(id = WITNESS): NodeParts {
    return this.nodes.get(id) as NodeParts
  }

  /** Signs a call as an administrator. The result submits it to the witness if needed, and tells whether it is final. */
  async sign(contract: string, method: string, args: object, admin = WITNESS): Promise<() => boolean> {
    const key = JSON.parse(readFileSync(this.files(admin).adminKey, 'utf8')) as MemberKeyFile
    const { organization, keyType, publicKey } = key
    const signer = { keyType, publicKey, sign: createSigner(Buffer.from(key.seed, 'hex')).sign }
    const { context, replica } = this.node()
    const call = { contract, method, args, validUntilMs: Date.now() + PARAMETERS.dedupWindowMs * 0.75 }
    const { id, bytes } = await encodeCall(context, { organization, signer }, call)
    let isRefused = true
    return () => {
      if (isRefused) {
        isRefused = false
        replica.submit(bytes, {}, (outcome) => {
          if (outcome.kind === 'final') this.acknowledged.set(id, outcome.block.sealed.header.height)
          else isRefused = true
        })
      }
      return this.acknowledged.has(id)
    }
  }

  /** Starts those that do not run. */
  async start(...ids: number[]): Promise<void> {
    for (const id of ids.filter((one) => !this.nodes.has(one))) {
      const log = (fields: object, msg: string): void => {
        if (id === VICTIM) this.log += `${JSON.stringify({ ...fields, msg })}\n`
      }
      const node = await startNode(this.config(id), {
        logger: { debug: () => undefined, info: log, warn: log, error: log },
        // A busy machine should not change the leader.
        timings: { turnMs: 5_000, finishMs: 5_000, paceTurnMs: 5_000, paceFinishMs: 5_000 },
        wrapTransport: (transport, context) => this.#tapped(transport, context),
      })
      this.nodes.set(id, node)
    }
  }

  async stop(...ids: number[]): Promise<void> {
    for (const id of ids) {
      await this.nodes.get(id)?.stop()
      this.nodes.delete(id)
    }
  }

  #tapped(transport: Transport, context: ReplicaContext): Transport {
    const tap = new MessageTap(context)
    tap.listen((_, signed) => signed.sender === VICTIM && this.heard.push(signed))
    return {
      ...transport,
      send: (to, traffic, frame) => !(this.isMuted && to === VICTIM) && transport.send(to, traffic, frame),
      start: (handler) =>
        transport.start((from, traffic, frame) => {
          if (from === VICTIM) tap.heard(from, Uint8Array.from(frame))
          return handler(from, traffic, frame)
        }),
    }
  }
}
