import type { Digest, Height, ReplicaId } from '../../protocol/types/index.js'

/** A request for blocks. */
export interface BlockFetch {
  readonly to: Height
  readonly sentMs: number
  readonly peer: ReplicaId
}

/**
 * What this replica fetches from its peers, and from whom.
 *
 * Invariants:
 * - At most one timer for fetches is pending.
 * - Tries are counted only for batches that were missing at the last timeout.
 */
export class Fetches {
  /** The last request for blocks. */
  blocks: BlockFetch | undefined
  /** Number of fetches of values so far. */
  turn = 0
  #isTimerSet = false
  readonly #tries = new Map<Digest, number>()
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

  /** @returns false if the timer is set already */
  setTimer(): boolean {
    const wasSet = this.#isTimerSet
    this.#isTimerSet = true
    return !wasSet
  }

  /** Notes that the timer has fired, and which batches are still missing. */
  noteTimeout(missing: readonly Digest[]): void {
    this.#isTimerSet = false
    for (const digest of this.#tries.keys()) if (!missing.includes(digest)) this.#tries.delete(digest)
  }

  /** Returns the holder to ask for a batch: another one with each try. */
  nextHolder(batch: Digest, holders: readonly ReplicaId[]): ReplicaId | undefined {
    if (holders.length === 0) return undefined
    const tries = this.#tries.get(batch) ?? 0
    this.#tries.set(batch, tries + 1)
    return holders[tries % holders.length]
  }

  /** Returns the peers, beginning with another one each time. */
  inTurn(peers: readonly ReplicaId[]): readonly ReplicaId[] {
    if (peers.length === 0) return peers
    const first = this.turn % peers.length
    this.turn += 1
    return [...peers.slice(first), ...peers.slice(0, first)]
  }
}
