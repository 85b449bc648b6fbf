import { EtalonError } from '../../base/errors.ts'
import { isTooDeep, VALUE_DEPTH_MAX } from '../../base/json-limits.ts'
import { argumentsText } from '../../protocol/codec/nesting.ts'
import { STALE_HEADER } from '../../protocol/codec/stale-header.ts'
import { errorOf, type FailedAttempt } from './attempts.ts'
import { resolvedFirst } from './connections.ts'
import { dial } from './dial.ts'
import { dialError } from './dial-errors.ts'
import { LONG_RESPONSE_BYTES_MAX, RESPONSE_BYTES_MAX, ResponseTooLong, responseText } from './response-text.ts'
import { staleError } from './stale.ts'

const TIMEOUT_MS = 8_000
/**
 * Routes whose responses grow with the data. All other routes get a lower size limit, because commands call them on
 * every replica, including any faulty one.
 */
const MAY_BE_LONG = /^\/v1\/(blocks\/.*\/|contracts|entries|evidence|transactions)/

/**
 * Sends a request to one replica. The answer has no proof.
 * @param onStale called if the replica says that it is behind or cut off
 * @returns parsed JSON
 * @throws EtalonError `client/unreachable`, `client/unexpected-answer`, or the error of the replica
 */
export async function askReplica(
  url: string,
  path: string,
  init: RequestInit = {},
  onStale?: (warning: EtalonError) => void,
): Promise<unknown> {
  const { ok, status, text, stale } = await answerOf(url, path, init)
  if (stale !== null) onStale?.(staleError(url, stale))
  let document: unknown
  try {
    document = JSON.parse(text)
  } catch {
    throw unexpected(`${url} did not answer with JSON (HTTP status ${status})`)
  }
  if (isTooDeep(document)) throw unexpected(`${url} answered with more than ${VALUE_DEPTH_MAX} levels of JSON`)
  if (ok) return document
  const { code, detail, remedy } = (document ?? {}) as Readonly<Record<string, unknown>>
  if (typeof code !== 'string' || typeof detail !== 'string') throw unexpected(`${url} answered HTTP status ${status}`)
  throw EtalonError.reported(code, detail, typeof remedy === 'string' ? remedy : 'See docs/reference/errors.md.')
}

const NO_REPLICA: readonly string[] = ['client/unreachable', 'client/unexpected-answer']

/** Tries the addresses in turn until a replica can be reached. */
export async function askFirst<T>(urls: readonly string[], ask: (url: string) => Promise<T>) {
  const attempts: FailedAttempt[] = []
  for (const url of await resolvedFirst(urls)) {
    try {
      return { url, answer: await ask(url) }
    } catch (error) {
      if (!(error instanceof EtalonError && NO_REPLICA.includes(error.code))) throw error
      attempts.push({ url, error, elsewhere: true })
    }
  }
  throw errorOf(attempts)
}

async function answerOf(url: string, path: string, init: RequestInit) {
  try {
    const response = await dial(`${url}${path}`, { signal: AbortSignal.timeout(TIMEOUT_MS), ...init })
    const { ok, status, headers } = response
    const text = await responseText(response, MAY_BE_LONG.test(path) ? LONG_RESPONSE_BYTES_MAX : RESPONSE_BYTES_MAX)
    return { ok, status, text, stale: headers.get(STALE_HEADER) }
  } catch (cause) {
    if (cause instanceof ResponseTooLong) throw unexpected(`${url}: ${cause.message}`)
    throw dialError(url, cause)
  }
}

function unexpected(message: string): EtalonError {
  return new EtalonError('client/unexpected-answer', message)
}

/** Returns the request for a query with these arguments. */
export const queryWith = (args: unknown): RequestInit => ({
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: argumentsText(args),
})

export type Ask = typeof askReplica
