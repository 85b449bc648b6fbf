import type { RequestCause } from '../../consensus/index.js'
import type { Clock } from '../../protocol/ports.js'
import type { Regency, ReplicaId, TimeMs } from '../../protocol/types/index.js'

/** Number of leader changes that are remembered. */
const CHANGES_MAX = 16

/** A leader change, which starts a new regency. */
export interface LeaderChange {
  readonly regency: Regency
  readonly leader: ReplicaId
  /** When it happened, by this replica's clock. */
  readonly timeMs: TimeMs
  /**
   * Why this replica requested the change, or else the `barred` or `resign` reason that another replica gave. Absent if
   * neither is known.
   */
  readonly cause?: RequestCause
}

/**
 * Keeps the most recent leader changes for the status.
 *
 * Invariant: the list is newest first, and holds at most `CHANGES_MAX` entries.
 */
export class LeaderChanges {
  readonly #clock: Pick<Clock, 'nowMs'>
  #changes: readonly LeaderChange[] = []

  constructor({ clock }: { readonly clock: Pick<Clock, 'nowMs'> }) {
    this.#clock = clock
  }

  /** Newest first. */
  get all(): readonly LeaderChange[] {
    return this.#changes
  }

  note(change: Omit<LeaderChange, 'timeMs'>): void {
    const { regency, leader, cause } = change
    const noted = { regency, leader, timeMs: this.#clock.nowMs(), ...(cause === undefined ? {} : { cause }) }
    this.#changes = [noted, ...this.#changes].slice(0, CHANGES_MAX)
  }
}
