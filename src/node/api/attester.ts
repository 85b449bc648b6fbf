import type { Digest, ReplicaId, ViewId } from '../../protocol/types/index.js'

export interface AttestationRequest {
  /** The authenticated sender. */
  readonly organization: string
  readonly system: string
  readonly version: string
  readonly counter: number | undefined
  readonly inputHash: Digest
  readonly rawData: Uint8Array
  /** Aborts when the client has hung up. */
  readonly signal: AbortSignal
}

export interface AttestationAnswer {
  readonly replica: ReplicaId
  readonly view: ViewId
  readonly codeHash: Digest
  readonly parametersHash: Digest
  readonly result: object
  /** Base64. */
  readonly signature: string
}

/** What the API needs of the attestation service. */
export interface Attester {
  status(): { readonly enabled: boolean; readonly waiting: number }
  /** Reserves room for a request, and returns a function that releases it. @throws ProblemError */
  admit(organization: string, bytes: number): () => void
  /** @throws ProblemError */
  attest(request: AttestationRequest): Promise<AttestationAnswer>
}
