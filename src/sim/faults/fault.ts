import type { Address } from '../network.ts'
import type { SimMs } from '../scheduler.ts'

export const FAULT_KINDS = [
  /** Up to 30 % of the messages are lost. */
  'loss',
  'delay',
  /** Links have one-way delays of up to 1,500 ms. */
  'far',
  'duplicate',
  'reorder',
  /** Outboxes are so small that they overflow. */
  'narrow',
  /** Links slow down while the replicas' clients upload in bulk. */
  'congestion',
  'partition',
  'one-way',
  /** Only one replica receives the votes for a height, and is then isolated. */
  'ambush',
  /** Only one replica receives the ACCEPTs for up to W heights, and the others lose power. */
  'blackout',
  'disconnect',
  'kill',
  'restart',
  /**
   * A power cut, in which unsynced data may be lost or damaged. As in LevelDB, a write batch may be lost even if a
   * later one was synced (ADR 9).
   */
  'power',
  'power-all',
  /** A replica stops while it compacts its log. */
  'compaction',
  'pause',
  'slow-loop',
  /**
   * `skew` shifts clocks within the drift bound. `jump` and `wall-jump` exceed the bound, but affect less than a quorum
   * of replicas.
   */
  'skew',
  'jump',
  'wall-jump',
  'slow-disk',
  /** Ledger writes stall while the log keeps working, usually until a power cut (rule D1). */
  'stalled-ledger',
  'disk-error',
  /** The disk runs out of space. Once there is space again, the replica must recover by itself (rule D5). */
  'disk-full',
  /** `rot-log`, `rot-ledger` and `lost-disk` damage or lose synced data. */
  'rot-log',
  'rot-ledger',
  'lost-disk',
  /**
   * The disk and the key file are restored from an earlier copy. The replica counts as Byzantine until this is detected
   * (rule T1).
   */
  'old-disk',
] as const

/** Events that every network meets over the years, with nobody at fault. Only the `routine` scenario draws them. */
export const ROUTINE_KINDS = [
  /** A proposal is approved, rejected or withdrawn, or expires (operators.ts). */
  'proposal',
  'key-rotation',
  /** A backup is taken, and later restored on a new machine as the manual says, unless f machines are faulty by then. */
  'restore',
  /** The clocks of all running replicas jump ahead by days or years, and return after a few seconds. */
  'time-server',
] as const

/**
 * `split` occurs only in Twins plans. It separates the targets from the other replicas, and replaces any earlier cuts.
 * Replicas in the bit mask `both` stay connected to everyone.
 */
export type FaultKind = (typeof FAULT_KINDS)[number] | (typeof ROUTINE_KINDS)[number] | 'split'

/**
 * Faults that make their target count as a faulty replica. At most f replicas are faulty at a time. A heal repairs
 * none of these faults except `jump`.
 */
export const LASTING: readonly FaultKind[] = ['rot-log', 'rot-ledger', 'lost-disk', 'old-disk', 'restore', 'jump']

/** A fault that is active from `at` to `until` within its round. Most link faults last until the heal instead. */
export interface Fault {
  readonly kind: FaultKind
  /** Start of the fault, in ms since the start of the round. */
  readonly at: SimMs
  readonly until: SimMs
  readonly targets: readonly Address[]
  readonly parameters: Readonly<Record<string, number>>
}

/**
 * A period of faults and traffic, after which everything is healed. Progress must then resume, and a quiet period
 * follows.
 */
export interface Round {
  readonly lastsMs: SimMs
  readonly restMs: SimMs
  readonly faults: readonly Fault[]
  /**
   * Number of transactions sent to each correct replica during the quiet period. Each must be served in time. Zero by
   * default.
   */
  readonly served?: number
  /** Replicas that lose their disks after the heal, so many that no quorum remains (recovery.ts). None by default. */
  readonly lost?: readonly Address[]
  readonly leftBehind?: LeftBehind
  readonly bridged?: Bridged
  readonly loaded?: Loaded
}

/** A load on limited links after the heal, which flow control must cope with (flow-check.ts). */
export interface Loaded {
  /** With `restart`, the target restarts behind a limited downlink. With `upload`, its clients fill its uplink. */
  readonly kind: 'restart' | 'upload'
  /** A correct voter. */
  readonly target: Address
  /** The speed of the limited links, in Mbit/s. */
  readonly mbit: number
}

/** A link that stays broken after the heal, while no voter can be spared (bridge-check.ts). */
export interface Bridged {
  /** The position among the voters of the link's first end. The next voter is its other end. */
  readonly first: number
}

/** A recovery after the heal that abandons some final blocks (left-behind.ts). */
export interface LeftBehind {
  /** The replica whose ledger tip becomes the base of the recovery. */
  readonly survivor: Address
  /** Minimum number of receipts that the SDK gets for blocks above the base. */
  readonly receipts: number
  /** A replica that the operators overlook, and that therefore keeps the abandoned blocks. None by default. */
  readonly overlooked?: Address
  /** Whether the overlooked replica reconnects while the others are starting the new view. */
  readonly returnsEarly: boolean
  /** Whether the client gets the recovery statement before any receipt from the new view. */
  readonly isPublished: boolean
}

export const faultText = ({ kind, targets, parameters }: Fault): string =>
  [kind, targets.map((address) => `r${address}`).join(' '), ...Object.entries(parameters).map(([k, v]) => `${k}=${v}`)]
    .filter((part) => part !== '')
    .join(' ')
