import * as s from '../state.ts'
import { correct, firstHeight, genesisView, Header, Node, type NodeTerm, View, viewAt, viewOf, W } from '../system.ts'
import { action } from '../tools/action.ts'
import {
  type Assignment,
  and,
  assign,
  eq,
  Int,
  type Integer,
  ite,
  le,
  lt,
  max,
  minus,
  not,
  or,
  plus,
  set,
  setRow,
  within,
} from '../tools/logic.ts'

/** Final blocks, snapshots and views. */

/** The ledger stores the blocks above `from`, and its tip becomes `to`. */
const store = (n: NodeTerm, from: Integer, to: Integer): Assignment[] => [
  set(s.tip, [n], to),
  setRow(s.holds, n, (h) => or(s.holds(n, h), within(from, h, to))),
  set(s.highestTip, [], max(s.highestTip(), to)),
  assign(s.keeper, (h) => ite(lt(s.highestTip(), h), n, s.keeper(h))),
]

/** A node has executed the blocks up to a certificate, whether it voted for them or fetched them. */
export const finalize = action('finalize', { n: Node, r: Int, k: Int, c: Header }, ({ n, r, k, c }) => ({
  guards: {
    'N6: a certificate of its view names the header': s.certified(viewOf(n), r, k, c),
    'N6: the height is new': lt(s.final(n), k),
  },
  effects: [set(s.final, [n], k), set(s.head, [n], c)],
}))

export const writeRun = action('write a run', { n: Node, k: Int }, ({ n, k }) => ({
  guards: { 'N7: the run is final, and follows the tip': within(s.tip(n), k, s.final(n)) },
  effects: store(n, s.tip(n), k),
}))

export const prune = action('prune', { n: Node, h: Int }, ({ n, h }) => ({
  guards: {},
  effects: [set(s.holds, [n, h], false), set(s.discarded, [n, h], or(s.discarded(n, h), s.holds(n, h)))],
}))

/** A light client or a replica verifies a view link: a certified header that names the next view. */
export const followLink = action('follow a link', { view: View, r: Int, k: Int, c: Header }, ({ view, r, k, c }) => ({
  guards: { 'V5: a proven view has certified the header': s.certified(view, r, k, c) },
  effects: [set(s.linked, [viewAt(c, plus(k, 1))], true)],
}))

export const found = action('start from the genesis', { n: Node }, ({ n }) => ({
  guards: { 'V3: its view is the first one': eq(viewOf(n), genesisView) },
  effects: [set(s.entered, [n], true)],
}))

/**
 * A node's ledger jumps to a certified height, and has the blocks above `from`. It either adopts a snapshot, or enters its
 * view with the ledger of `earlier`, which is the same replica in the view before.
 */
export const adopt = action(
  'adopt a ledger',
  { n: Node, view: View, r: Int, k: Int, c: Header, from: Int, earlier: Node },
  ({ n, view, r, k, c, from, earlier }) => {
    const base = minus(firstHeight(viewOf(n)), 1)
    return {
      guards: {
        'T6: a proven view has certified the header': s.certified(view, r, k, c),
        'V5: its own view is proven': s.linked(viewOf(n)),
        'V1: the height is in its view, or the last one before': or(and(eq(view, viewOf(n)), lt(base, k)), eq(k, base)),
        'H1: the tip does not fall': not(lt(k, s.tip(n))),
        'T6: a snapshot comes with a window of blocks': or(
          le(from, minus(k, W)),
          and(correct(earlier), le(from, s.tip(earlier))),
        ),
      },
      effects: [
        set(s.entered, [n], true),
        set(s.final, [n], k),
        set(s.head, [n], c),
        ...store(n, from, k),
        setRow(s.skipped, n, (h) => or(s.skipped(n, h), and(within(s.tip(n), h, k), le(h, from)))),
      ],
    }
  },
)
