import type { ContractCalls } from '../../client/contract-handle.js'
import type { Identity } from '../../client/transaction.js'
import type { ReceiptContent } from '../../client/verified-receipt.js'
import type { Method } from '../../contracts/engine/contract.js'
import type { Digest, Height, TimeMs } from '../../protocol/types/index.js'

/**
 * Selects the caller for a call on a node. By default, the replica vouches for its organization's `embedded` client.
 */
export interface CallerOptions {
  /** A different name for the client that the replica vouches for. The contract sees it as `ctx.caller.member`. */
  readonly client?: string
  /** Signs the call as a member of any organization, with a key from `readMemberKey`. */
  readonly key?: Identity
}

/** Limits how long a call or query on a node may take. */
export interface WaitOptions {
  /**
   * Cancels the call or query. A call that was already sent throws `OutcomeUnknownError`, and may still execute.
   * Anything else throws `client/cancelled`.
   */
  readonly signal?: AbortSignal | undefined
  /** Cancels the call or query after this many ms, like `signal`. It does not extend a call's 45 s validity period. */
  readonly timeoutMs?: number | undefined
}

/** Options for a call on a node. Without `client` or `key`, the handle's caller is used. */
export interface CallOptions extends CallerOptions, WaitOptions {}

/** Options for a query on a node. */
export interface QueryOptions extends WaitOptions {
  /**
   * Guarantees that the query sees every write acknowledged anywhere before it began. It asks a quorum of voters, and
   * throws `client/no-quorum` if they do not confirm this within `timeoutMs` (default: 10 s).
   */
  readonly fresh?: boolean | undefined
  /** Waits until the node has reached this height. Throws `read/behind` after `timeoutMs` (default: 10 s). */
  readonly minHeight?: Height | undefined
}

/** Options for `Node.blocks`. */
export interface NodeBlocksOptions {
  /** Height of the first block. Heights start at 1. Defaults to the next block to become final. */
  readonly from?: Height | undefined
  /** Height of the last block. If omitted, the iterator keeps waiting for new blocks until the node stops. */
  readonly to?: Height | undefined
  /** Ends the iteration without an error, even before `to` is reached. */
  readonly signal?: AbortSignal | undefined
}

/** A call in a final block. Check `receipt.status`, because it may have been refused. */
export interface FinalCall<M extends string = string, A = unknown, R = unknown> {
  readonly contract: string
  readonly method: M
  /** The caller's organization. */
  readonly organization: string
  /**
   * The call's arguments, or `null` if they are not valid JSON. A refused call's arguments may not match the schema.
   */
  readonly args: A
  readonly receipt: ReceiptContent<R>
}

/** A call to one of a contract's methods, as a union discriminated by `method`. */
export type FinalCallOf<C extends ContractCalls> = {
  [M in keyof C['methods'] & string]: C['methods'][M] extends Method<infer A, infer J> ? FinalCall<M, A, J> : never
}[keyof C['methods'] & string]

/** A final block with its calls, in execution order. */
export interface NodeBlock<Call = FinalCall> {
  readonly height: Height
  readonly hash: Digest
  readonly timeMs: TimeMs
  readonly calls: readonly Call[]
}
