import type { Height } from '../../protocol/types/index.ts'
import type { Moment } from '../engine/contract.ts'
import { table } from '../engine/table.ts'
import type { ParametersOf } from './schemas.ts'

/** The records and tables that make up the state of the `measuring` contract. */

/** One organization's approval of a software version. */
export type Approval = Moment & { readonly organization: string }

/** A version of legally relevant software: an algorithm with its parameters. */
export type SoftwareRecord = {
  readonly software: string
  readonly version: string
  /** The algorithm's name, such as `brake-2`. Names of deployed algorithms start with `code:`. */
  readonly algorithm: string
  /** Hash of the algorithm that was proposed and approved. */
  readonly codeHash: string
  /** The algorithm's parameters. Deployed algorithms define their own shape. */
  readonly parameters: ParametersOf
  readonly parametersHash: string
  /** The approval certificate's reference, and the document's SHA-256 if known. */
  readonly certificate: string
  readonly certificateHash: string | null
  readonly organization: string
  /** First height at which the version may be used. */
  readonly allowedFrom: Height
  /** The version that this one supersedes. That takes effect once this version is approved and may be used. */
  readonly supersedes: string | null
  readonly proposed: Moment
  readonly approvals: readonly Approval[]
  readonly approved: Moment | null
  /** Set once a superseding version has been approved. */
  readonly supersededBy: { readonly version: string; readonly fromHeight: Height } | null
  readonly withdrawn: (Approval & { readonly reason: string }) | null
}

/**
 * The prefix of custom algorithms' names, used since 1.1.0. Built-in names contain no colon, so a custom algorithm
 * cannot impersonate a built-in one.
 */
export const CODE_PREFIX = 'code:'

/** Returns whether a version or a finding uses a custom algorithm, whose code is stored on the ledger. */
export const isCode = ({ algorithm }: Pick<SoftwareRecord, 'algorithm'>): boolean => algorithm.startsWith(CODE_PREFIX)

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

/**
 * Maximum number of approvals per version.
 * @limit approvals. Beyond the limit: `measuring/already-approved`
 */
export const APPROVALS_MAX = 100

export const softwareVersions = table<SoftwareRecord, [software: string, version: string]>('software')
/** Maps a software name to the organization that proposed its first version. */
export const makers = table<string>('makers')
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
