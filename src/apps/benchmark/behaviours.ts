import { quorumOf } from '../../protocol/types/quorum.ts'

/**
 * The attacks that a run's faulty replicas can perform. docs/how-to/benchmark.md describes them, and attacker/
 * implements them.
 */
export const BEHAVIOURS = ['silent', 'equivocate', 'paced-leader', 'censor-lane', 'withhold', 'flood'] as const

export type Behaviour = (typeof BEHAVIOURS)[number]

/** The control run, for comparison. As in an attack, the chosen replicas get no clients, but they behave correctly. */
export const CONTROL = 'none'

/** Returns the ids of the replicas to make faulty: 1 to f, which are the first f leaders. */
export const faultyOf = (replicas: number): readonly number[] =>
  Array.from({ length: quorumOf(replicas).f }, (_, i) => i + 1)
