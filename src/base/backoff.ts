/**
 * Returns the wait after a number of failures in a row. It doubles with each one, up to a limit. It has no jitter,
 * because each caller has its own source of randomness, or must use none.
 * @param first the wait if `failures` is 0, in any unit
 */
export const backoff = (first: number, failures: number, max = Number.POSITIVE_INFINITY): number =>
  Math.min(first * 2 ** failures, max)

/** Returns the wait after one more failure, for a caller that stores its wait instead of counting failures. */
export const nextBackoff = (wait: number, max?: number): number => backoff(wait, 1, max)
