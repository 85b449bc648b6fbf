import { createAttester } from '../apps/measuring/attestation/service.ts'
import type { Contract } from '../contracts/engine/contract.ts'
import { type Network, type NetworkOptions, startReplicas } from '../node/cluster/start-network.ts'
import type { NodeConfig } from '../node/config/config.ts'
import { startNode } from '../node/create-node.ts'
import type { Node, NodeOptions } from '../node/interface.ts'
import { createLogger } from '../node/monitoring/logger.ts'
import { genesisHashOf as hashOf } from '../node/storage/genesis-block.ts'
import type { Digest, Genesis } from '../protocol/types/index.ts'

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
  return await startNode(config, { ...options, logger: options.logger ?? createLogger('warn'), createAttester })
}

/**
 * Starts a network in this process, for tests and experiments. It runs real replicas, with libp2p over loopback and
 * LevelDB storage. Resolves once they are connected and all code files are deployed.
 *
 * Like `etalon up`, it checks that calls to trusted modules are deterministic, unless `config.checkContracts` is
 * `false`.
 * @throws EtalonError in the same cases as `createNode`, or `cluster/other-size` if the folder holds a network with a
 *   different number of replicas. For a code file, `code/invalid` or a `governance` refusal code.
 * @example
 * const { nodes: [node], stop } = await startNetwork({ replicas: 4, contracts: [counter] })
 * const receipt = await node.contract(counter).add({ by: 1 })
 * await stop()
 */
export async function startNetwork(options: NetworkOptions = {}): Promise<Network> {
  return await startReplicas(options, createAttester)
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
