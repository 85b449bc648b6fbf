import type { QueryAnswer } from '../../protocol/codec/query-answers.ts'
import type { Height } from '../../protocol/types/index.ts'

/** A member's query to a replicated service. The caller has verified the member's signature. */
export interface ServiceQuery {
  readonly bytes: Uint8Array
  readonly organization: string
  readonly member: string
  /** The period of block time at whose multiples the service answers again, in ms, or 0 to answer once. */
  readonly windowMs: number
  /** The key for the reply, which identifies the request. */
  readonly recipient: string
  /** The network address that sent the request. */
  readonly address: string
  /** Aborts when nobody waits for the answers any more. */
  readonly signal: AbortSignal
}

export interface ServiceAnswers {
  /** The last block that the service had applied for its last answer. */
  readonly height: Height
  readonly answers: readonly QueryAnswer[]
}

/** @throws ProblemError `identity/not-authorized`, `replica/busy`, `reply/no-service` */
export type AskService = (query: ServiceQuery) => Promise<ServiceAnswers>

/** The port through which the API queries the node's replicated services. */
export interface QuerySource {
  /**
   * Waits briefly until a log's service has applied every command that was acknowledged anywhere before this call.
   * @returns `undefined` if no service of the log answers queries here
   * @throws ProblemError `reply/pending`
   */
  current(log: string, signal: AbortSignal): Promise<AskService | undefined>
}
