import { constants } from 'node:os'

/**
 * Installs a service's signal handlers. Call it before the service waits for anything. SIGINT and
 * SIGTERM exit immediately during startup, and when they are received a second time.
 * @returns a function to call after startup. Its promise resolves when a graceful shutdown is requested, or when the
 * parent process disconnects.
 */
export function handleSignals(): () => Promise<void> {
  let stopInOrder: (() => void) | undefined
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    let isRepeated = false
    process.on(signal, () => {
      if (stopInOrder === undefined || isRepeated) process.exit(128 + constants.signals[signal])
      isRepeated = true
      stopInOrder()
    })
  }
  // Log rotation sends these signals. Without a listener, SIGHUP terminates Node and SIGUSR1 starts its debugger.
  for (const signal of ['SIGHUP', 'SIGUSR1'] as const) process.on(signal, () => undefined)
  return () =>
    new Promise((resolve) => {
      stopInOrder = resolve
      process.once('disconnect', () => resolve())
    })
}

/** Calls `listener` on the first SIGINT and on the first SIGTERM. Returns a function that removes it. */
export function onceStopped(listener: () => void): () => void {
  process.once('SIGINT', listener).once('SIGTERM', listener)
  return () => void process.off('SIGINT', listener).off('SIGTERM', listener)
}
