import type { Digest, Height, ReplicaId, TimeMs } from '../types/index.js'

/** The statement of a joining replica that it has caught up: it has executed the block with this header. */
export interface ReadyStatement {
  readonly replica: ReplicaId
  readonly height: Height
  /** Time of the header. */
  readonly timeMs: TimeMs
  /** Hash of the header, which also binds the network. */
  readonly header: Digest
}

/**
 * The text whose UTF-8 bytes the joining replica signs with the consensus key of the proposal (rule V4). A key that
 * nobody holds can therefore never enter a view.
 */
export function readyStatement({ replica, height, timeMs, header }: ReadyStatement): string {
  return `etalon governance ready 1\n${replica}\n${height}\n${timeMs}\n${header}`
}
