import type { Digest, Height, ReplicaId, TimeMs } from '../types/index.ts'

/** A joining replica's statement that it has caught up, by executing the block with this header. */
export interface ReadyStatement {
  readonly replica: ReplicaId
  readonly height: Height
  /** Time of the header. */
  readonly timeMs: TimeMs
  /** Hash of the header. It also ties the statement to this network. */
  readonly header: Digest
}

/**
 * Returns the text that a joining replica signs, as UTF-8, with its proposed consensus key (rule V4). The signature
 * proves that the replica holds the key before that key enters a view.
 */
export function readyStatement({ replica, height, timeMs, header }: ReadyStatement): string {
  return `etalon governance ready 1\n${replica}\n${height}\n${timeMs}\n${header}`
}
