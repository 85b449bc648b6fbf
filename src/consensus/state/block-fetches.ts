import type { Height, ReplicaId } from '../../protocol/types/index.js'

/** A request for blocks. */
export interface BlockFetch {
  readonly to: Height
  readonly sentMs: number
  readonly peer: ReplicaId
}

/** The blocks that this replica fetches, and from whom. */
export class BlockFetches {
  /** The last request for blocks. */
  blocks: BlockFetch | undefined
  readonly #avoidedUntilMs = new Map<ReplicaId, number>()

  /** Notes that a peer has not sent the blocks that it advertised. */
  avoid(peer: ReplicaId, untilMs: number): void {
    this.#avoidedUntilMs.set(peer, untilMs)
  }

  isAvoided(peer: ReplicaId, nowMs: number): boolean {
    return nowMs < (this.#avoidedUntilMs.get(peer) ?? Number.NEGATIVE_INFINITY)
  }

  noteBlocks(fetch: BlockFetch): void {
    this.blocks = fetch
  }
}
