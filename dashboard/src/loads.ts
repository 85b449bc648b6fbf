import { errorMessage } from '../../src/base/thrown.ts'

export interface Loading<T> {
  /** The newest data that has arrived. */
  readonly data?: T
  /** Why the last load failed. The data of an earlier one stays. */
  readonly error?: string
}

/** A load that takes longer may hang, so another starts beside it. The wait doubles with each load that is running. */
const PATIENCE_MS = 60_000
const RETRY_MS_MAX = 15_000

/** The repeated loads of one thing. None is ever cancelled: its data is shown, unless newer data has arrived first. */
export class Loads<T> {
  state: Loading<T> = {}
  onChange: () => void = () => undefined
  #started = 0
  #shown = 0
  #startedMs = 0
  /** When the newest load ended, or `undefined` while it runs. */
  #endedMs: number | undefined = Number.NEGATIVE_INFINITY
  #running = 0

  async start(load: () => Promise<T>): Promise<void> {
    const turn = ++this.#started
    this.#startedMs = performance.now()
    this.#endedMs = undefined
    this.#running += 1
    try {
      const data = await load()
      if (turn > this.#shown) [this.#shown, this.state] = [turn, { data }]
    } catch (error) {
      if (turn > this.#shown) this.state = { ...this.state, error: errorMessage(error) }
    }
    this.#running -= 1
    if (turn === this.#started) this.#endedMs = performance.now()
    this.onChange()
  }

  /** Returns the time until the next load should start. */
  waitMs(everyMs: number): number {
    const pauseMs = this.state.error === undefined ? everyMs : Math.min(everyMs, RETRY_MS_MAX)
    const dueMs =
      this.#endedMs === undefined ? this.#startedMs + PATIENCE_MS * 2 ** (this.#running - 1) : this.#endedMs + pauseMs
    return Math.max(0, dueMs - performance.now())
  }
}
