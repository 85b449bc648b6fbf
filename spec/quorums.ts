import { and, declare, divide, type Formula, Int, type Integer, implies, le, lt, minus, plus } from './tools/logic.ts'

/** The sizes of `quorumOf` in src/protocol/types/quorum.ts. A test compares the two for every permitted n. */
export function sizesOf(n: Integer): Readonly<Record<'f' | 'votes' | 'join' | 'stopData', Integer>> {
  const f = divide(minus(n, 1), 3)
  return { f, votes: divide(plus(n, f, 2), 2), join: plus(f, 1), stopData: minus(n, f) }
}

const n = declare('n', [], Int)()
const { f, votes, join, stopData } = sizesOf(n)
/** Two sets of a and b out of n members share at least a + b - n. */
const overlap = (a: Integer, b: Integer): Integer => minus(plus(a, b), n)

/** Justifies the abstract quorums of system.ts, for every number of replicas. */
export const QUORUM_FACTS: Readonly<Record<string, Formula>> = {
  'two quorums share a correct replica': implies(le(1, n), lt(f, overlap(votes, votes))),
  'the STOPDATA of a SYNC are a quorum': implies(le(1, n), and(le(votes, stopData), lt(f, overlap(votes, stopData)))),
  'a correct replica is among those that a replica joins': implies(le(1, n), and(lt(f, join), le(join, n))),
}
