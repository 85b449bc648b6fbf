import * as s from './state.js'
import { allOf, correct, Header, Node, quorumView, sound, View, valueAt } from './system.js'
import { and, eq, type Formula, forall, Int, implies, le, lt, not, or, within } from './tools/logic.js'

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
   * Every certified block survives a crash of all replicas, because this mentions only synced state. Either a correct
   * ledger has it, unless a correct node pruned it or lost that ledger. Or no correct ledger has reached it yet, and it is
   * in the log of every correct member of a quorum that still has its disk.
   */
  durability: forall([View, Int, Int, Header, Int], (view, r, k, c, h) => {
    const isInLedger = and(correct(s.keeper(h)), s.holds(s.keeper(h), h))
    const isInLogs = allOf(s.decidedBy(h), (n) =>
      implies(
        not(s.lost(n)),
        and(lt(s.tip(n), h), lt(0, s.syncedRecordRegency(n, h)), eq(s.syncedRecordValue(n, h), valueAt(c, h))),
      ),
    )
    return implies(
      and(s.certified(view, r, k, c), within(0, h, k)),
      or(isInLedger, s.discarded(h), and(sound(quorumView(s.decidedBy(h))), isInLogs)),
    )
  }),
} satisfies Record<string, Formula>
