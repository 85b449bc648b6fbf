import { constants } from 'node:os'

/**
 * Handles signals from now on, because PID 1 of a container has no default actions. SIGINT and SIGTERM end the process at
 * once during the start, and when they are repeated.
 * @returns a function to call after the start. It resolves when the program is to stop, or its parent process has ended.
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
  // Rotations of logs send these. Without a listener, SIGHUP ends Node, and SIGUSR1 opens its debugger.
  for (const signal of ['SIGHUP', 'SIGUSR1'] as const) process.on(signal, () => undefined)
  return () =>
    new Promise((resolve) => {
      stopInOrder = resolve
      process.once('disconnect', () => resolve())
    })
}

/** Listens to SIGINT and SIGTERM once each, until the returned function is called. */
export function onceStopped(listener: () => void): () => void {
  process.once('SIGINT', listener).once('SIGTERM', listener)
  return () => void process.off('SIGINT', listener).off('SIGTERM', listener)
}
