import type { QueryAnswer } from '../../../protocol/codec/query-answers.ts'
import type { Clock } from '../../../protocol/ports.ts'
import { REPLY_BYTES_MAX } from '../replies/reply-cache.ts'
import type { QueryCaller, ReplicateOptions } from '../types.ts'

/**
 * Maximum time for which a replicated service waits for one asynchronous `query`.
 * @limit ms. Beyond the limit: `reply/query-failed`. The query's signal aborts, and `apply` continues.
 */
export const SERVICE_QUERY_MS_MAX = 5_000

export type QueryFunction = NonNullable<ReplicateOptions<unknown>['query']>

/** An answer, and why it has no bytes. The reason may quote the service's data, so it stays on this node. */
export interface QueryOutcome extends QueryAnswer {
  readonly problem?: unknown
}

/** Runs a program's `query` once, on a copy of the request. It never rejects. */
export async function runQuery(
  query: QueryFunction,
  request: Uint8Array,
  caller: Omit<QueryCaller, 'signal'>,
  clock: Pick<Clock, 'after'>,
): Promise<QueryOutcome> {
  const timeout = new AbortController()
  let cancel: (() => void) | undefined
  try {
    let result: unknown = query(new Uint8Array(request), { ...caller, signal: timeout.signal })
    if (!(result instanceof Uint8Array)) {
      const late = Promise.withResolvers<never>()
      cancel = clock.after(SERVICE_QUERY_MS_MAX, () => {
        timeout.abort(new Error(`it has not returned within ${SERVICE_QUERY_MS_MAX} ms`))
        late.reject(timeout.signal.reason)
      })
      result = await Promise.race([result, late.promise])
    }
    // The bytes may be part of the live state.
    if (result instanceof Uint8Array && result.length <= REPLY_BYTES_MAX)
      return { kind: 'bytes', bytes: new Uint8Array(result) }
    const problem = new TypeError(`it must return a \`Uint8Array\` of at most ${REPLY_BYTES_MAX} bytes`)
    return { kind: 'unusable', bytes: new Uint8Array(), problem }
  } catch (problem) {
    return { kind: 'failed', bytes: new Uint8Array(), problem }
  } finally {
    cancel?.()
  }
}
