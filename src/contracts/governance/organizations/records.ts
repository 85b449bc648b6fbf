import type { TimeMs } from '../../../protocol/types/index.ts'
import { cell } from '../../engine/table.ts'
import type { NewAdmin } from '../records.ts'

/** A pending takeover: a new admin who has been approved by vote, but has not taken over the organization yet. */
export type Takeover = {
  /** Id of the organization. */
  readonly organization: string
  readonly admin: NewAdmin
  /** Number of the approved proposal. */
  readonly proposal: number
  /** Block time at which the delay ends, and replicas start to retire the old keys. */
  readonly dueMs: TimeMs
  /** Organizations whose replicas have confirmed that no old keys remain. */
  readonly confirmations: readonly string[]
}

export const takeovers = cell<readonly Takeover[]>('takeovers', [])

/**
 * Maximum number of members retired per `governance.retireKeys` call.
 * @limit members. Beyond the limit: The replicas make further calls.
 */
export const RETIRED_PER_CALL_MAX = 100
