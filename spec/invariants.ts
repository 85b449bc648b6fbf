import * as s from './state.ts'
import {
  allOf,
  candidate,
  correct,
  firstHeight,
  genesisView,
  Header,
  lockRegency,
  member,
  Node,
  type NodeTerm,
  Quorum,
  type QuorumTerm,
  quorumView,
  StopData,
  sender,
  sound,
  stopBase,
  stopRegency,
  Value,
  View,
  valueAt,
  viewAt,
  viewOf,
  W,
} from './system.ts'
import {
  and,
  eq,
  type Formula,
  forall,
  Int,
  type Integer,
  implies,
  ite,
  le,
  lt,
  minus,
  not,
  or,
  plus,
  type Sort,
  type Term,
  type Terms,
  within,
} from './tools/logic.ts'

/**
 * The inductive invariant: it holds initially, and every action preserves it. A reader who trusts the solver need not read
 * this file, because a wrong invariant cannot prove a false theorem. `noRival` is the heart of the argument.
 */

type ValueTerm = Term<typeof Value>

const forCorrect = <const Sorts extends readonly Sort[]>(
  sorts: Sorts,
  holds: (n: NodeTerm, ...rest: Terms<Sorts>) => Formula,
): Formula => forall([Node, ...sorts], (n, ...rest) => implies(correct(n), holds(n, ...(rest as Terms<Sorts>))))

/** The node has accepted the value, or may still send that ACCEPT. */
const backs = (n: NodeTerm, r: Integer, h: Integer, v: ValueTerm): Formula =>
  or(s.loggedAccept(n, r, h, v), s.accepted(n, r, h, v))

/** The quorum has decided the value in this regency, or still could. */
const canDecide = (q: QuorumTerm, r: Integer, h: Integer, v: ValueTerm): Formula =>
  allOf(q, (n) => or(le(s.promised(n), r), backs(n, r, h, v)))

const isLostVote = (n: NodeTerm, h: Integer): Formula =>
  and(s.lost(n), le(h, ite(s.bounded(n), s.twoWindowsAbove(s.lostHeight(n)), plus(s.oldReach(n), W))))
const isLostPromise = (n: NodeTerm, r: Integer): Formula =>
  and(s.lost(n), le(r, ite(s.bounded(n), s.lostRegency(n), s.oldInstalled(n))))

/** Unless the height lies below the view, the quorum has accepted it. */
const hasReached = (q: QuorumTerm, view: Term<typeof View>, height: Integer): Formula =>
  implies(
    le(firstHeight(view), height),
    and(
      eq(quorumView(q), view),
      allOf(q, (m) => le(height, s.highestAccept(m))),
    ),
  )
/** Unless the regency is the first, the quorum has requested it. */
const hasRequested = (q: QuorumTerm, view: Term<typeof View>, r: Integer): Formula =>
  implies(
    lt(1, r),
    and(
      eq(quorumView(q), view),
      allOf(q, (m) => le(r, s.sentStop(m))),
    ),
  )

