import type { Contract } from '../contracts/engine/contract.js'
import type { Digest, Genesis } from '../protocol/types/index.js'
import type { NodeConfig } from './config/config.js'
import { startNode } from './create-node.js'
import type { Node, NodeOptions } from './interface.js'
import { createLogger } from './monitoring/logger.js'
import { genesisHashOf as hashOf } from './storage/genesis-block.js'

/**
 * Starts a replica inside this program. Resolves when it listens for peers and its API answers.
 * @throws EtalonError with a code and a remedy if the config, the keys, the data or a port cannot be used
 * @throws AssertionFailed if the definition of a contract is invalid
 * @example
 * const contracts = [...BUILT_IN_CONTRACTS, myContract]
 * const node = await createNode(readConfig('config.json'), { logger: createLogger('info'), contracts })
 */
export async function createNode(config: NodeConfig, options: NodeOptions = {}): Promise<Node> {
  return await startNode(config, { ...options, logger: options.logger ?? createLogger('warn') })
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
