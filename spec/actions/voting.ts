import * as s from '../state.ts'
import {
  allOf,
  Header,
  lockRegency,
  Node,
  type NodeTerm,
  Quorum,
  quorumView,
  Sync,
  sender,
  sound,
  stopBase,
  stopDataIn,
  stopRegency,
  syncQuorum,
  Value,
  valueAt,
  viewAt,
  viewOf,
  W,
} from '../system.ts'
import { action, spare } from '../tools/action.ts'
import {
  and,
  assign,
  eq,
  type Formula,
  forall,
  Int,
  type Integer,
  implies,
  ite,
  le,
  lt,
  max,
  not,
  or,
  plus,
  set,
  setRow,
  type Term,
  within,
} from '../tools/logic.ts'

/**
 * WRITE and ACCEPT. There is no PROPOSE and no leader: a node may vote for any value that the rules allow, which covers
 * whatever a leader proposes. In every action, `n` is a correct node.
 */

/** The SYNC has a STOPDATA for this regency from each member of a quorum of the node's view. */
export const isSyncFor = (sync: Term<typeof Sync>, n: NodeTerm, r: Integer): Formula =>
  and(
    eq(quorumView(syncQuorum(sync)), viewOf(n)),
    allOf(syncQuorum(sync), (m) => {
      const d = stopDataIn(sync, m)
      return and(s.sentStopData(d), eq(sender(d), m), eq(stopRegency(d), r))
    }),
  )

/**
 * A node decides to send WRITE(h, v). Above regency 1, it checks the height against a SYNC with the base `base` and the
 * first gap `gap`. Below the gap, `highest` is the highest regency of a lock at h.
 */
export const write = action(
  'write',
  { n: Node, h: Int, v: Value, sync: Sync, base: Int, gap: Int, highest: Int },
  ({ n, h, v, sync, base, gap, highest }) => {
    const r = s.regency(n)
    const afterChange = (formula: Formula): Formula => implies(lt(1, r), formula)
    const ifBound = (formula: Formula): Formula => afterChange(implies(lt(h, gap), formula))
    const inAllStopData = (holds: (d: ReturnType<typeof stopDataIn>) => Formula): Formula =>
      allOf(syncQuorum(sync), (m) => holds(stopDataIn(sync, m)))
    return {
      guards: {
        'V3: it has entered its view': s.entered(n),
        'N2: the height is not final': lt(s.final(n), h),
        'N2: the height is in the window': le(h, plus(s.final(n), W)),
        'N2a: one WRITE per height and regency': lt(s.wroteIn(n, h), r),
        'D3: it is not barred': s.isAboveBar(n, s.final(n)),
        'T2: it is above its lost votes': s.isAboveLostVotes(n, s.final(n)),
        'R6: it has a SYNC': afterChange(isSyncFor(sync, n, r)),
        'R7: the base is the highest one': afterChange(inAllStopData((d) => le(stopBase(d), base))),
        'R7: the height is above the base': afterChange(lt(base, h)),
        'R7: nobody has a lock at the gap': afterChange(
          and(
            lt(base, gap),
            inAllStopData((d) => eq(lockRegency(d, gap), 0)),
          ),
        ),
        'R7: the highest lock counts': ifBound(inAllStopData((d) => le(lockRegency(d, h), highest))),
        'R6: that lock is proven, and for this value': ifBound(s.prepared(viewOf(n), highest, h, v)),
      },
      spare: {
        'V1: its view orders the height': spare(
          'Such a WRITE could never lead to an ACCEPT.',
          eq(viewAt(s.head(n), h), viewOf(n)),
        ),
        'R4: that lock is from an earlier regency': spare(
          'A later lock would bind a safe value too.',
          ifBound(lt(highest, r)),
        ),
        'T2: it keeps its lost promises': spare('STOPDATA is a promise about ACCEPTs only.', s.keepsLostPromises(n)),
      },
      effects: [set(s.queuedWrite, [n, r, h, v], true), set(s.wroteIn, [n, h], r), set(s.loggedRegency, [n], r)],
    }
  },
)

/** The WRITE leaves, perhaps much later. It has no record of its own. */
export const sendWrite = action('send WRITE', { n: Node, r: Int, h: Int, v: Value }, ({ n, r, h, v }) => ({
  guards: {
    'N2a: it has decided to': s.queuedWrite(n, r, h, v),
    'D3: the regency is synced': le(r, s.syncedRegency(n)),
    'D4: no mark is in force': not(s.marked(n)),
  },
  effects: [set(s.sentWrite, [n, r, h, v], true)],
}))

