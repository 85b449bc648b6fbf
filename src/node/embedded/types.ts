import type { ContractCalls } from '../../client/contract-handle.js'
import type { Identity } from '../../client/transaction.js'
import type { ReceiptContent } from '../../client/verified-receipt.js'
import type { Method } from '../../contracts/engine/contract.js'
import type { Digest, Height, TimeMs } from '../../protocol/types/index.js'

/** Who makes a call on a node. By default, its replica vouches for the client `embedded` of its organization. */
export interface CallerOptions {
  /** Another name for the client that the replica vouches for. The contract sees it as `ctx.caller.member`. */
  readonly client?: string
  /** A member of any organization who signs the call, as `readMemberKey` returns it. */
  readonly key?: Identity
}

/** Limits how long a call or query on a node may take. */
export interface WaitOptions {
  /**
   * Abandons it. A call that was already sent throws `OutcomeUnknownError`, and may still execute. Anything else throws
   * `client/cancelled`.
   */
  readonly signal?: AbortSignal | undefined
  /** Abandons it after this time, as `signal` does. It does not extend the 45 s for which a call is valid. */
  readonly timeoutMs?: number | undefined
}

/** Options of a call on a node. Without `client` or `key`, it keeps the caller of its handle. */
export interface CallOptions extends CallerOptions, WaitOptions {}

/** Options of a query on a node. */
export interface QueryOptions extends WaitOptions {
  /**
   * The query sees every write that was acknowledged anywhere before it began. It asks a quorum of the voters, and throws
   * `client/no-quorum` if they have not confirmed this within `timeoutMs`, or 10 s by default.
   */
  readonly fresh?: boolean | undefined
  /** The query sees at least this block. It throws `read/behind` after `timeoutMs`, or 10 s by default. */
  readonly minHeight?: Height | undefined
}

/** Options of `Node.blocks`. */
export interface NodeBlocksOptions {
  /** Height of the first block. Blocks begin at 1. By default, the first one that is not final yet. */
  readonly from?: Height | undefined
  /** Height of the last block. Without it, the iterator waits for new blocks until the node stops. */
  readonly to?: Height | undefined
  /** Ends the iterator without an error, also before `to`. */
  readonly signal?: AbortSignal | undefined
}

/** A call in a final block. It may have been refused: see `receipt.status`. */
export interface FinalCall<M extends string = string, A = unknown, R = unknown> {
  readonly contract: string
  readonly method: M
  /** Organization of the caller. */
  readonly organization: string
  /** Those of a refused call need not match the schema. They are `null` if they are not JSON. */
  readonly args: A
  readonly receipt: ReceiptContent<R>
}

/** A call of one of the methods of a contract. Its `method` tells the compiler which one. */
export type FinalCallOf<C extends ContractCalls> = {
  [M in keyof C['methods'] & string]: C['methods'][M] extends Method<infer A, infer J> ? FinalCall<M, A, J> : never
}[keyof C['methods'] & string]

/** A final block with its calls, in the order of their execution. */
export interface NodeBlock<Call = FinalCall> {
  readonly height: Height
  readonly hash: Digest
  readonly timeMs: TimeMs
  readonly calls: readonly Call[]
}
