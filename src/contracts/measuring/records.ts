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
  /** Name of an algorithm, such as `brake-2`. That of code on the ledger begins with `code:`. */
  readonly algorithm: string
  /** Hash of the algorithm that was proposed and approved. */
  readonly codeHash: string
  /** Code on the ledger has parameters of its own shape. */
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

/** No name of a shipped algorithm has a colon, so code cannot pass for one. Only 1.1.0 writes such names. */
export const CODE_PREFIX = 'code:'

/** Returns whether the algorithm of a version or of a finding is code on the ledger. */
export const isCode = ({ algorithm }: Pick<SoftwareRecord, 'algorithm'>): boolean => algorithm.startsWith(CODE_PREFIX)

/** A measuring system. */
export type SystemRecord = {
  readonly system: string
  /** Software of the system. Each measurement names the version. */
  readonly software: string
  /** Organization that registered it. */
  readonly organization: string
  /** Organization that submits its raw data. */
  readonly operator: string
  /** Instrument of `pki` that must sign its raw data. */
  readonly instrument?: string
  readonly registered: Moment
  readonly retired: (Approval & { readonly reason: string }) | null
}

/**
 * End of the event log of a system. Each event has the next counter and the transaction of the previous event. The log
 * can be read backwards with proofs, without gaps.
 */
export type LogRecord = Moment & { readonly counter: number; readonly last: string }

/**
 * Approvals per version.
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
  /** Returns the key of a measuring system. */
  system: (system: string): string => `measuring/${systems.key(system)}`,
}
