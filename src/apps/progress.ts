/** Tells the user one line while a task runs. */
export type Say = (text: string) => void

/** Passes a line on only if the interval has passed since the last one, or since the start. */
export function atMostEvery(intervalMs: number, say: Say): Say {
  let saidMs = performance.now()
  return (text) => {
    if (performance.now() - saidMs < intervalMs) return
    saidMs = performance.now()
    say(text)
  }
}

/** Estimates the rest of a task from its pace so far. @param startMs by `performance.now` */
export function timeLeft(startMs: number, done: number, all: number): string {
  const seconds = (((performance.now() - startMs) / 1_000) * (all - done)) / done
  return seconds < 90 ? `about ${Math.ceil(seconds)} s left` : `about ${Math.round(seconds / 60)} min left`
}
