import * as s from './state.ts'
import { allOf, correct, Header, Node, type NodeTerm, quorumView, sound, View, valueAt } from './system.ts'
import {
  type Assignment,
  after,
  and,
  eq,
  type Formula,
  forall,
  Int,
  implies,
  ite,
  le,
  lt,
  or,
  within,
} from './tools/logic.ts'

/** What holds in every reachable state. The solver derives each theorem from the invariant. */
export const THEOREMS = {
  /**
   * No two certificates imply different values at one height, whatever their views and regencies. This covers a light
   * client, which accepts a certificate only from a view that links have proven.
   */
  agreement: forall([View, Int, Int, Header, View, Int, Int, Header, Int], (view1, r1, k1, c1, view2, r2, k2, c2, h) =>
    implies(
      and(s.certified(view1, r1, k1, c1), s.certified(view2, r2, k2, c2), le(1, h), le(h, k1), le(h, k2)),
      eq(valueAt(c1, h), valueAt(c2, h)),
    ),
  ),

  /** A correct node's ledger, and its final blocks above the ledger, are a prefix of a certified chain. */
  ledgers: forall([Node, Int], (n, h) => {
    const [top, chain] = [s.top(), s.chain()]
    const isCertified = s.certified(quorumView(s.decidedBy(top)), s.decidedIn(top), top, chain)
    const isPrefix = and(isCertified, le(h, top), eq(valueAt(s.head(n), h), valueAt(chain, h)))
    return implies(correct(n), and(le(s.tip(n), s.final(n)), implies(within(0, h, s.final(n)), isPrefix)))
  }),

  /**
   * Each correct member of the deciding quorum has a certified block in its log or its ledger, unless that member
   * discarded it or skipped it with a snapshot. This mentions only synced state, so it survives a crash of all replicas.
   */
  durability: forall([View, Int, Int, Header, Int], (view, r, k, c, h) => {
    const isInLog = (n: NodeTerm): Formula =>
      and(lt(0, s.syncedRecordRegency(n, h)), eq(s.syncedRecordValue(n, h), valueAt(c, h)))
    const isInLedger = (n: NodeTerm): Formula => and(s.holds(n, h), eq(valueAt(s.head(n), h), valueAt(c, h)))
    // The log counts only above the tip, because compaction drops the rest.
    const isOnEachDisk = allOf(s.decidedBy(h), (n) =>
      or(s.discarded(n, h), ite(lt(s.tip(n), h), isInLog(n), or(isInLedger(n), s.skipped(n, h)))),
    )
    return implies(
      and(s.certified(view, r, k, c), within(0, h, k)),
      and(sound(quorumView(s.decidedBy(h))), isOnEachDisk),
    )
  }),

  /** Snapshots cannot make every node skip a block: no correct ledger passes it before a correct node has stored it. */
  snapshots: forall([Node, Int], (n, h) => implies(and(correct(n), within(0, h, s.tip(n))), s.isKept(h))),
} satisfies Record<string, Formula>

/** A step of `actor` excuses no other node from durability. A step that has no actor excuses nobody. */
export function excusesOnly(actor: NodeTerm | undefined, effects: readonly Assignment[]): Formula {
  return forall([Node, Int], (n, h) => {
    const isExcused = or(s.discarded(n, h), s.skipped(n, h))
    return implies(after(effects, isExcused) as Formula, or(isExcused, actor !== undefined && eq(n, actor)))
  })
}
