import type { Digest } from '../../protocol/types/index.js'
import type { AttestationAnswer, NodeStatus } from './responses.js'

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

/** The interface through which the API uses the attestation service. */
export interface Attester {
  status(): NodeStatus['attestation']
  /** Reserves room for a request, and returns a function that releases it. @throws ProblemError */
  admit(organization: string, bytes: number): () => void
  /** @throws ProblemError */
  attest(request: AttestationRequest): Promise<AttestationAnswer>
}
