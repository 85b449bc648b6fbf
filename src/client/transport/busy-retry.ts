import { backoff } from '../../base/backoff.ts'
import { confirmedRefusal, type FailedAttempt } from './attempts.ts'
import { type ClientClock, machineClock } from './environment.ts'

/** The shared policy for retrying requests to busy replicas. */

/** The default minimum pause in ms, even if a replica asks for a shorter one. */
const PAUSE_MS_MIN = 50
/** The cap on the exponential backoff, in ms. Jitter is applied afterwards, and can add up to 50 %. */
const BACKOFF_MS_MAX = 1_000

/** Limits on retrying one request. */
export interface RetryLimits {
  readonly clock?: ClientClock
  /** Deadline on the monotonic clock, after which no retry starts. None by default. */
  readonly endMs?: number
  readonly pauseMsMin?: number
  /** The longest pause, in ms. It keeps a faulty replica from stalling a caller that has no deadline. */
  readonly pauseMsMax?: number
  /** Ends a pause at once. */
  readonly signal?: AbortSignal | undefined
}

export const isBusy = ({ code }: { readonly code: string }): boolean => code === 'replica/busy'

/** Returns whether a read error is transient, so that a long-running reader should wait and retry. */
export const isPassing = ({ code }: { readonly code: string }): boolean =>
  /^(client\/unreachable|read\/behind|replica\/(busy|stopping)|api\/too-many-requests)$/.test(code)

/**
 * Returns the shortest retry delay that a busy replica asked for, in ms. Returns `undefined` if no busy replica
 * specified a delay, or if `witnesses` replicas gave the same refusal, which makes retrying pointless.
 */
export function busyMs(attempts: readonly FailedAttempt[], witnesses = Infinity): number | undefined {
  const times = attempts.flatMap(({ error, retryAfterMs }) => (isBusy(error) ? (retryAfterMs ?? []) : []))
  return times.length === 0 || confirmedRefusal(attempts, witnesses) ? undefined : Math.min(...times)
}

/**
 * Returns an exponential backoff in ms, for a replica that did not specify a delay. Without the jitter, requests that
 * were refused together would retry together, and leave the replica idle in between.
 */
export const backoffMs = (retries: number): number =>
  backoff(PAUSE_MS_MIN, retries, BACKOFF_MS_MAX) * (0.5 + Math.random())

/** Waits for the time that a replica asked for, within the limits. Resolves to whether the caller may try again. */
export async function waitToRetry(askedMs: number, limits: RetryLimits = {}): Promise<boolean> {
  const { clock = machineClock, endMs = Infinity, pauseMsMin = PAUSE_MS_MIN, pauseMsMax = Infinity, signal } = limits
  const pauseMs = Math.min(Math.max(askedMs, pauseMsMin), pauseMsMax)
  if (signal?.aborted || clock.monotonicMs() + pauseMs >= endMs) return false
  await new Promise<void>((resolve) => {
    const end = (): void => {
      cancel()
      signal?.removeEventListener('abort', end)
      resolve()
    }
    const cancel = clock.after(pauseMs, end)
    signal?.addEventListener('abort', end)
  })
  return !signal?.aborted
}

/**
 * Repeats an attempt within the limits, and returns the last result.
 * @param askedMsOf returns the pause before the next attempt in ms, or `undefined` if the result is final
 */
export async function retry<T>(
  limits: RetryLimits,
  attempt: () => Promise<T>,
  askedMsOf: (result: T, retries: number) => number | undefined,
): Promise<T> {
  for (let retries = 0; ; retries++) {
    const result = await attempt()
    const askedMs = askedMsOf(result, retries)
    if (askedMs === undefined || !(await waitToRetry(askedMs, limits))) return result
  }
}
