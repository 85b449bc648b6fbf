import type { Accept, Digest, Height, ReplicaId } from '../../protocol/types/index.ts'

/** Number of heights remembered below the newest one: several windows. */
const HEIGHTS_MAX = 256

/**
 * Detects decisions from the ACCEPTs on the network. A block is decided as soon as a quorum has sent matching ACCEPTs,
 * even if no replica has assembled the certificate. No other block may then become final at that height, even if every
 * replica that knows of it loses power.
 */
export class Ballots {
  readonly #voters = new Map<string, { readonly height: Height; readonly replicas: Set<ReplicaId> }>()
  #newest: Height = 0

  /**
   * Records an ACCEPT whose signature is valid.
   * @returns the header hash, if this vote completes a quorum
   */
  note(
    sender: ReplicaId,
    view: number,
    { height, regency, digest, header }: Accept,
    votes: number,
  ): Digest | undefined {
    const key = `${view} ${height}@${regency} ${digest} ${header}`
    const known = this.#voters.get(key) ?? { height, replicas: new Set() }
    if (known.replicas.has(sender)) return undefined
    this.#voters.set(key, known)
    known.replicas.add(sender)
    this.#forget(height)
    return known.replicas.size === votes ? header : undefined
  }

  #forget(newest: Height): void {
    if (newest <= this.#newest) return
    this.#newest = newest
    // Only prune once the map has grown large.
    if (this.#voters.size < 4 * HEIGHTS_MAX) return
    for (const [key, { height }] of this.#voters) {
      if (height < newest - HEIGHTS_MAX) this.#voters.delete(key)
    }
  }
}
