import {
  and,
  Bool,
  declare,
  eq,
  type Formula,
  forall,
  Int,
  implies,
  le,
  minus,
  not,
  sort,
  type Term,
  within,
} from './tools/logic.ts'

/**
 * What never changes: replicas, views, quorums and headers, with the axioms about them. Read this file first, then
 * state.ts, the actions, theorems.ts and invariants.ts. docs/explanation/proof.md summarizes the result.
 */

/**
 * One replica's membership in one view. Each view starts with a new core and a new log (rule V3), so a replica that
 * serves in three views is three nodes. Byzantine nodes have no state: they count as having sent every message.
 */
export const Node = sort('Node')
export const View = sort('View')
/** At least Q members of one view. */
export const Quorum = sort('Quorum')
/** What a leader proposes for a height. */
export const Value = sort('Value')
/** A header hash. It commits to the values of its height and of all lower ones. */
export const Header = sort('Header')
/** One STOPDATA message. A node may sign several for one regency. */
export const StopData = sort('StopData')
export const Sync = sort('Sync')

export type NodeTerm = Term<typeof Node>
export type QuorumTerm = Term<typeof Quorum>
export type HeaderTerm = Term<typeof Header>

/** The window: how many heights may be open at once. */
export const W = declare('W', [], Int)()

/** The node follows the rules, and nobody else ever uses its key. It may crash, and lose its disk. */
export const correct = declare('correct', [Node], Bool)
export const viewOf = declare('viewOf', [Node], View)
export const genesisView = declare('genesisView', [], View)()
export const firstHeight = declare('firstHeight', [View], Int)
/** At most f members of the view are Byzantine. An attacker can make up any number of views that are not sound. */
export const sound = declare('sound', [View], Bool)

export const quorumView = declare('quorumView', [Quorum], View)
export const member = declare('member', [Node, Quorum], Bool)
/** A correct node in both quorums. */
export const common = declare('common', [Quorum, Quorum], Node)

export const valueAt = declare('valueAt', [Header, Int], Value)
/** The view that orders a height, according to the blocks below a header. */
export const viewAt = declare('viewAt', [Header, Int], View)
/** A height at which two chains differ, and which explains why they disagree about a view. */
export const differAt = declare('differAt', [Header, Header, Int], Int)

export const sender = declare('sender', [StopData], Node)
export const stopRegency = declare('stopRegency', [StopData], Int)
export const stopBase = declare('stopBase', [StopData], Int)
/** The regency of the lock that a STOPDATA names at a height, or 0. */
export const lockRegency = declare('lockRegency', [StopData, Int], Int)
export const syncQuorum = declare('syncQuorum', [Sync], Quorum)
export const stopDataIn = declare('stopDataIn', [Sync, Node], StopData)

/** Always true. It only shows the solver which quorum might decide which value. */
export const candidate = declare('candidate', [Quorum, Int, Int, Value], Bool)

/** A quorum's messages prove something only about its correct members. */
export const allOf = (quorum: QuorumTerm, holds: (node: NodeTerm) => Formula): Formula =>
  forall(
    [Node],
    (node) => implies(and(member(node, quorum), correct(node)), holds(node)),
    (node) => [member(node, quorum)],
  )

export const AXIOMS = {
  window: le(1, W),
  views: and(
    sound(genesisView),
    eq(firstHeight(genesisView), 1),
    forall([View], (view) => le(1, firstHeight(view))),
  ),
  members: forall(
    [Node, Quorum],
    (n, q) => implies(member(n, q), eq(viewOf(n), quorumView(q))),
    (n, q) => [member(n, q)],
  ),
  /** quorums.ts derives this from the sizes, for every number of replicas. */
  intersection: forall(
    [Quorum, Quorum],
    (q1, q2) => {
      const node = common(q1, q2)
      const areOfSoundView = and(eq(quorumView(q1), quorumView(q2)), sound(quorumView(q1)))
      return implies(areOfSoundView, and(correct(node), member(node, q1), member(node, q2)))
    },
    (q1, q2) => [quorumView(q1), quorumView(q2)],
  ),
  /** Execution is deterministic, and a change in block h takes effect at h + W + 1 (rule V1). */
  determinism: forall(
    [Header, Header, Int],
    (c1, c2, h) => {
      const cause = differAt(c1, c2, h)
      const isExplained = and(within(0, cause, minus(minus(h, W), 1)), not(eq(valueAt(c1, cause), valueAt(c2, cause))))
      return implies(not(eq(viewAt(c1, h), viewAt(c2, h))), isExplained)
    },
    (c1, c2, h) => [viewAt(c1, h), viewAt(c2, h)],
  ),
  hint: forall([Quorum, Int, Int, Value], candidate, (q, r, h, v) => [candidate(q, r, h, v)]),
} satisfies Record<string, Formula>
