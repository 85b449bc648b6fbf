import { quorumOf } from '../../protocol/types/quorum.js'

/** What the faulty replicas of a run may do. docs/how-to/benchmark.md describes them, and attacker/ implements them. */
export const BEHAVIOURS = ['silent', 'equivocate', 'paced-leader', 'censor-lane', 'withhold', 'flood'] as const

export type Behaviour = (typeof BEHAVIOURS)[number]

/** The run to compare with. The same replicas get no clients, but they are correct. */
export const CONTROL = 'none'

/** Returns the f replicas that lead first. */
export const faultyOf = (replicas: number): readonly number[] =>
  Array.from({ length: quorumOf(replicas).f }, (_, i) => i + 1)
