/**
 * Coalesces concurrent calls into rounds of requests. Callers that arrive during a round share the next one, because
 * the current round's responses may predate their call.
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
