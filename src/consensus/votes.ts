import type {
  Accept,
  Certificate,
  Digest,
  Height,
  Regency,
  ReplicaId,
  ReplicaSignature,
  Signed,
  ViewId,
  Vote,
  Write,
} from '../protocol/types/index.ts'

/** Maximum number of regencies for which a vote table keeps each replica's votes. The oldest is evicted first. */
const REGENCIES_KEPT_MAX = 4

/** What a vote is for. Votes count towards the same quorum only if all these fields match (rule R8). */
export interface Choice {
  readonly regency: Regency
  readonly digest: Digest
  /** Header hash, for an ACCEPT. */
  readonly header?: Digest
}

export type VoteOutcome =
  | { readonly kind: 'added' | 'known' }
  /** The replica sent two different votes in one regency. */
  | { readonly kind: 'conflict'; readonly earlier: Signed<Vote> }

const isSame = (a: Choice, b: Choice): boolean =>
  a.regency === b.regency && a.digest === b.digest && a.header === b.header

export function choiceOf(vote: Vote): Choice {
  const { regency, digest } = vote
  return vote.kind === 'accept' ? { regency, digest, header: vote.header } : { regency, digest }
}

/**
 * Collects and tallies either the WRITEs or the ACCEPTs for one height, and detects equivocation.
 *
 * Invariants:
 * - The table holds at most one vote per replica and regency. A conflicting vote never replaces it.
 * - It holds at most `REGENCIES_KEPT_MAX` votes per replica.
 * - The tallies count exactly the stored votes.
 */
export class VoteTable<V extends Vote> {
  readonly #votes = new Map<ReplicaId, Signed<V>[]>()
  /** Number of replicas that voted for each choice. Nearly always, there is one choice. */
  readonly #tallies: { readonly choice: Choice; count: number }[] = []

  add(vote: Signed<V>): VoteOutcome {
    const votes = this.#votes.get(vote.sender) ?? []
    const earlier = votes.find((other) => other.message.regency === vote.message.regency)
    if (earlier !== undefined) {
      return isSame(earlier.message, vote.message) ? { kind: 'known' } : { kind: 'conflict', earlier }
    }
    votes.push(vote)
    this.#count(vote.message, 1)
    if (votes.length > REGENCIES_KEPT_MAX) {
      votes.sort((a, b) => a.message.regency - b.message.regency)
      const oldest = votes.shift()
      if (oldest !== undefined) this.#count(oldest.message, -1)
    }
    this.#votes.set(vote.sender, votes)
    return { kind: 'added' }
  }

  #count(vote: V, by: number): void {
    const tally = this.#tallies.find(({ choice }) => isSame(choice, vote))
    if (tally === undefined) this.#tallies.push({ choice: choiceOf(vote), count: by })
    else tally.count += by
    // Remove empty tallies, or a Byzantine replica could grow the list by voting in ever more regencies.
    if (tally?.count === 0) this.#tallies.splice(this.#tallies.indexOf(tally), 1)
  }

  /** Returns whether the table already holds an identical vote from this replica. */
  hasSame(replica: ReplicaId, vote: V): boolean {
    return this.#votes.get(replica)?.some(({ message }) => isSame(message, vote)) ?? false
  }

  count(choice: Choice): number {
    return this.#tallies.find((tally) => isSame(tally.choice, choice))?.count ?? 0
  }

  /** Returns each choice that received votes in a regency, with its vote count. */
  choices(regency: Regency): readonly (Choice & { readonly count: number })[] {
    return this.#tallies
      .filter(({ choice }) => choice.regency === regency)
      .map(({ choice, count }) => ({ count, ...choice }))
  }

  /** Returns all votes of a regency. */
  of(regency: Regency): readonly Signed<V>[] {
    const found: Signed<V>[] = []
    for (const votes of this.#votes.values()) {
      for (const vote of votes) if (vote.message.regency === regency) found.push(vote)
    }
    return found
  }

  /** Returns `quorum` signatures for a choice, sorted by replica id, or `undefined` if it has too few votes. */
  signatures(choice: Choice, quorum: number): readonly ReplicaSignature[] | undefined {
    if (this.count(choice) < quorum) return undefined
    return this.of(choice.regency)
      .filter(({ message }) => isSame(message, choice))
      .map(({ sender, signature }) => ({ replica: sender, signature }))
      .sort((a, b) => a.replica - b.replica)
      .slice(0, quorum)
  }
}

/** Builds a certificate from the votes for a choice. Returns `undefined` if they do not form a quorum yet. */
export function certificateOf(
  votes: VoteTable<Write> | VoteTable<Accept>,
  view: ViewId,
  height: Height,
  choice: Choice,
  quorum: number,
): Certificate | undefined {
  const signatures = votes.signatures(choice, quorum)
  if (signatures === undefined) return undefined
  const { regency, digest, header } = choice
  const signed = { view, cid: height, regency, digest, signatures }
  return header === undefined ? { kind: 'write', ...signed } : { kind: 'accept', ...signed, header }
}
