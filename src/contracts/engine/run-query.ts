import { EtalonError } from '../../base/errors.js'
import { StateUnreadable } from './block-state.js'
import { Refusal } from './call.js'
import { encodeCanonical } from './canonical.js'
import type { Query } from './contract.js'
import type { Answer } from './interface.js'
import { GuardedReader, type QueryEnvironment, type QueryReader, queryContext } from './query-context.js'
import type { Entry } from './registry.js'

/**
 * Answer to a query, as canonical JSON.
 * @limit characters: `runtime/answer-too-large`
 */
const ANSWER_LENGTH_MAX = 1_048_576

/** What one run of a query gave: an answer, or what its handler threw. */
export type QueryOutcome = Answer | { readonly error: unknown }

/**
 * Runs the handler of a query.
 * @throws StateUnreadable, also if the handler has caught it
 */
export async function runQuery(
  entry: Entry<Query>,
  args: unknown,
  reader: QueryReader,
  environment: QueryEnvironment,
): Promise<QueryOutcome> {
  const guarded = new GuardedReader(reader)
  const ctx = queryContext(entry, guarded, environment)
  let outcome: QueryOutcome
  try {
    const value = await entry.run(() => entry.definition.handler(ctx, args as never))
    const { length } = encodeCanonical(value)
    outcome = length > ANSWER_LENGTH_MAX ? tooLarge(length) : { ok: true, value }
  } catch (error) {
    if (error instanceof StateUnreadable && guarded.failure === undefined) throw error
    outcome = error instanceof Refusal ? { ok: false, code: error.code, detail: error.detail } : { error }
  }
  if (guarded.failure === undefined) return outcome
  const { cause } = guarded.failure
  const isOvertaken = cause instanceof EtalonError && cause.code === 'read/overtaken'
  if (isOvertaken) return { ok: false, code: cause.code, detail: cause.message }
  throw guarded.failure
}

const tooLarge = (length: number): Answer => ({
  ok: false,
  code: 'runtime/answer-too-large',
  detail: `the answer has ${length} characters, and the limit is ${ANSWER_LENGTH_MAX}; ask for a smaller page`,
})
