/** Starts a node. */

export { type NodeParts, startNode } from './create-node.ts'
export { RestartingNode } from './restarting-node.ts'
