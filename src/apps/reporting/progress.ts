/** Shows the user one line of text while a task runs. */
export type Say = (text: string) => void

/**
 * Returns a throttled `say`, which shows at most one line per `intervalMs` and drops the others. It shows nothing
 * during the first interval.
 */
export function atMostEvery(intervalMs: number, say: Say): Say {
  let saidMs = performance.now()
  return (text) => {
    if (performance.now() - saidMs < intervalMs) return
    saidMs = performance.now()
    say(text)
  }
}

/**
 * Returns a text that estimates a task's remaining time from its pace so far.
 * @param startMs when the task started, according to `performance.now()`
 */
export function timeLeft(startMs: number, done: number, all: number): string {
  const seconds = (((performance.now() - startMs) / 1_000) * (all - done)) / done
  return seconds < 90 ? `about ${Math.ceil(seconds)} s left` : `about ${Math.round(seconds / 60)} min left`
}
