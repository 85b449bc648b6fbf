/**
 * Runs work with a signal that aborts after a time limit, or when a long-lived signal does. `AbortSignal.any` is no
 * alternative: Node keeps its result for as long as the long-lived signal, if any listener is left on it.
 * @param after starts the timer, and returns a function that cancels it
 */
export async function withDeadline<T>(
  after: (abort: () => void) => () => void,
  stopped: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController()
  const abort = (): void => controller.abort()
  const cancel = after(abort)
  if (stopped?.aborted) abort()
  stopped?.addEventListener('abort', abort)
  try {
    return await work(controller.signal)
  } finally {
    cancel()
    stopped?.removeEventListener('abort', abort)
  }
}
