import type { FastifyRateLimitStore } from '@fastify/rate-limit'

interface Window {
  readonly endMs: number
  count: number
}

/**
 * Counts the requests of each client for the rate limit. The store of the library measures with the wall clock: after
 * that was set back, a window would last until the clock has caught up, and lock its client out for as long.
 */
export class RequestCounts implements FastifyRateLimitStore {
  /** The open windows, oldest first. */
  readonly #windows = new Map<string, Window>()

  incr(client: string, done: (error: null, state: { current: number; ttl: number }) => void, windowMs: number): void {
    const nowMs = performance.now()
    for (const [key, { endMs }] of this.#windows) {
      if (endMs > nowMs) break
      this.#windows.delete(key)
    }
    const window = this.#windows.get(client) ?? { endMs: nowMs + windowMs, count: 0 }
    window.count += 1
    this.#windows.set(client, window)
    done(null, { current: window.count, ttl: Math.ceil(window.endMs - nowMs) })
  }

  child(): RequestCounts {
    return new RequestCounts()
  }
}
