import { ERRORS, type ErrorCode, type ErrorEntry } from '../../base/error-catalogue.ts'
import type { RefusalEntry } from '../../contracts/index.ts'
import type { Problem } from './responses.ts'

const CATALOGUE: Readonly<Record<string, ErrorEntry | undefined>> = ERRORS

/** Fallback entry for an error code that neither the catalogue nor a contract describes. */
const UNKNOWN: ErrorEntry = {
  title: 'The contract refused the transaction',
  remedy: 'See the documentation of the contract.',
}

const CONTRACT_STATUS = 422
const IDENTITY_STATUS = 403

/** Builds the problem document for an API error. */
export const problem = (code: ErrorCode, detail: string): Problem => reportedProblem(code, detail)

/**
 * Builds the problem document for an error code that the replica or a contract reported.
 * @param refusal the contract's description of the code, if a contract refused the call
 */
export function reportedProblem(code: string, detail: string, retryAfterMs?: number, refusal?: RefusalEntry): Problem {
  const { title, remedy, status = CONTRACT_STATUS }: ErrorEntry = CATALOGUE[code] ?? refusal ?? UNKNOWN
  return {
    type: `urn:etalon:problem:${code}`,
    title,
    status: code.startsWith('identity/') ? IDENTITY_STATUS : status,
    code,
    detail,
    remedy,
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
  }
}

/**
 * Changes a forwarded refusal's status to 502, unless it is already retryable. A client could otherwise count the
 * observer's refusal as if it came from a voter.
 */
export const asForwarded = (problem: Problem): Problem =>
  problem.status >= 500 || problem.status === 429 ? problem : { ...problem, status: 502 }

/** Thrown by a route and rendered by the error handler. */
export class ProblemError extends Error {
  override readonly name = 'ProblemError'
  readonly code: string
  readonly retryAfterMs: number | undefined
  /** Replaces the error code's default remedy. */
  readonly remedy: string | undefined = undefined
  readonly forwarded: boolean | undefined = undefined
  readonly transaction: string | undefined = undefined
  /** A warning that is appended to the remedy. */
  readonly caution: string | undefined = undefined

  constructor(code: ErrorCode, detail: string, retryAfterMs?: number) {
    super(detail)
    this.code = code
    this.retryAfterMs = retryAfterMs
  }

  /** Creates the error for a refusal that the replica or a contract reported. */
  static reported(
    refusal: Pick<Problem, 'code' | 'detail'> & Partial<Problem & { forwarded: boolean; caution: string }>,
  ): ProblemError {
    const { code, detail, retryAfterMs, remedy, forwarded, transaction, caution } = refusal
    return Object.assign(new ProblemError('api/internal', detail, retryAfterMs), {
      code,
      remedy,
      forwarded,
      transaction,
      caution,
    })
  }
}
