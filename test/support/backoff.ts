import { setTimeout as sleep } from 'node:timers/promises'

/**
 * Returns a function that pauses between polls: first for `firstMs`, then longer each time, up to ten times as long.
 * Constant polling takes CPU time away from the processes that a test is waiting for.
 */
export function backoff(firstMs: number): () => Promise<void> {
  let polls = 0
  return () => sleep(firstMs * Math.min(1.4 ** polls++, 10))
}
