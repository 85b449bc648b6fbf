import type { Digest, Height } from '../../protocol/types/index.ts'

export interface ReplyRequest {
  readonly log: string
  readonly transaction: Digest
  /** The command's index in its transaction. */
  readonly command: number
  /** The height of the command's block. */
  readonly height: Height
  /** The reader's organization and key, which the caller has verified. */
  readonly organization: string
  readonly signer: string
}

/** The port through which the API gets the replies of the node's replicated services. */
export interface ReplySource {
  /**
   * Returns a command's reply, and waits briefly for it.
   * @param signal ends the wait
   * @throws ProblemError `reply/…`, `api/unauthorized`, `replica/busy`
   */
  get(request: ReplyRequest, signal?: AbortSignal): Promise<Uint8Array>
}
