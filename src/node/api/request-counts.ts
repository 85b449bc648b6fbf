import type { FastifyRateLimitStore } from '@fastify/rate-limit'

interface Window {
  readonly endMs: number
  count: number
}

/**
 * A rate-limit store that uses the monotonic clock. The library's own store uses the wall clock, so setting the time
 * back would lock clients out until the clock caught up.
 */
export class RequestCounts implements FastifyRateLimitStore {
  /** Each client's current rate-limit window, oldest first. */
  readonly #windows = new Map<string, Window>()

  incr(client: string, done: (error: null, state: { current: number; ttl: number }) => void, windowMs: number): void {
    done(null, this.add(client, 1, windowMs))
  }

  /** Counts requests. Returns the client's count in its current window, and the time until that ends. */
  add(client: string, requests: number, windowMs: number): { current: number; ttl: number } {
    const nowMs = performance.now()
    for (const [key, { endMs }] of this.#windows) {
      if (endMs > nowMs) break
      this.#windows.delete(key)
    }
    const window = this.#windows.get(client) ?? { endMs: nowMs + windowMs, count: 0 }
    window.count += requests
    this.#windows.set(client, window)
    return { current: window.count, ttl: Math.ceil(window.endMs - nowMs) }
  }

  child(): RequestCounts {
    return new RequestCounts()
  }
}
