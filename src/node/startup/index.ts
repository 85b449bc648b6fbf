/** The steps that assemble a node. */

export { type Adapters, type Assembly, assembleReplica } from './assemble-replica.ts'
export { claimIdentity } from './claim-identity.ts'
export { nodeReplica } from './node-replica.ts'
export { createDataFolder, openStorage } from './open-storage.ts'
export { createPeerNetwork, type PeerNetwork } from './peer-network.ts'
export { programServices } from './program-services.ts'
export { type Closable, prepare, type Setup, type TunedOptions } from './setup.ts'
