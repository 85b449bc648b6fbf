import type { Contract } from '../contracts/engine/contract.js'
import type { Logger } from '../ports.js'
import type { ReplicaInterface } from '../replica/interface.js'
import type { Digest, Genesis } from '../types/index.js'
import type { NodeConfig } from './config.js'
import { startNode } from './create-node.js'
import { genesisHashOf as hashOf } from './genesis-block.js'

/** A replica that runs inside this program. */
export interface Node {
  readonly replica: ReplicaInterface
  /** Address of its API, `http://host:port`. */
  readonly url: string
  /** Stops in order. Without it, the replica counts as crashed and abstains for a while after the next start. */
  stop(): Promise<void>
}

/** Options of {@link createNode} that are not in the config file. */
export interface NodeOptions {
  readonly logger: Logger
  /**
   * Contracts that the replica executes. Default: the built-in ones, and those of the modules that the config names.
   * `identity` and `governance` are always needed. All replicas of a network need the same contracts: one that differs
   * halts with `replica/other-contracts`.
   */
  readonly contracts?: readonly Contract[]
  /** Called once if the replica halts by itself. */
  readonly onHalt?: (error: unknown) => void
  /** Hash of a header that this replica accepted and that its operator abandons (rule D3). */
  readonly abandonedHeader?: Digest
}

/**
 * Starts a replica inside this program. Resolves when it listens for peers and its API answers.
 * @throws EtalonError with a code and a remedy if the config, the keys, the data or a port cannot be used
 * @throws AssertionFailed if the definition of a contract is invalid
 * @example
 * const contracts = [...BUILT_IN_CONTRACTS, myContract]
 * const node = await createNode(readConfig('config.json'), { logger: createLogger('info'), contracts })
 */
export async function createNode(config: NodeConfig, options: NodeOptions): Promise<Node> {
  return await startNode(config, options)
}

/**
 * Returns the hash of the header of height 0. A light client needs it to verify the state of a network that has no block
 * yet.
 * @param contracts those that the replicas of the network execute; the built-in ones by default
 * @example
 * const client = new EtalonClient({ genesis, urls, genesisHash: genesisHashOf(genesis) })
 */
export function genesisHashOf(genesis: Genesis, contracts?: readonly Contract[]): Digest {
  return hashOf(genesis, contracts)
}
