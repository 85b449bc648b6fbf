/**
 * Lets concurrent callers share one round of requests. A caller never joins a round that is in flight, because its
 * answers may be older than the call.
 */
export function sharedRounds<T>(run: () => Promise<T>): () => Promise<T> {
  let inFlight: Promise<unknown> = Promise.resolve()
  let next: Promise<T> | undefined
  return () => {
    next ??= inFlight.then(() => {
      next = undefined
      const round = run()
      inFlight = round.catch(() => undefined)
      return round
    })
    return next
  }
}
