/**
 * The state of the model: memory and disk of each replica, and every message ever sent, all as small integers. Rules
 * are cited by their ids (N2, R7, ...), see docs/internals/consensus.md.
 *
 * Scope: four replicas, and five after one change of the view; W is 1 or 2; two values per height, up to 10 heights and
 * 4 regencies. At most one replica is Byzantine: its vote counts in every quorum, and it may send any value, STOPDATA
 * and valid SYNC. A message arrives at any time, repeatedly, or never. A crash leaves only synced data. One disk may be
 * lost, or two in turn.
 *
 * Properties:
 * - agreement: no two certificates imply different values at a height;
 * - durability: each certified height is on as many disks as it has correct signers, minus the lost disks;
 * - contradiction: no correct replica contradicts its messages, or votes below a regency that it has promised;
 * - availability: a correct replica holds every value that a correct leader binds;
 * - progress: once all messages arrive, there is another certificate within six regencies (progress.ts).
 *
 * The model omits changes of the release (N8, the end of D3), lanes, clocks and sizes (L, N1, P), T1 and T3, snapshots,
 * old or torn logs, forwarding (R3, R9), the erasure of keys (V3), resignation (D4) and holes inside the ledger.
 * Catching up is a single step.
 */
import type { PlantName } from './plants.ts'

/** View 0 is { 0, 1, 2, 3 }. A change of view replaces 3 by 4, or adds 4. */
export const REPLICAS = 5
const VIEWS = [
  [0, 1, 2, 3],
  [0, 1, 2, 4],
  [0, 1, 2, 3, 4],
] as const
export const NOBODY = -1

/** Bounds of one exploration, and the kinds of events in it. */
export interface Scope {
  /** W: maximum number of open heights. */
  readonly w: number
  readonly heights: number
  readonly regencies: number
  /** The Byzantine replica, or NOBODY. */
  readonly byz: number
  /** 0: no change of view. 1: a replica is replaced. 2: a replica is added. */
  readonly change: 0 | 1 | 2
  /** Value 2 at this height changes the view. */
  readonly changeAt: number
  /** Replicas can stop in an orderly way (D4). */
  readonly orderly: boolean
  /** Maximum number of disks that are lost, one after the other (T2). */
  readonly lost: number
  /** Replicas can execute values that they wrote before these are prepared. */
  readonly eager: boolean
  readonly plant: PlantName | undefined
}

/** A scope with derived values. */
export interface Model extends Scope {
  readonly members: readonly [readonly number[], readonly number[]]
  readonly masks: readonly [number, number]
  readonly quorums: readonly [number, number]
  /** Last height of view 0 when the view changes. */
  readonly last: number
  /** Sizes of the tables: one more than the highest height and regency. */
  readonly rows: number
  readonly columns: number
}

/**
 * Knowledge of one replica, stored separately for its memory and its disk. On disk, `final`, `exec` and `tip` are the
 * same height: the ledger tip, which was written together with its own certificate (D1, N7). Fields with two bits per
 * height (wrote, proposed, values, chain) are packed. Heights start at 1.
 */
export interface Core {
  view: number
  regency: number
  /** Height of the newest known certificate, and the values up to it. */
  final: number
  chain: number
  /** Highest final height that was executed. */
  exec: number
  /** The ledger tip that this replica considers durable. */
  tip: number
  /** Last ledger row. Above the tip only with a planted bug. */
  rows: number
  rowChain: number
  /** View and regency of the newest certificate (N6), packed by `era`. */
  proof: number
  /** Messages sent in the current regency. */
  wrote: number
  proposed: number
  /** Available values of each height: bit 0 for value 1, bit 1 for value 2. */
  values: number
  /** Outcome of the current SYNC. Valid only with hasSync. */
  sync: number
  hasSync: boolean
  sentSync: boolean
  /** D3: the replica does not vote here, except above barHeight. */
  barred: boolean
  barHeight: number
  /** D4: no message was sent after the mark was written. */
  mark: boolean
  /** T2: H + 2W and G of a replica that lost its disk, or 0. */
  abstainsTo: number
  g: number
  /** Highest requested regency. */
  request: number
  /** N4: height and chain of speculative execution (memory only). */
  staged: number
  stagedChain: number
  halted: boolean
  /** Prepared value by height: lockOf(view, regency, value), or 0. */
  locks: number[]
  /** Chain accepted in the current regency by height, plus 1. 0 for none. */
  accepted: number[]
}

export interface Replica {
  memory: Core
  disk: Core
}

/** One signed STOPDATA (R4): base and the locks above it. */
export interface StopData {
  readonly view: number
  readonly regency: number
  readonly from: number
  readonly base: number
  readonly chain: number
  readonly locks: readonly number[]
}

export interface State {
  replicas: Replica[]
  /** Writers by (view, height, regency): five bits for value 1, five for value 2. */
  writes: number[]
  /** Proposals of correct leaders, two bits each. */
  proposals: number[]
  /** Replicas that requested (view, regency). */
  stops: number[]
  accepts: number[]
  acceptedBy: number[]
  certificates: number[]
  stopData: StopData[]
  /** SYNCs of correct leaders: era * 2^28 + outcome. */
  syncs: number[]
  lostDisks: number
  crashes: number
  /** The Byzantine replica sends nothing more (progress check). */
  quiet: boolean
  /** The violated property, or ''. */
  broken: string
}

export const at = (list: readonly number[], i: number): number => list[i] as number

// Chains: two bits per height, at most ten heights.
export const digit = (chain: number, k: number): number => (chain >> (2 * (k - 1))) & 3
export const upTo = (chain: number, k: number): number => chain & ((1 << (2 * k)) - 1)
export const withDigit = (chain: number, k: number, value: number): number =>
  upTo(chain, k - 1) | (value << (2 * (k - 1)))
