import {
  correct,
  firstHeight,
  genesisView,
  Header,
  type HeaderTerm,
  Node,
  type NodeTerm,
  Quorum,
  StopData,
  Value,
  View,
  valueAt,
  viewOf,
  W,
} from './system.ts'
import {
  type Assignment,
  and,
  assign,
  Bool,
  type Declared,
  declare,
  eq,
  type Formula,
  forall,
  Int,
  type Integer,
  implies,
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

/** The state variables with their initial values. One without a value starts with any. */

export const INITIAL: Assignment[] = []

function variable<const P extends readonly Sort[], R extends Sort>(
  name: string,
  parameters: P,
  result: R,
  initial?: Term<NoInfer<R>> | ((...operands: Terms<P>) => Term<NoInfer<R>>),
): Declared<P, R> {
  const declared = declare(name, parameters, result)
  if (initial !== undefined) INITIAL.push(assign(declared, typeof initial === 'function' ? initial : () => initial))
  return declared
}

// The network. A message that was sent stays forever, so it may be lost, delayed, duplicated or reordered.

/** WRITE(regency, height, value) */
export const sentWrite = variable('sentWrite', [Node, Int, Int, Value], Bool, false)
/** ACCEPT(regency, height, header) */
export const sentAccept = variable('sentAccept', [Node, Int, Int, Header], Bool, false)
export const sentStopData = variable('sentStopData', [StopData], Bool, false)
/** The highest regency in the node's STOPs. STOP(r) counts for all lower ones too (rule R2). */
export const sentStop = variable('sentStop', [Node], Int, 0)
/** On its current connection to the first node, the second has reported at most this height and this regency. */
export const answered = variable('answered', [Node, Node, Int, Int], Bool, false)
/** A prepared certificate exists for (view, regency, height, value). */
export const prepared = variable('prepared', [View, Int, Int, Value], Bool, false)
/** A finality certificate exists for (view, regency, height, header). */
export const certified = variable('certified', [View, Int, Int, Header], Bool, false)
/** Some replica or light client has verified the links from the genesis to this view. */
export const linked = variable('linked', [View], Bool, (view) => eq(view, genesisView))

// A node's ledger. It is written atomically and synced (rule N7).

/** The ledger has reached the node's view. */
export const entered = variable('entered', [Node], Bool, false)
export const tip = variable('tip', [Node], Int, 0)
/** The header of the final blocks. The ledger is its prefix up to the tip. */
export const head = variable('head', [Node], Header)
/** The ledger has the body of a block. A snapshot or pruning can leave gaps. */
export const holds = variable('holds', [Node, Int], Bool, false)

// A node's write-ahead log, with everything that was appended. A crash keeps only the synced copies below.

export const loggedRegency = variable('loggedRegency', [Node], Int, 0)
export const loggedStop = variable('loggedStop', [Node], Int, 0)
/** An ACCEPT record for (regency, height, value). */
export const loggedAccept = variable('loggedAccept', [Node, Int, Int, Value], Bool, false)
/** The newest ACCEPT record of each height. Regency 0 means none. */
export const recordRegency = variable('recordRegency', [Node, Int], Int, 0)
export const recordValue = variable('recordValue', [Node, Int], Value)

export const syncedRegency = variable('syncedRegency', [Node], Int, 0)
export const syncedStop = variable('syncedStop', [Node], Int, 0)
export const syncedRecordRegency = variable('syncedRecordRegency', [Node, Int], Int, 0)
export const syncedRecordValue = variable('syncedRecordValue', [Node, Int], Value)

/** The log on disk ends with the mark of an orderly stop (rule D4). */
export const marked = variable('marked', [Node], Bool, false)
export const markRegency = variable('markRegency', [Node], Int, 1)
export const markWroteIn = variable('markWroteIn', [Node, Int], Int, 0)

/** The node has lost a disk in this view, and perhaps knows the bounds H and G of the lost votes (rule T2). */
export const lost = variable('lost', [Node], Bool, false)
export const bounded = variable('bounded', [Node], Bool, false)
export const lostHeight = variable('lostHeight', [Node], Int, 0)
export const lostRegency = variable('lostRegency', [Node], Int, 0)

// A node's memory.

export const regency = variable('regency', [Node], Int, 1)
/** The highest certified height that the node has executed. */
export const final = variable('final', [Node], Int, 0)
/** The regency of the last WRITE that the node remembers at a height. */
export const wroteIn = variable('wroteIn', [Node, Int], Int, 0)
/** Messages that were sent, or wait for a sync. */
export const queuedWrite = variable('queuedWrite', [Node, Int, Int, Value], Bool, false)
export const queuedStopData = variable('queuedStopData', [StopData], Bool, false)
/** The regency in which the node may have forgotten WRITEs, and H once it is known (rule D3). */
export const barredIn = variable('barredIn', [Node], Int, 0)
export const barKnown = variable('barKnown', [Node], Bool, false)
export const barHeight = variable('barHeight', [Node], Int, 0)

// Ghost state records history for the proof. No guard of a correct node depends on it, except as evidence of a message.

/** The highest certified height and its header. */
export const top = variable('top', [], Int, 0)
export const chain = variable('chain', [], Header)
/** The regency and quorum of the first certificate that covered a height. */
export const decidedIn = variable('decidedIn', [Int], Int, 0)
export const decidedBy = variable('decidedBy', [Int], Quorum)
export const preparedBy = variable('preparedBy', [View, Int, Int], Quorum)
/** A view's highest certified height and highest installed regency, with their quorums. */
export const reach = variable('reach', [View], Int, (view) => minus(firstHeight(view), 1))
export const reachBy = variable('reachBy', [View], Quorum)
export const installed = variable('installed', [View], Int, 1)
export const installedBy = variable('installedBy', [View], Quorum)
/** The same four at the node's last restart. They bound whatever it has forgotten. */
export const oldReach = variable('oldReach', [Node], Int, (n) => minus(firstHeight(viewOf(n)), 1))
export const oldReachBy = variable('oldReachBy', [Node], Quorum)
export const oldInstalled = variable('oldInstalled', [Node], Int, 1)
export const oldInstalledBy = variable('oldInstalledBy', [Node], Quorum)
/** An ACCEPT that the node sent rests on its record for (regency, height, value). */
export const accepted = variable('accepted', [Node, Int, Int, Value], Bool, false)
export const highestAccept = variable('highestAccept', [Node], Int, 0)
/** The highest regency for which the node has sent STOPDATA. */
export const promised = variable('promised', [Node], Int, 0)
/** The highest tip that a correct ledger has ever had, and for each block up to it, the first node that stored it. */
export const highestTip = variable('highestTip', [], Int, 0)
export const keeper = variable('keeper', [Int], Node)
/** The node itself has pruned the block, or lost a disk that had this height in its ledger or log. */
export const discarded = variable('discarded', [Node, Int], Bool, false)
/** The node itself has adopted a ledger that starts above the block. */
export const skipped = variable('skipped', [Node, Int], Bool, false)

export const decided = (h: Integer): Term<typeof Value> => valueAt(chain(), h)

/** A correct node was the first to store the block, and still has it unless that node discarded it. */
export const isKept = (h: Integer): Formula => and(correct(keeper(h)), or(holds(keeper(h), h), discarded(keeper(h), h)))

/** Two headers commit to the same values up to a height. */
export const agreeUpTo = (c1: HeaderTerm, c2: HeaderTerm, height: Integer): Formula =>
  forall([Int], (h) => implies(within(0, h, height), eq(valueAt(c1, h), valueAt(c2, h))))

/** No vote that a node has forgotten is above H + 2W (rules D3 and T2). */
export const twoWindowsAbove = (height: Integer): Integer => plus(height, W, W)

/** The node has lost no disk, or the height is above all its lost votes. */
export const isAboveLostVotes = (n: NodeTerm, height: Integer): Formula =>
  or(not(lost(n)), and(bounded(n), lt(twoWindowsAbove(lostHeight(n)), height)))

/** The node has lost no disk, or its regency keeps all its lost promises. */
export const keepsLostPromises = (n: NodeTerm): Formula =>
  or(not(lost(n)), and(bounded(n), le(lostRegency(n), regency(n))))

/** The node is not barred in its regency, or the height is above all WRITEs that it has forgotten. */
export const isAboveBar = (n: NodeTerm, height: Integer): Formula =>
  or(lt(barredIn(n), regency(n)), and(barKnown(n), lt(twoWindowsAbove(barHeight(n)), height)))
