import * as s from '../state.ts'
import {
  allOf,
  correct,
  Header,
  lockRegency,
  Node,
  Quorum,
  quorumView,
  StopData,
  Sync,
  sender,
  stopBase,
  stopRegency,
  viewOf,
  W,
} from '../system.ts'
import { action, spare } from '../tools/action.ts'
import { and, eq, forall, Int, implies, ite, le, lt, max, not, or, plus, set, within } from '../tools/logic.ts'
import { isSyncFor } from './voting.ts'

/** Leader changes. There are no clocks, so a node may request one at any time. */

/** A node logs its request for a regency. If it joins f + 1 others, `other` is a correct one of them. */
export const logStop = action('log STOP', { n: Node, r: Int, other: Node }, ({ n, r, other }) => ({
  guards: {
    'R2: it requests the next regency, or joins f + 1 others': or(
      le(r, plus(s.regency(n), 1)),
      and(correct(other), eq(viewOf(other), viewOf(n)), le(r, s.sentStop(other))),
    ),
  },
  effects: [set(s.loggedStop, [n], max(s.loggedStop(n), r))],
}))

export const sendStop = action('send STOP', { n: Node, r: Int }, ({ n, r }) => ({
  guards: { 'T2: the request is synced': le(r, s.syncedStop(n)) },
  effects: [set(s.sentStop, [n], max(s.sentStop(n), r))],
}))

export const install = action('install a regency', { n: Node, r: Int, q: Quorum }, ({ n, r, q }) => {
  const view = viewOf(n)
  return {
    guards: {
      'R1: the regency is higher': lt(s.regency(n), r),
      'R1: a quorum has requested it': and(
        eq(quorumView(q), view),
        allOf(q, (m) => le(r, s.sentStop(m))),
      ),
    },
    effects: [
      set(s.regency, [n], r),
      set(s.installed, [view], max(s.installed(view), r)),
      set(s.installedBy, [view], ite(lt(s.installed(view), r), q, s.installedBy(view))),
    ],
  }
})

/** A node that missed the STOPs learns of a regency from its SYNC, or from a certificate. */
export const catchUp = action(
  'catch up with a regency',
  { n: Node, r: Int, sync: Sync, k: Int, c: Header },
  ({ n, r, sync, k, c }) => ({
    guards: {
      'V3: it has entered its view': s.entered(n),
      'R1: the regency is higher': lt(s.regency(n), r),
      'N6: a SYNC or a certificate proves the regency': or(isSyncFor(sync, n, r), s.certified(viewOf(n), r, k, c)),
    },
    effects: [set(s.regency, [n], r)],
  }),
)

export const logRegency = action('log the regency', { n: Node }, ({ n }) => ({
  guards: {},
  effects: [set(s.loggedRegency, [n], s.regency(n))],
}))

/** A node decides to send STOPDATA. It may name locks that are only in memory too, as long as they are no older. */
export const stopData = action('promise', { n: Node, d: StopData }, ({ n, d }) => ({
  guards: {
    'R1: it is its own, for its regency': and(eq(sender(d), n), eq(stopRegency(d), s.regency(n))),
    'D1: the base is the tip': eq(stopBase(d), s.tip(n)),
    'R4: it names its accepted locks': forall([Int], (h) =>
      implies(within(s.tip(n), h, plus(s.tip(n), W)), le(s.recordRegency(n, h), lockRegency(d, h))),
    ),
    'T2: its ledger is above its lost votes': s.isAboveLostVotes(n, s.tip(n)),
  },
  spare: {
    'T2: the regency is above its lost promises': spare(
      'A leader must not send two SYNCs for one regency.',
      or(not(s.lost(n)), lt(s.lostRegency(n), s.regency(n))),
    ),
    'D3: the regency is above its bar': spare(
      'A leader must not send two SYNCs for one regency.',
      lt(s.barredIn(n), s.regency(n)),
    ),
  },
  effects: [set(s.queuedStopData, [d], true), set(s.loggedRegency, [n], s.regency(n))],
}))

export const sendStopData = action('send STOPDATA', { n: Node, d: StopData }, ({ n, d }) => ({
  guards: {
    'R1: it has decided to': and(eq(sender(d), n), s.queuedStopData(d)),
    'R1: the regency is synced': le(stopRegency(d), s.syncedRegency(n)),
  },
  effects: [set(s.sentStopData, [d], true), set(s.promised, [n], max(s.promised(n), stopRegency(d)))],
}))