/** Sets one packed field and keeps the others. */
export const setPair = (pairs: number, k: number, value: number): number =>
  (pairs & ~(3 << (2 * (k - 1)))) | (value << (2 * (k - 1)))

export const eraOf = (view: number, regency: number): number => (view << 4) | regency

// Locks.
export const lockOf = (view: number, regency: number, value: number): number => (view << 6) | (regency << 2) | value
export const lockView = (lock: number): number => lock >> 6
export const lockRegency = (lock: number): number => (lock >> 2) & 15
export const lockValue = (lock: number): number => lock & 3

// Certificates, and ACCEPTs, which have the same content: view, height, regency, chain.
export const certOf = (view: number, k: number, regency: number, chain: number): number =>
  (view << 28) | (k << 24) | (regency << 20) | chain
export const certView = (cert: number): number => cert >> 28
export const certHeight = (cert: number): number => (cert >> 24) & 15
export const certRegency = (cert: number): number => (cert >> 20) & 15
export const certChain = (cert: number): number => cert & 0xfffff

// Outcomes of a SYNC: base, highest bound height, values up to that height (0 in a gap).
export const outcomeOf = (base: number, top: number, chain: number): number => (base << 24) | (top << 20) | chain
export const outBase = (outcome: number): number => outcome >> 24
export const outTop = (outcome: number): number => (outcome >> 20) & 15
export const outChain = (outcome: number): number => outcome & 0xfffff
export const VOID = -1

export function modelOf(scope: Scope, room = 0): Model {
  const members = [VIEWS[0], VIEWS[scope.change === 2 ? 2 : 1]] as const
  const mask = (list: readonly number[]): number => list.reduce((all, x) => all | (1 << x), 0)
  const quorum = (n: number): number => Math.ceil((n + 2) / 2)
  return {
    ...scope,
    members,
    masks: [mask(members[0]), mask(members[1])],
    quorums: [quorum(members[0].length), quorum(members[1].length)],
    last: scope.changeAt + scope.w,
    rows: Math.min(11, scope.heights + 1 + room),
    columns: Math.min(16, scope.regencies + 1 + 2 * room),
  }
}

export const membersOf = (c: Model, view: number): readonly number[] => (view === 0 ? c.members[0] : c.members[1])
export const maskOf = (c: Model, view: number): number => (view === 0 ? c.masks[0] : c.masks[1])
export const quorumIn = (c: Model, view: number): number => (view === 0 ? c.quorums[0] : c.quorums[1])
export const isMember = (c: Model, view: number, x: number): boolean => ((maskOf(c, view) >> x) & 1) === 1
export const leaderOf = (c: Model, view: number, regency: number): number => {
  const members = membersOf(c, view)
  return at(members, regency % members.length)
}
export const isCorrect = (c: Model, x: number): boolean => x !== c.byz
/** Replicas that exist in this scope. */
export const replicasOf = (c: Model): number => (c.change === 0 ? 4 : REPLICAS)
/** The height before the first one of a view. */
export const startOf = (c: Model, view: number): number => (view === 0 ? 0 : c.last)
export const memoryOf = (s: State, x: number): Core => (s.replicas[x] as Replica).memory
export const diskOf = (s: State, x: number): Core => (s.replicas[x] as Replica).disk
export const slot = (c: Model, view: number, k: number, regency: number): number =>
  (view * c.rows + k) * c.columns + regency

export function bits(mask: number): number {
  let count = 0
  for (let rest = mask; rest !== 0; rest &= rest - 1) count += 1
  return count
}

const zeros = (length: number): number[] => new Array<number>(length).fill(0)

export function emptyCore(c: Model): Core {
  return {
    view: 0,
    regency: 1,
    final: 0,
    chain: 0,
    exec: 0,
    tip: 0,
    rows: 0,
    rowChain: 0,
    proof: 0,
    wrote: 0,
    proposed: 0,
    values: 0,
    sync: 0,
    hasSync: true,
    sentSync: false,
    barred: false,
    barHeight: 0,
    mark: false,
    abstainsTo: 0,
    g: 0,
    request: 0,
    staged: 0,
    stagedChain: 0,
    halted: false,
    locks: zeros(c.rows),
    accepted: zeros(c.rows),
  }
}

export function initialState(c: Model): State {
  return {
    replicas: Array.from({ length: replicasOf(c) }, () => ({ memory: emptyCore(c), disk: emptyCore(c) })),
    writes: zeros(2 * c.rows * c.columns),
    proposals: zeros(2 * c.rows * c.columns),
    stops: zeros(2 * c.columns),
    accepts: [],
    acceptedBy: [],
    certificates: [],
    stopData: [],
    syncs: [],
    lostDisks: 0,
    crashes: 0,
    quiet: false,
    broken: '',
  }
}

export const copyCore = (core: Core): Core => ({
  ...core,
  locks: core.locks.slice(),
  accepted: core.accepted.slice(),
})

/** Copies a state. With `only`, the other replicas are shared, since an action changes one replica. */
export function copyState(s: State, only = NOBODY): State {
  return {
    ...s,
    replicas: s.replicas.map((replica, x) =>
      only === NOBODY || only === x ? { memory: copyCore(replica.memory), disk: copyCore(replica.disk) } : replica,
    ),
    writes: s.writes.slice(),
    proposals: s.proposals.slice(),
    stops: s.stops.slice(),
    accepts: s.accepts.slice(),
    acceptedBy: s.acceptedBy.slice(),
    certificates: s.certificates.slice(),
    stopData: s.stopData.slice(),
    syncs: s.syncs.slice(),
  }
}
