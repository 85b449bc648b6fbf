import { MIB } from '../../base/units.ts'
import type { Digest } from '../../protocol/types/index.ts'
import type { ReplicaContext, ReplicaModules } from '../../replica/context.ts'
import type { AttestationAnswer, NodeStatus } from './responses.ts'

export interface ProgramLimits {
  /** Time limit for compiling and running a program, excluding process startup. */
  readonly timeMsMax: number
  /** Limit on the resident memory of the whole child process. */
  readonly memoryBytesMax: number
}

export interface AttestationOptions extends ProgramLimits {
  readonly enabled: boolean
  readonly processes: number
}

export const ATTESTATION_DEFAULTS: AttestationOptions = {
  enabled: true,
  processes: 2,
  /**
   * Default time limit for compiling and running a measuring program.
   * @limit ms. Beyond the limit: `measure/program-failed`
   */
  timeMsMax: 10_000,
  /**
   * Default memory limit for a process that runs measuring programs, on a replica with at least 2 GiB.
   * @limit bytes. Beyond the limit: `measure/program-failed`
   */
  memoryBytesMax: 512 * MIB,
}

export interface AttestationRequest {
  /** The organization of the authenticated sender. */
  readonly organization: string
  readonly system: string
  readonly version: string
  readonly counter: number | undefined
  readonly inputHash: Digest
  readonly rawData: Uint8Array
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal
}

/** Runs programs for the API's callers, and signs their results. The entry points supply it. */
export interface Attester {
  status(): NodeStatus['attestation']
  /** Reserves room for a request, and returns a function that releases it. @throws ProblemError */
  admit(organization: string, bytes: number): () => void
  /** @throws ProblemError */
  attest(request: AttestationRequest): Promise<AttestationAnswer>
  close(): void
}

export type AttesterModules = Pick<ReplicaModules, 'counters' | 'keys' | 'ledger' | 'logger'>

export type CreateAttester = (
  options: AttestationOptions,
  context: ReplicaContext,
  modules: AttesterModules,
) => Attester
