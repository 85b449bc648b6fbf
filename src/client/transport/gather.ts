import type { ClientClock } from './environment.ts'

/** Grace period before a request that is no longer needed is aborted, in ms. */
export const LINGER_MS = 250

/**
 * Asks all URLs in parallel, and returns as soon as the answers so far are enough, or all requests have ended. Any
 * remaining requests are then aborted, so a silent replica causes no delay.
 * @param ask makes one request. A rejection counts as no answer.
 * @param clock if given, the abort is delayed briefly. Aborting closes the connection, so frequent callers would
 * otherwise keep reconnecting.
 * @param cancel aborts all requests
 * @returns the answers, in order of arrival
 */
export function gather<T>(
  urls: readonly string[],
  ask: (url: string, signal: AbortSignal) => Promise<T>,
  suffice: (answers: readonly T[]) => boolean,
  clock?: ClientClock,
  cancel?: AbortSignal | null,
): Promise<readonly T[]> {
  const answers: T[] = []
  // Use one controller per URL, because Node warns if a signal has more than ten listeners.
  const requests = urls.map((url) => ({ url, abort: new AbortController() }))
  return new Promise((resolve) => {
    let open = urls.length + 1
    let cancelAbort: (() => void) | undefined
    const abortAll = (): void => {
      for (const { abort } of requests) abort.abort()
    }
    const settled = (): void => {
      open -= 1
      if (open === 0) {
        cancelAbort?.()
        cancel?.removeEventListener('abort', abortAll)
      }
      if (cancelAbort !== undefined || (open > 0 && !suffice(answers))) return
      resolve([...answers])
      if (open > 0 && clock !== undefined) cancelAbort = clock.after(LINGER_MS, abortAll)
      else abortAll()
    }
    if (cancel?.aborted) abortAll()
    cancel?.addEventListener('abort', abortAll)
    for (const { url, abort } of requests) {
      void ask(url, abort.signal)
        .then((answer) => answers.push(answer))
        .then(settled, settled)
    }
    settled()
  })
}
