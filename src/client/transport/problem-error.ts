import { EtalonError } from '../../base/errors.ts'
import type { FailedAttempt } from './attempts.ts'

interface Problem {
  readonly code?: unknown
  readonly detail?: unknown
  readonly remedy?: unknown
  readonly retryAfterMs?: unknown
  readonly observer?: unknown
}

/** Longest text of a replica's error that a client passes on to logs and terminals, in characters. */
const TEXT_LENGTH_MAX = 16_384

/** Reads the body of a replica's error response. */
export function problemError(
  url: string,
  text: string,
  status: number,
): Pick<FailedAttempt, 'error' | 'observer' | 'retryAfterMs'> {
  let problem: Problem = {}
  try {
    problem = JSON.parse(text) ?? {}
  } catch {
    // Not a problem document: the server is not a replica.
  }
  const textOr = (value: unknown, otherwise: string): string =>
    typeof value === 'string' ? value.slice(0, TEXT_LENGTH_MAX) : otherwise
  const error = EtalonError.reported(
    textOr(problem.code, 'client/unexpected-answer'),
    textOr(problem.detail, `${url} answered with HTTP status ${status}`),
    textOr(problem.remedy, 'see docs/reference/errors.md'),
  )
  const { retryAfterMs } = problem
  return { error, observer: problem.observer === true, ...(typeof retryAfterMs === 'number' ? { retryAfterMs } : {}) }
}
