import type { Moment } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { type Approval, softwareVersions } from '../software/records.ts'

/** A measuring system. */
export type SystemRecord = {
  readonly system: string
  /** The system's software. Each measurement specifies the version. */
  readonly software: string
  /** The organization that registered the system. */
  readonly organization: string
  /** The organization that submits the system's raw data. */
  readonly operator: string
  /** The `pki` instrument that must sign the system's raw data. */
  readonly instrument?: string
  readonly registered: Moment
  readonly retired: (Approval & { readonly reason: string }) | null
}

/**
 * The end of a system's event log. Each event has the next counter value and references the previous event's
 * transaction, so the log can be read backwards with proofs and without gaps.
 */
export type LogRecord = Moment & { readonly counter: number; readonly last: string }

export const systems = table<SystemRecord>('systems')
/** The end of each system's event log. */
export const logs = table<LogRecord>('logs')

/** Full state keys, for proven reads by clients. */
export const measuringKeys = {
  /** Returns the state key of a software version. */
  software: (software: string, version: string): string => `measuring/${softwareVersions.key([software, version])}`,
  /** Returns the state key of a measuring system. */
  system: (system: string): string => `measuring/${systems.key(system)}`,
}
