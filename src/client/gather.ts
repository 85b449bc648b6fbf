import type { ClientClock } from './environment.js'

/** Time that an unneeded request may still take, ms. */
const LINGER_MS = 250

/**
 * Asks all addresses at once, and returns as soon as the answers so far suffice. Open requests are then aborted, so a
 * silent replica delays nobody.
 * @param ask an address whose promise rejects gives no answer
 * @param clock delays the abort, which costs the connection, so that frequent callers do not reconnect all the time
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
  // One for each address, because Node warns of a signal with more than ten listeners.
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
