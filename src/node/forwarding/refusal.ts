import {
  confirmedRefusal,
  errorOf,
  type FailedAttempt,
  mayHaveArrived,
  wasAnswered,
} from '../../client/transport/attempts.ts'
import { busyMs } from '../../client/transport/busy-retry.ts'
import type { Refusal } from '../../replica/index.ts'

/** Minimum delay before retrying a forwarded transaction, in ms. */
export const RETRY_MS = 500

/** The voters' responses to a forwarded transaction that did not become final. */
export interface FailedForwarding {
  /** The attempts of the last round. */
  readonly last: readonly FailedAttempt[]
  /** Attempts from earlier rounds, which were retried because a voter was busy. */
  readonly earlier: readonly FailedAttempt[]
  /** How many matching refusals end the forwarding: f + 1, or all configured voters if there are fewer. */
  readonly needed: number
  /** Number of matching refusals needed to be sure that one comes from a correct voter: f + 1. */
  readonly witnesses: number
  /** Why no voter can be reached, if that is known. */
  readonly problem: string | undefined
}

/**
 * Decides what an observer tells its client. If a voter might still order the transaction, it reports
 * `transaction/outcome-unknown` instead of a definite refusal.
 */
export function refusalOf({ last, earlier, needed, witnesses, problem }: FailedForwarding): Omit<Refusal, 'kind'> {
  const confirmed = confirmedRefusal(last, needed)
  const { code, message } = confirmed ?? errorOf(last)
  const detail = `a voter may have accepted it; last result: ${code}: ${message}`
  const unknown = { code: 'transaction/outcome-unknown', detail }
  if ([...earlier, ...last].some(mayHaveArrived)) return unknown

  if (confirmed !== undefined) {
    const { retryAfterMs } = last.find(({ error }) => error === confirmed) ?? {}
    const wait = retryAfterMs === undefined ? {} : { retryAfterMs }
    return { code, detail: message, ...wait, unconfirmed: needed < witnesses }
  }

  const retryAfterMs = busyMs(last)
  if (retryAfterMs !== undefined)
    return { code: 'replica/busy', detail: "this observer's voters are busy", retryAfterMs }

  // A faulty voter could refuse a transaction and still order it later, so the outcome is unknown. The exception is
  // when a single refusal is enough, because that voter has to be trusted anyway.
  const wasSeen = earlier.length > 0 || last.some(wasAnswered)
  if (wasSeen && needed !== 1) return unknown
  const why = `no voter accepted it from this observer: ${problem ?? message}`
  return { code: 'replica/following', detail: why, retryAfterMs: RETRY_MS }
}
