import * as s from '../state.ts'
import { allOf, Node, type NodeTerm, Quorum, quorumView, sender, viewOf } from '../system.ts'
import { action, spare } from '../tools/action.ts'
import { type Assignment, and, assign, Bool, eq, Int, ite, le, lt, max, not, or, set, setRow } from '../tools/logic.ts'

/** The disk, crashes, orderly stops and lost disks. A node that is down is one that takes no step. */

const syncLog = (n: NodeTerm): Assignment[] => [
  set(s.syncedRegency, [n], s.loggedRegency(n)),
  set(s.syncedStop, [n], s.loggedStop(n)),
  setRow(s.syncedRecordRegency, n, (h) => s.recordRegency(n, h)),
  setRow(s.syncedRecordValue, n, (h) => s.recordValue(n, h)),
]

/** The log so far reaches the disk. This can happen between any two appends, so a crash may keep any prefix of the log. */
export const sync = action('sync', { n: Node }, ({ n }) => ({ guards: {}, effects: syncLog(n) }))

/** Every new process has lost its queued messages, its bar's H, and its connections with the answers in them. */
const newProcess = (n: NodeTerm): Assignment[] => [
  setRow(s.queuedWrite, n, (r, h, v) => s.sentWrite(n, r, h, v)),
  assign(s.queuedStopData, (d) => ite(eq(sender(d), n), s.sentStopData(d), s.queuedStopData(d))),
  set(s.barKnown, [n], false),
  setRow(s.answered, n, () => false),
  set(s.oldReach, [n], s.reach(viewOf(n))),
  set(s.oldReachBy, [n], s.reachBy(viewOf(n))),
  set(s.oldInstalled, [n], s.installed(viewOf(n))),
  set(s.oldInstalledBy, [n], s.installedBy(viewOf(n))),
]

const readDisk = (n: NodeTerm): Assignment[] => [
  set(s.final, [n], s.tip(n)),
  set(s.loggedRegency, [n], s.syncedRegency(n)),
  set(s.loggedStop, [n], s.syncedStop(n)),
  setRow(s.loggedAccept, n, (r, h, v) => and(s.loggedAccept(n, r, h, v), le(r, s.syncedRecordRegency(n, h)))),
  setRow(s.recordRegency, n, (h) => s.syncedRecordRegency(n, h)),
  setRow(s.recordValue, n, (h) => s.syncedRecordValue(n, h)),
]

/** A node crashes and restarts, barred in the regency of its log (rule D3). The bounds of a lost disk may not have been synced. */
export const crash = action('crash', { n: Node, keepsBounds: Bool }, ({ n, keepsBounds }) => ({
  guards: {},
  effects: [
    ...newProcess(n),
    ...readDisk(n),
    set(s.regency, [n], max(1, s.syncedRegency(n))),
    setRow(s.wroteIn, n, () => 0),
    set(s.barredIn, [n], s.syncedRegency(n)),
    set(s.bounded, [n], and(s.bounded(n), keepsBounds)),
  ],
}))

/** An orderly stop syncs the mark. The next process may resend the WRITEs in it, so they count as sent. */
export const mark = action('log the mark', { n: Node }, ({ n }) => ({
  guards: { 'D4: its ledger is above its bar': s.isAboveBar(n, s.tip(n)) },
  effects: [
    ...syncLog(n),
    set(s.marked, [n], true),
    set(s.markRegency, [n], s.regency(n)),
    setRow(s.markWroteIn, n, (h) => s.wroteIn(n, h)),
    setRow(s.sentWrite, n, (r, h, v) => s.queuedWrite(n, r, h, v)),
  ],
}))

export const resume = action('restart from the mark', { n: Node }, ({ n }) => ({
  guards: { 'D4: the mark is the last record': s.marked(n) },
  effects: [
    ...newProcess(n),
    ...readDisk(n),
    set(s.regency, [n], max(s.markRegency(n), s.syncedRegency(n))),
    setRow(s.wroteIn, n, (h) => s.markWroteIn(n, h)),
    set(s.barredIn, [n], 0),
  ],
}))

/** A later record reaches the disk. */
export const voidMark = action('void the mark', { n: Node }, ({ n }) => ({
  guards: {},
  effects: [set(s.marked, [n], false)],
}))

/** A node restarts with an empty disk, and knows it. Any number of nodes may do so, any number of times. */
export const loseDisk = action('lose the disk', { n: Node }, ({ n }) => ({
  guards: {},
  effects: [
    ...newProcess(n),
    ...[s.tip, s.final, s.loggedRegency, s.loggedStop, s.syncedRegency, s.syncedStop, s.barredIn].map((it) =>
      set(it, [n], 0),
    ),
    ...[s.recordRegency, s.syncedRecordRegency, s.wroteIn].map((it) => setRow(it, n, () => 0)),
    ...[s.entered, s.marked, s.bounded].map((it) => set(it, [n], false)),
    setRow(s.loggedAccept, n, () => false),
    setRow(s.holds, n, () => false),
    setRow(s.discarded, n, (h) => or(s.discarded(n, h), s.holds(n, h), lt(0, s.syncedRecordRegency(n, h)))),
    set(s.regency, [n], 1),
    set(s.lost, [n], true),
  ],
}))

/** A node sends its status with a final height and a requested regency. It may arrive at any time before `to` restarts. */
export const answer = action('answer', { n: Node, to: Node, h: Int, g: Int }, ({ n, to, h, g }) => ({
  guards: {
    'V3: it has entered its view': s.entered(n),
    'T2: an answer counts only from a node that is above its lost votes': s.isAboveLostVotes(n, s.final(n)),
    'D3: it reports its final height': le(s.final(n), h),
    'T2: it reports its regency and its request': and(le(s.regency(n), g), le(s.loggedStop(n), g)),
    'T2: it reports more than G': or(not(s.lost(n)), lt(s.lostRegency(n), g)),
  },
  effects: [setRow(s.answered, to, (m, x, y) => or(s.answered(to, m, x, y), and(eq(m, n), le(h, x), le(g, y))))],
}))

/** A node takes H and G from the answers of a quorum, for its bar and for a lost disk. */
export const conclude = action('conclude', { n: Node, q: Quorum, h: Int, g: Int }, ({ n, q, h, g }) => ({
  guards: {
    'V3: it has entered its view': s.entered(n),
    'D3: a quorum has answered with at most H and G': and(
      eq(quorumView(q), viewOf(n)),
      allOf(q, (m) => s.answered(n, m, h, g)),
    ),
  },
  spare: {
    'D3: its own ledger counts': spare(
      'The code starts a new core after a snapshot, without new connections.',
      le(s.tip(n), h),
    ),
  },
  effects: [
    set(s.barKnown, [n], true),
    set(s.barHeight, [n], h),
    set(s.bounded, [n], s.lost(n)),
    set(s.lostHeight, [n], ite(s.bounded(n), s.lostHeight(n), h)),
    set(s.lostRegency, [n], ite(s.bounded(n), s.lostRegency(n), g)),
  ],
}))
