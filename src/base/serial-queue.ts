/** Runs asynchronous tasks one at a time, in the order in which they were added. A failed task does not stop the rest. */
export class SerialQueue {
  #last: Promise<void> = Promise.resolve()

  /** Runs a task once all earlier ones have ended, and returns its result. The caller must handle a rejection. */
  run<T>(task: () => T | Promise<T>): Promise<T> {
    const result = this.#last.then(task)
    this.#last = result.then(ignore, ignore)
    return result
  }

  /** Resolves once all tasks added so far have ended. Never rejects. */
  drained(): Promise<void> {
    return this.#last
  }
}

function ignore(): void {}