/** Anybody collects a quorum of WRITEs. */
export const prepare = action('prepare', { q: Quorum, r: Int, h: Int, v: Value }, ({ q, r, h, v }) => ({
  guards: {
    'V5: the view is proven': s.linked(quorumView(q)),
    'N3: a quorum has sent matching WRITEs': allOf(q, (m) => s.sentWrite(m, r, h, v)),
  },
  effects: [set(s.prepared, [quorumView(q), r, h, v], true), set(s.preparedBy, [quorumView(q), r, h], q)],
}))

/** A node appends the ACCEPT record for one height. */
export const logAccept = action('log ACCEPT', { n: Node, h: Int, v: Value }, ({ n, h, v }) => {
  const r = s.regency(n)
  return {
    guards: {
      'V1: its view orders the height': eq(viewAt(s.head(n), h), viewOf(n)),
      'N5: the height is in the window above the tip': within(s.tip(n), h, plus(s.tip(n), W)),
      'N5: the value is prepared in this regency': s.prepared(viewOf(n), r, h, v),
      'N5: it has accepted all lower open heights in this regency': forall([Int], (x) =>
        implies(lt(s.tip(n), x, h), eq(s.recordRegency(n, x), r)),
      ),
      'R1: it has no record from a later regency': le(s.recordRegency(n, h), r),
      'T2: it keeps its lost promises': s.keepsLostPromises(n),
    },
    spare: {
      'V3: it has entered its view': spare('A value is prepared only in a proven view.', s.entered(n)),
      'D3: it is not barred': spare('Only one value can be prepared in a regency.', s.isAboveBar(n, s.final(n))),
      'T2: it is above its lost votes': spare(
        'Only one value can be prepared in a regency.',
        s.isAboveLostVotes(n, s.final(n)),
      ),
    },
    effects: [set(s.loggedAccept, [n, r, h, v], true), set(s.recordRegency, [n, h], r), set(s.recordValue, [n, h], v)],
  }
})

/**
 * ACCEPT(r, k, c) leaves, perhaps after the node has entered a later regency. The node executed the header c on its final
 * blocks up to the height `floor`, and on its accepted values above.
 */
export const sendAccept = action(
  'send ACCEPT',
  { n: Node, r: Int, k: Int, c: Header, floor: Int },
  ({ n, r, k, c, floor }) => {
    const isCovered = (h: Integer): Formula => within(floor, h, k)
    const isLogged = (h: Integer): Formula => s.loggedAccept(n, r, h, valueAt(c, h))
    return {
      guards: {
        'N4: the header extends its final blocks': and(le(floor, s.final(n)), s.agreeUpTo(c, s.head(n), floor)),
        'N5: it has logged this height': isLogged(k),
        'N5: it has logged the lower heights': forall([Int], (h) => implies(isCovered(h), isLogged(h))),
        'N5: the records are synced': forall([Int], (h) => implies(isCovered(h), le(r, s.syncedRecordRegency(n, h)))),
      },
      effects: [
        set(s.sentAccept, [n, r, k, c], true),
        setRow(s.accepted, n, (y, h, v) =>
          or(s.accepted(n, y, h, v), and(eq(y, r), isCovered(h), eq(v, valueAt(c, h)))),
        ),
        set(s.highestAccept, [n], max(s.highestAccept(n), k)),
      ],
    }
  },
)

/** Anybody collects a quorum of ACCEPTs. */
export const certify = action('certify', { q: Quorum, r: Int, k: Int, c: Header }, ({ q, r, k, c }) => {
  const view = quorumView(q)
  const isNew = (h: Integer): Formula => within(s.top(), h, k)
  return {
    guards: {
      'V5: the view is proven': s.linked(view),
      'N6: a quorum has sent matching ACCEPTs': allOf(q, (m) => s.sentAccept(m, r, k, c)),
      // This is the threat model, which no code can check.
      'V1: the organizations elect only sound views': sound(viewAt(c, plus(k, 1))),
    },
    effects: [
      set(s.certified, [view, r, k, c], true),
      set(s.top, [], max(s.top(), k)),
      set(s.chain, [], ite(lt(s.top(), k), c, s.chain())),
      assign(s.decidedIn, (h) => ite(isNew(h), r, s.decidedIn(h))),
      assign(s.decidedBy, (h) => ite(isNew(h), q, s.decidedBy(h))),
      set(s.reach, [view], max(s.reach(view), k)),
      set(s.reachBy, [view], ite(lt(s.reach(view), k), q, s.reachBy(view))),
    ],
  }
})
