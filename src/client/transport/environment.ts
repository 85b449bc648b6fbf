import { STALE_CODE_HEADER, STALE_HEADER } from '../../protocol/codec/stale-header.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import { dial } from './dial.ts'
import { RESPONSE_BYTES_MAX, responseText } from './response-text.ts'
import type { StaleMark } from './stale.ts'

/** The clocks and timers of a client. */
export interface ClientClock {
  /** Returns the wall-clock time, which may be wrong and may jump. */
  nowMs(): TimeMs
  /** Returns a monotonic time, which never jumps. */
  monotonicMs(): number
  /** Calls `callback` once after `afterMs`. Returns a function that cancels the timer. */
  after(afterMs: number, callback: () => void): () => void
}

/** The platform services that a client uses. */
export interface Environment {
  /** Replaces the global `fetch`, for example to use a proxy or a client certificate. It must not follow redirects. */
  readonly fetch?: (url: string, init: RequestInit) => Promise<Response>
  /** Replaces the system clocks and timers, for simulations. */
  readonly clock?: ClientClock
}

/**
 * Default time the SDK waits for one replica.
 * @limit ms. Beyond the limit: It tries the next replica.
 */
export const DEFAULT_TIMEOUT_MS = 8_000

export const machineClock: ClientClock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after(afterMs, callback) {
    const timer = setTimeout(callback, afterMs)
    return () => clearTimeout(timer)
  },
}

export const pause = (clock: ClientClock, ms: number): Promise<void> =>
  new Promise((resolve) => clock.after(ms, resolve))

/**
 * Sends a request and reads its whole answer. Rejects after the timeout, or when the signal of `init` aborts.
 * @throws ResponseTooLong, and the errors of `dial`
 */
export async function fetchText(
  { clock = machineClock, fetch: send }: Environment,
  url: string,
  init: RequestInit,
  timeoutMs: number,
  bytesMax = RESPONSE_BYTES_MAX,
): Promise<{ readonly status: number; readonly text: string } & StaleMark> {
  const request = new AbortController()
  const abort = (): void => request.abort()
  init.signal?.throwIfAborted()
  const cancel = clock.after(timeoutMs, abort)
  init.signal?.addEventListener('abort', abort)
  try {
    const response = await dial(url, { ...init, signal: request.signal }, send)
    // A replacement for `fetch` may return no headers.
    const stale = response.headers?.get(STALE_HEADER) ?? undefined
    const staleCode = response.headers?.get(STALE_CODE_HEADER) ?? undefined
    return { status: response.status, text: await responseText(response, bytesMax), stale, staleCode }
  } finally {
    cancel()
    init.signal?.removeEventListener('abort', abort)
  }
}
