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
