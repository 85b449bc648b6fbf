/** Runs a test network on one machine. */

export { forkReplica } from './fork-replica.ts'
export { type LinkRelay, startLinkRelay, Uplink } from './link-relay.ts'
export { type ClusterReplica, LocalCluster } from './local-cluster.ts'
export { type Admission, admitObservers, earlierObservers, prepareObservers } from './local-observers.ts'
export { claimPorts, freePorts } from './local-ports.ts'