export const INVARIANTS = {
  // Certificates and ledgers follow one chain.

  links: and(
    forall([View], (view) => implies(s.linked(view), sound(view))),
    s.linked(genesisView),
    forCorrect([], (n) => implies(s.entered(n), s.linked(viewOf(n)))),
  ),
  certificates: forall([View, Int, Int, Header], (view, r, k, c) =>
    implies(
      s.certified(view, r, k, c),
      and(within(0, k, s.top()), le(k, s.reach(view)), le(r, s.installed(view)), sound(viewAt(c, plus(k, 1)))),
    ),
  ),
  certifiedValues: forall([View, Int, Int, Header], (view, r, k, c) =>
    implies(s.certified(view, r, k, c), s.agreeUpTo(c, s.chain(), k)),
  ),
  certifiedChain: implies(
    lt(0, s.top()),
    s.certified(quorumView(s.decidedBy(s.top())), s.decidedIn(s.top()), s.top(), s.chain()),
  ),
  heights: and(
    le(0, s.top()),
    forCorrect([], (n) => {
      const isInView = implies(s.entered(n), le(minus(firstHeight(viewOf(n)), 1), s.tip(n)))
      return and(le(0, s.tip(n), s.final(n), s.top()), le(s.final(n), s.reach(viewOf(n))), isInView)
    }),
  ),
  finalValues: forCorrect([], (n) => s.agreeUpTo(s.head(n), s.chain(), s.final(n))),
  decisions: forall(
    [Int],
    (h) => {
      const [q, r, v] = [s.decidedBy(h), s.decidedIn(h), s.decided(h)]
      const isQuorum = and(eq(quorumView(q), viewAt(s.chain(), h)), sound(quorumView(q)), candidate(q, r, h, v))
      return implies(
        within(0, h, s.top()),
        and(
          isQuorum,
          allOf(q, (n) => s.accepted(n, r, h, v)),
        ),
      )
    },
    (h) => [s.decidedBy(h)],
  ),

  // A correct node sends one WRITE per height and regency, so at most one value is prepared.

  writes: forCorrect([Int, Int, Value], (n, r, h, v) =>
    and(
      implies(s.sentWrite(n, r, h, v), and(s.queuedWrite(n, r, h, v), or(le(r, s.syncedRegency(n)), isLostVote(n, h)))),
      implies(
        s.queuedWrite(n, r, h, v),
        and(le(h, plus(s.reach(viewOf(n)), W)), or(le(r, s.loggedRegency(n)), isLostVote(n, h))),
      ),
    ),
  ),
  writesRemembered: forCorrect([Int, Int, Value], (n, r, h, v) => {
    const isBarred = and(le(r, s.barredIn(n)), le(h, plus(s.oldReach(n), W)))
    return implies(
      s.queuedWrite(n, r, h, v),
      or(le(r, s.wroteIn(n, h)), lt(r, s.regency(n)), le(h, s.tip(n)), isBarred, isLostVote(n, h)),
    )
  }),
  writesMarked: forCorrect([Int, Int, Value], (n, r, h, v) =>
    implies(
      and(s.marked(n), s.sentWrite(n, r, h, v)),
      or(le(r, s.markWroteIn(n, h)), lt(r, s.markRegency(n)), le(h, s.tip(n)), isLostVote(n, h)),
    ),
  ),
  oneWrite: forCorrect([Int, Int, Value, Value], (n, r, h, v1, v2) =>
    implies(and(s.queuedWrite(n, r, h, v1), s.queuedWrite(n, r, h, v2)), eq(v1, v2)),
  ),
  locks: forall(
    [View, Int, Int, Value],
    (view, r, h, v) => {
      const q = s.preparedBy(view, r, h)
      return implies(
        s.prepared(view, r, h, v),
        and(
          sound(view),
          eq(quorumView(q), view),
          allOf(q, (n) => s.sentWrite(n, r, h, v)),
        ),
      )
    },
    (view, r, h, v) => [s.prepared(view, r, h, v)],
  ),

  // An ACCEPT is on disk with all open heights below it, so STOPDATA names them.

  accepts: forCorrect([Int, Int, Value], (n, r, h, v) => {
    const view = viewOf(n)
    const isInWindow = and(
      within(0, h, plus(s.top(), W)),
      le(h, plus(s.reach(view), W)),
      eq(viewAt(s.chain(), h), view),
    )
    return implies(backs(n, r, h, v), and(s.prepared(view, r, h, v), le(1, r, s.installed(view)), isInWindow))
  }),
  acceptsLogged: forCorrect([Int, Int, Value], (n, r, h, v) => {
    const isInWindow = le(h, plus(s.tip(n), W))
    return and(
      implies(s.loggedAccept(n, r, h, v), and(le(r, s.recordRegency(n, h)), isInWindow)),
      implies(s.accepted(n, r, h, v), or(and(le(r, s.syncedRecordRegency(n, h)), isInWindow), isLostVote(n, h))),
    )
  }),
  records: forCorrect([Int], (n, h) =>
    and(
      le(s.syncedRecordRegency(n, h), s.recordRegency(n, h)),
      implies(lt(0, s.recordRegency(n, h)), s.prepared(viewOf(n), s.recordRegency(n, h), h, s.recordValue(n, h))),
      implies(
        lt(0, s.syncedRecordRegency(n, h)),
        s.prepared(viewOf(n), s.syncedRecordRegency(n, h), h, s.syncedRecordValue(n, h)),
      ),
    ),
  ),
  cumulative: and(
    ...[s.recordRegency, s.syncedRecordRegency].map((record) =>
      forCorrect([Int, Int], (n, low, high) =>
        implies(within(s.tip(n), low, high), le(record(n, high), record(n, low))),
      ),
    ),
  ),
  headers: forCorrect([Int, Int, Header], (n, r, k, c) => {
    const isFinal = (h: Integer): Formula => and(le(h, s.top()), eq(valueAt(c, h), s.decided(h)))
    const covered = forall(
      [Int],
      (h) => implies(within(0, h, k), or(s.accepted(n, r, h, valueAt(c, h)), isFinal(h))),
      (h) => [valueAt(c, h)],
    )
    return implies(
      s.sentAccept(n, r, k, c),
      and(within(0, k, s.highestAccept(n)), le(r, s.installed(viewOf(n))), covered),
    )
  }),
  stopData: forall([StopData], (d) => {
    const n = sender(d)
    return implies(
      correct(n),
      and(
        implies(s.sentStopData(d), and(s.queuedStopData(d), le(stopRegency(d), s.promised(n)))),
        implies(s.queuedStopData(d), or(s.sentStopData(d), le(stopRegency(d), s.loggedRegency(n)))),
      ),
    )
  }),
  locksNamed: forall([StopData, Int, Int, Int, Value], (d, r, low, high, v) =>
    implies(
      and(
        s.queuedStopData(d),
        correct(sender(d)),
        lt(r, stopRegency(d)),
        within(stopBase(d), low, high),
        backs(sender(d), r, high, v),
      ),
      le(r, lockRegency(d, low)),
    ),
  ),

  /** Once a correct node votes for a value, no other value can be decided at that height in a lower regency. */
  noRival: forall(
    [Node, Int, Int, Value, Quorum, Int, Value],
    (n, later, h, v, q, r, rival) =>
      implies(
        and(
          correct(n),
          s.queuedWrite(n, later, h, v),
          eq(quorumView(q), viewOf(n)),
          candidate(q, r, h, rival),
          le(1, r),
          lt(r, later),
          not(eq(v, rival)),
        ),
        not(canDecide(q, r, h, rival)),
      ),
    (n, later, h, v, q, r, rival) => [s.queuedWrite(n, later, h, v), candidate(q, r, h, rival)],
  ),

  // Answers bound what a node has forgotten.

  regencies: forCorrect([], (n) => {
    const highest = s.installed(viewOf(n))
    return and(
      le(0, s.syncedRegency(n), s.loggedRegency(n), s.regency(n)),
      le(1, s.regency(n), highest),
      le(1, s.markRegency(n), highest),
      le(s.promised(n), highest),
      or(le(s.promised(n), s.syncedRegency(n)), isLostPromise(n, s.promised(n))),
    )
  }),
  stops: forCorrect([], (n) => {
    const next = plus(s.installed(viewOf(n)), 1)
    const isKept = or(le(s.sentStop(n), s.syncedStop(n)), isLostPromise(n, minus(s.sentStop(n), 1)))
    return and(le(s.syncedStop(n), s.loggedStop(n), next), le(s.sentStop(n), next), isKept)
  }),
  highestAccepts: forCorrect([], (n) => {
    const h = s.highestAccept(n)
    return and(
      le(h, plus(s.reach(viewOf(n)), W)),
      le(h, plus(s.highestTip(), W)),
      or(le(h, plus(s.tip(n), W)), isLostVote(n, h)),
    )
  }),
  progress: forall([View], (view) =>
    and(
      le(minus(firstHeight(view), 1), s.reach(view)),
      le(1, s.installed(view)),
      hasReached(s.reachBy(view), view, s.reach(view)),
      hasRequested(s.installedBy(view), view, s.installed(view)),
    ),
  ),
  oldProgress: forCorrect([], (n) =>
    and(
      le(s.oldReach(n), s.reach(viewOf(n))),
      le(s.oldInstalled(n), s.installed(viewOf(n))),
      hasReached(s.oldReachBy(n), viewOf(n), s.oldReach(n)),
      hasRequested(s.oldInstalledBy(n), viewOf(n), s.oldInstalled(n)),
    ),
  ),
  answers: forCorrect([Node, Int, Int], (n, m, h, g) =>
    implies(
      and(s.answered(n, m, h, g), correct(m), eq(viewOf(m), viewOf(n))),
      and(
        le(minus(firstHeight(viewOf(n)), 1), h),
        le(1, g),
        implies(member(m, s.oldReachBy(n)), le(s.oldReach(n), plus(h, W))),
        implies(member(m, s.oldInstalledBy(n)), le(s.oldInstalled(n), g)),
      ),
    ),
  ),
  bar: forCorrect([], (n) => implies(s.barKnown(n), le(s.oldReach(n), plus(s.barHeight(n), W)))),

  // Every block up to the highest tip has a keeper, and the rest are within one window.

  tips: and(
    le(0, s.highestTip()),
    le(s.top(), plus(s.highestTip(), W)),
    forCorrect([], (n) => le(s.tip(n), s.highestTip())),
  ),
  kept: forall([Int], (h) => implies(within(0, h, s.highestTip()), s.isKept(h))),

  // A node's disk keeps what it has stored or accepted.

  blocksStored: forCorrect([Int], (n, h) =>
    implies(within(0, h, s.tip(n)), or(s.holds(n, h), s.discarded(n, h), s.skipped(n, h))),
  ),
  acceptsStored: forCorrect([Int, Int, Value], (n, r, h, v) =>
    implies(s.accepted(n, r, h, v), or(le(r, s.syncedRecordRegency(n, h)), s.discarded(n, h))),
  ),
} satisfies Record<string, Formula>
