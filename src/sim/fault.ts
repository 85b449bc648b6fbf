import type { Address } from './network.js'
import type { SimMs } from './scheduler.js'

export const FAULT_KINDS = [
  'loss',
  'delay',
  'far',
  'duplicate',
  'reorder',
  'narrow',
  'partition',
  'one-way',
  'ambush',
  'blackout',
  'disconnect',
  'kill',
  'restart',
  'power',
  'power-all',
  'compaction',
  'pause',
  'slow-loop',
  'skew',
  'jump',
  'wall-jump',
  'slow-disk',
  'stalled-ledger',
  'disk-error',
  'disk-full',
  'rot-log',
  'rot-ledger',
  'lost-disk',
  'old-disk',
] as const

/**
 * `split` occurs only in Twins plans. It divides the replicas into the targets and the others, and replaces earlier
 * cuts. Replicas in the mask `both` reach everyone.
 */
export type FaultKind = (typeof FAULT_KINDS)[number] | 'split'

/** Faults that a heal does not repair. Over a whole history they affect at most f replicas. */
export const LASTING: readonly FaultKind[] = ['rot-log', 'rot-ledger', 'lost-disk', 'old-disk', 'jump']

/** A fault between two instants of its round. */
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
  /** It meets the others while they begin the new view. */
  readonly returnsEarly: boolean
  /** The client gets the statement before any receipt of the new view. */
  readonly isPublished: boolean
}

export const faultText = ({ kind, targets, parameters }: Fault): string =>
  [kind, targets.map((address) => `r${address}`).join(' '), ...Object.entries(parameters).map(([k, v]) => `${k}=${v}`)]
    .filter((part) => part !== '')
    .join(' ')
