import type { Height } from '../../protocol/types/index.js'
import type { Moment } from '../engine/contract.js'
import { table } from '../engine/table.js'
import type { ParametersOf } from './schemas.js'

/** State of the contract. */

export type Approval = Moment & { readonly organization: string }

/** A version of legally relevant software: an algorithm with its parameters. */
export type SoftwareRecord = {
  readonly software: string
  readonly version: string
  /** Name of an algorithm, such as `brake-2`. */
  readonly algorithm: string
  /** Hash of the algorithm that was proposed and approved. */
  readonly codeHash: string
  readonly parameters: ParametersOf
  readonly parametersHash: string
  /** Reference of the certificate of approval, and the SHA-256 of the document if known. */
  readonly certificate: string
  readonly certificateHash: string | null
  readonly organization: string
  /** First height at which it may be used. */
  readonly allowedFrom: Height
  /** Version that this one replaces when it is approved and allowed. */
  readonly supersedes: string | null
  readonly proposed: Moment
  readonly approvals: readonly Approval[]
  readonly approved: Moment | null
  /** Set when a replacing version was approved. */
  readonly supersededBy: { readonly version: string; readonly fromHeight: Height } | null
  readonly withdrawn: (Approval & { readonly reason: string }) | null
}

/** A measuring system. */
export type SystemRecord = {
  readonly system: string
  /** Software of the system. Each measurement names the version. */
  readonly software: string
  /** Organization that registered it. */
  readonly organization: string
  /** Organization that submits its raw data. */
  readonly operator: string
  readonly registered: Moment
  readonly retired: (Approval & { readonly reason: string }) | null
}

/**
 * End of the event log of a system. Each event has the next counter and the transaction of the previous event. The log
 * can be read backwards with proofs, without gaps.
 */
export type LogRecord = Moment & { readonly counter: number; readonly last: string }

/**
 * Approvals of one version.
 * @limit approvals: `measuring/already-approved`
 */
export const APPROVALS_MAX = 100

export const softwareVersions = table<SoftwareRecord, [software: string, version: string]>('software')
/** Organization that proposed the first version of a software. */
export const makers = table<string>('makers')
export const systems = table<SystemRecord>('systems')
/** Ends of the event logs, by system. */
export const logs = table<LogRecord>('logs')

/** Keys in the whole state for clients that read with proof. */
export const measuringKeys = {
  /** Returns the key of a version of a software. */
  software: (software: string, version: string): string => `measuring/${softwareVersions.key([software, version])}`,
}
