/** Simulated time, in ms since the start of the history. It is an integer, so that simultaneous events run together. */
export type SimMs = number

interface Event {
  readonly at: SimMs
  readonly order: number
  run: (() => void) | undefined
}

const before = (a: Event, b: Event): boolean => a.at < b.at || (a.at === b.at && a.order < b.order)

/** A binary heap of events, by time and, within an instant, by order of creation. */
class EventHeap {
  readonly #events: Event[] = []

  get next(): Event | undefined {
    return this.#events[0]
  }

  push(event: Event): void {
    const events = this.#events
    let at = events.length
    while (at > 0) {
      const parent = (at - 1) >> 1
      const above = events[parent] as Event
      if (!before(event, above)) break
      events[at] = above
      at = parent
    }
    events[at] = event
  }

  pop(): void {
    const events = this.#events
    const last = events.pop()
    if (last === undefined || events.length === 0) return
    let at = 0
    for (;;) {
      let child = 2 * at + 1
      if (child >= events.length) break
      if (child + 1 < events.length && before(events[child + 1] as Event, events[child] as Event)) child += 1
      if (!before(events[child] as Event, last)) break
      events[at] = events[child] as Event
      at = child
    }
    events[at] = last
  }
}

/**
 * Simulated time. Every event of one instant runs, then all dependent promises settle, and only then does time advance.
 * So production code with `await` runs in one order per seed.
 */
export class Scheduler {
  nowMs: SimMs = 0
  /** Number of events that ran. */
  events = 0
  readonly #heap = new EventHeap()
  #soon: (() => void)[] = []
  #order = 0

  /** Runs an event after a delay. The returned function cancels it. */
  after(delayMs: number, run: () => void): () => void {
    const event: Event = { at: this.nowMs + Math.max(0, Math.round(delayMs)), order: this.#order, run }
    this.#order += 1
    this.#heap.push(event)
    return () => {
      event.run = undefined
    }
  }

  /** Resolves after a delay. It does not advance time itself, so `runUntil` must be running. */
  pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve))
  }

  /** Runs an event in this instant, after those already waiting for it. */
  soon(run: () => void): void {
    this.#soon.push(run)
  }

  /**
   * Runs all events up to and including `endMs`, or until `done` returns true. `done` is checked between groups of
   * simultaneous events, once their promises have settled.
   */
  runUntil(endMs: SimMs, done: () => boolean = () => false): Promise<void> {
    return repeatSettled(() => !done() && this.#advance(endMs))
  }

  /** Runs the events of the next instant. Returns `false` if there are none up to `endMs`. */
  #advance(endMs: SimMs): boolean {
    if (this.#soon.length === 0) {
      const next = this.#heap.next
      if (next === undefined || next.at > endMs) {
        this.nowMs = Math.max(this.nowMs, endMs)
        return false
      }
      this.nowMs = next.at
    }
    this.#runInstant()
    return true
  }

  #runInstant(): void {
    for (let next = this.#heap.next; next !== undefined && next.at <= this.nowMs; next = this.#heap.next) {
      this.#heap.pop()
      if (next.run === undefined) continue
      this.events += 1
      next.run()
    }
    while (this.#soon.length > 0) {
      const soon = this.#soon
      this.#soon = []
      for (const run of soon) {
        this.events += 1
        run()
      }
    }
  }
}

/**
 * Number of steps queued per turn of Node's event loop. Batching them saves time, because each turn costs a system
 * call.
 */
const STEPS_PER_TURN = 64

/**
 * Repeats a step until it returns `false`. Each step after the first runs in its own `setImmediate` callback. Between
 * two steps, Node runs all pending promise callbacks and reports unhandled rejections.
 */
function repeatSettled(step: () => boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    let queued = 1
    let isOver = false
    const next = (): void => {
      if (isOver) return
      queued -= 1
      try {
        isOver = !step()
      } catch (error) {
        isOver = true
        reject(error)
      }
      if (isOver) resolve()
      else if (queued === 0) for (; queued < STEPS_PER_TURN; queued++) setImmediate(next)
    }
    next()
  })
}
