import type { Address } from '../network.js'
import type { SimMs } from '../scheduler.js'

export const FAULT_KINDS = [
  /** Up to 30 % of the messages are lost. */
  'loss',
  'delay',
  /** Links take up to 1,500 ms. */
  'far',
  'duplicate',
  'reorder',
  /** Outboxes overflow. */
  'narrow',
  /** Lines slow down while their clients upload in bulk. */
  'congestion',
  'partition',
  'one-way',
  /** One replica alone gets the votes of a height, and is then isolated. */
  'ambush',
  /** One replica alone gets the ACCEPTs of up to W heights, and the others lose power. */
  'blackout',
  'disconnect',
  'kill',
  'restart',
  /** Unsynced data may be lost or damaged. As in LevelDB, a batch may be lost even if a later one was synced (ADR 9). */
  'power',
  'power-all',
  /** A replica stops while it compacts its log. */
  'compaction',
  'pause',
  'slow-loop',
  /** This and the next two move clocks within the drift bound, or beyond it at fewer than Q replicas. */
  'skew',
  'jump',
  'wall-jump',
  'slow-disk',
  /** The ledger stalls while the log works, usually until a power cut (rule D1). */
  'stalled-ledger',
  'disk-error',
  /** The replica must recover by itself afterwards (rule D5). */
  'disk-full',
  /** This and the next two damage or lose synced data. */
  'rot-log',
  'rot-ledger',
  'lost-disk',
  /** The disk is restored from an earlier copy. The replica counts as Byzantine until this is detected (rule T1). */
  'old-disk',
] as const

/**
 * `split` occurs only in Twins plans. It divides the replicas into the targets and the others, and replaces earlier
 * cuts. Replicas in the mask `both` reach everyone.
 */
export type FaultKind = (typeof FAULT_KINDS)[number] | 'split'

/** Faults that a heal does not repair. Over a whole history they affect at most f replicas. */
export const LASTING: readonly FaultKind[] = ['rot-log', 'rot-ledger', 'lost-disk', 'old-disk', 'jump']

/** A fault that is active from `at` to `until` within its round. */
export interface Fault {
  readonly kind: FaultKind
  /** ms since the start of the round. */
  readonly at: SimMs
  readonly until: SimMs
  readonly targets: readonly Address[]
  readonly parameters: Readonly<Record<string, number>>
}

/** A period of faults and traffic. Then everything is healed, progress must resume, and a quiet period follows. */
export interface Round {
  readonly lastsMs: SimMs
  readonly restMs: SimMs
  readonly faults: readonly Fault[]
  /**
   * Number of transactions that every correct replica receives during the quiet period, each of which must be served in
   * time; none if absent.
   */
  readonly served?: number
  /** Replicas that lose their disks after the heal, more than the network can bear (recovery.ts); none if absent. */
  readonly lost?: readonly Address[]
  readonly leftBehind?: LeftBehind
}

/** A recovery after the heal that leaves final blocks behind (left-behind.ts). */
export interface LeftBehind {
  /** The replica whose ledger becomes the base. */
  readonly survivor: Address
  /** Number of receipts that the SDK gets above the base. */
  readonly receipts: number
  /** Another replica, which keeps these blocks; none if absent. */
  readonly overlooked?: Address
  /** Whether the overlooked replica reconnects while the others are starting the new view. */
  readonly returnsEarly: boolean
  /** The client gets the statement before any receipt of the new view. */
  readonly isPublished: boolean
}

export const faultText = ({ kind, targets, parameters }: Fault): string =>
  [kind, targets.map((address) => `r${address}`).join(' '), ...Object.entries(parameters).map(([k, v]) => `${k}=${v}`)]
    .filter((part) => part !== '')
    .join(' ')
