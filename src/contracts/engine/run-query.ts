import { EtalonError } from '../../base/errors.ts'
import { StateUnreadable } from './block-state.ts'
import { OUTPUT_LENGTH_MAX, Refusal } from './call.ts'
import { encodeCanonical } from './canonical.ts'
import type { Query } from './contract.ts'
import { RUNTIME_REFUSALS } from './describe.ts'
import type { Answer } from './interface.ts'
import { GuardedReader, type QueryEnvironment, type QueryReader, queryContext } from './query-context.ts'
import type { Entry } from './registry.ts'

/**
 * Maximum length of a query's result as canonical JSON, for deployed contracts, those from `defineContract`, and
 * `pki.register`. Other queries have the same limit as method results.
 * @limit characters. Beyond the limit: `runtime/answer-too-large`
 */
export const ANSWER_LENGTH_MAX = 1_048_576

/** The outcome of running a query: an answer, or a fault with an optional remedy. */
export type QueryOutcome = Answer | { readonly error: unknown; readonly remedy?: string }

const CANCELLED: Answer = { ok: false, code: 'client/cancelled', detail: 'the caller abandoned the query' }

/**
 * Runs a query's handler. A cancelled query stops the next time it lists the state.
 * @throws StateUnreadable if a read failed, even if the handler caught the error. A read that fails with
 * `read/overtaken` is returned as a refusal instead
 */
export async function runQuery(
  entry: Entry<Query>,
  args: unknown,
  reader: QueryReader,
  environment: QueryEnvironment,
): Promise<QueryOutcome> {
  if (environment.isCancelled()) return CANCELLED
  const guarded = new GuardedReader(reader)
  const ctx = queryContext(entry, guarded, environment)
  let outcome: QueryOutcome
  try {
    const value = await entry.run(() => entry.definition.handler(ctx, args as never))
    outcome = tooLarge(entry.definition, encodeCanonical(value).length) ?? { ok: true, value }
  } catch (error) {
    if (error instanceof StateUnreadable && guarded.failure === undefined && !environment.isCancelled()) throw error
    outcome = error instanceof Refusal ? { ok: false, code: error.code, detail: error.detail } : { error }
  }
  if (guarded.failure === undefined) return environment.isCancelled() ? CANCELLED : outcome
  const { cause } = guarded.failure
  const isOvertaken = cause instanceof EtalonError && cause.code === 'read/overtaken'
  if (isOvertaken) return { ok: false, code: cause.code, detail: cause.message }
  throw guarded.failure
}

/**
 * Returns the failure for an oversized answer, or `undefined` if it fits. Queries that do not come from
 * `defineContract` or deployed code have the lower limit, and fail as a contract fault.
 */
function tooLarge({ unlisted, hasLongAnswers }: Query, length: number): QueryOutcome | undefined {
  const lengthMax = unlisted || hasLongAnswers ? ANSWER_LENGTH_MAX : OUTPUT_LENGTH_MAX
  if (length <= lengthMax) return undefined
  const detail = `the answer has ${length} characters, and the limit is ${lengthMax}`
  if (unlisted === true) return { ok: false, code: 'runtime/answer-too-large', detail }
  return {
    error: new RangeError(detail),
    remedy: `${RUNTIME_REFUSALS['runtime/answer-too-large'].remedy} Here ${detail}.`,
  }
}
