import type { Contract } from '../contracts/engine/contract.js'
import type { Digest, Genesis } from '../protocol/types/index.js'
import type { NodeConfig } from './config/config.js'
import { startNode } from './create-node.js'
import type { Node, NodeOptions } from './interface.js'
import { createLogger } from './monitoring/logger.js'
import { genesisHashOf as hashOf } from './storage/genesis-block.js'

/**
 * Starts a replica in this process. Resolves once it is listening for peers and serving its API.
 * @throws EtalonError with a code and a remedy if the config, keys, data or a port cannot be used
 * @throws AssertionFailed if a contract definition is invalid
 * @example
 * const node = await createNode(readConfig('config.json'), { logger: createLogger('info') })
 * console.log(node.url, node.replica.status().health)
 * await node.stop()
 */
export async function createNode(config: NodeConfig, options: NodeOptions = {}): Promise<Node> {
  return await startNode(config, { ...options, logger: options.logger ?? createLogger('warn') })
}

/**
 * Returns the hash of the header at height 0. A light client needs it to verify the state of a network that has no
 * blocks yet.
 * @param contracts the contracts that the network's replicas execute. Defaults to the built-in ones.
 * @example
 * const client = new EtalonClient({ genesis, urls, genesisHash: genesisHashOf(genesis) })
 */
export function genesisHashOf(genesis: Genesis, contracts?: readonly Contract[]): Digest {
  return hashOf(genesis, contracts)
}
