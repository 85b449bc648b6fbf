import { confirmedRefusal, type FailedAttempt } from './attempts.js'
import { type ClientClock, machineClock } from './environment.js'

/** The one policy for repeating a request that a replica could not take. */

/** Shortest pause by default, whatever a replica asks for, ms. */
const PAUSE_MS_MIN = 50
/** A backoff doubles up to this, ms. */
const BACKOFF_MS_MAX = 1_000

/** Bounds of the retries of one request. */
export interface RetryLimits {
  readonly clock?: ClientClock
  /** Time on the monotonic clock at which no retry starts any more. None by default. */
  readonly endMs?: number
  readonly pauseMsMin?: number
  /** Keeps a faulty replica from delaying a caller that has no deadline. */
  readonly pauseMsMax?: number
  /** Ends a pause at once. */
  readonly signal?: AbortSignal | undefined
}

export const isBusy = ({ code }: { readonly code: string }): boolean => code === 'replica/busy'

/** Returns whether an error of a read ends without help. A long-running reader waits these out as well. */
export const isPassing = ({ code }: { readonly code: string }): boolean =>
  /^(client\/unreachable|read\/behind|replica\/(busy|stopping)|api\/too-many-requests)$/.test(code)

/**
 * Returns when the first busy replica may accept the request, ms. Returns nothing if none was busy, or if `witnesses`
 * replicas have refused alike, which no retry would change.
 */
export function busyMs(attempts: readonly FailedAttempt[], witnesses = Infinity): number | undefined {
  const times = attempts.flatMap(({ error, retryAfterMs }) => (isBusy(error) ? (retryAfterMs ?? []) : []))
  return times.length === 0 || confirmedRefusal(attempts, witnesses) ? undefined : Math.min(...times)
}

/**
 * Returns the pause for a replica that names none, ms. Without jitter, requests that were refused together would return
 * together, and leave the replica idle in between.
 */
export const backoffMs = (retries: number): number =>
  Math.min(PAUSE_MS_MIN * 2 ** retries, BACKOFF_MS_MAX) * (0.5 + Math.random())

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
 * @param askedMsOf returns the pause before the next attempt, or nothing if the result is final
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
