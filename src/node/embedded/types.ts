import type { ContractCalls } from '../../client/calls/contract-handle.ts'
import type { ReceiptContent } from '../../client/calls/verified-receipt.ts'
import type { Method } from '../../contracts/engine/contract.ts'
import type { Digest, Height, TimeMs } from '../../protocol/types/index.ts'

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
   * The caller's name within its organization, which the contract sees as `ctx.caller.member`. Absent if the signing
   * key was not enrolled, or a vote has since given it to another member.
   */
  readonly member?: string
  /** Whether the member signed the call, or its organization's replica vouched for the name. */
  readonly mode: 'signed' | 'vouched'
  /** The contract's version at this height. Absent if the network had no such contract. */
  readonly version?: string
  /**
   * The call's arguments, or `null` if they are not valid JSON. A refused call's arguments may not match the schema.
   */
  readonly args: A
  /** The arguments as bytes, if they are not JSON. A log's packed commands are such bytes. */
  readonly rawArgs?: Uint8Array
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
