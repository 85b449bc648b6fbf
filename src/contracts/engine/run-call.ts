import type { Digest } from '../../protocol/types/index.ts'
import { StateUnreadable } from './block-state.ts'
import { type BlockContext, Call, encodeOutput, Refusal } from './call.ts'
import type { Caller } from './contract.ts'
import { MUST_NOT_BE_ASYNC } from './promises.ts'
import type { PreparedCall } from './task.ts'

/** The outcome of running a handler once. Its changes are not yet committed to the block. */
export type Outcome =
  | { readonly kind: 'done'; readonly result: string; readonly call: Call }
  | { readonly kind: 'refused'; readonly refusal: Refusal }
  | { readonly kind: 'fault'; readonly error: unknown }

/**
 * Runs a method's handler.
 * @throws StateUnreadable if a read failed, even if the handler caught the error
 */
export function runCall(block: BlockContext, prepared: PreparedCall, transaction: Digest, caller: Caller): Outcome {
  const { entry, args } = prepared
  const call = new Call(block, prepared, transaction, caller)
  let outcome: Outcome
  try {
    const result = entry.run(() => {
      const value = entry.definition.handler(call, args as never)
      if (value instanceof Promise) throw new TypeError(`the handler returned a promise. ${MUST_NOT_BE_ASYNC}`)
      return encodeOutput(value)
    })
    outcome = { kind: 'done', result, call }
  } catch (error) {
    // Treat a `Refusal` from deployed code as a refusal rather than a fault. Such code validates its own arguments, and
    // the resulting `runtime/invalid-arguments` is thrown directly, because `ctx.refuse` does not allow that code.
    const isOwnCheck = error instanceof Refusal && entry.earlyProblem !== undefined
    outcome = isOwnCheck ? { kind: 'refused', refusal: error } : { kind: 'fault', error }
  }
  call.hasEnded = true
  if (block.state.failure !== undefined) throw block.state.failure
  if (outcome.kind === 'fault' && outcome.error instanceof StateUnreadable) throw outcome.error
  return call.refused === undefined ? outcome : { kind: 'refused', refusal: call.refused }
}
