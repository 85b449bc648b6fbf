import type { Height } from '../../../protocol/types/index.ts'

/** The blocks that the services of a log still need. */
export interface LogHold {
  readonly log: string
  /** The lowest height that is needed. */
  readonly needs: Height
  /** `service`: a service on this replica has not applied it. `checkpoint`: it follows a stable checkpoint. */
  readonly reason: 'service' | 'checkpoint'
}

/** What pruning and state transfer must know about replicated services. */
export interface LogHolds {
  holds(): readonly LogHold[]
  /**
   * Stores what is known about the logs. Blocks may be pruned only afterwards, because services rely on that knowledge
   * to skip them.
   * @param isUrgent otherwise, it is stored only from time to time
   */
  save(isUrgent: boolean): Promise<void>
}
