import { subtle } from 'node:crypto'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import type { Clock } from '../../src/protocol/ports.ts'

interface Timer {
  readonly atMs: number
  readonly callback: () => void
}

/** Interval at which `until` checks its condition, in ms. */
const POLL_MS = 20

/**
 * A clock that moves only while the process has nothing else to do, and then jumps to its next timer. Files are real,
 * but take no time on it. Unlike with `skippingClock`, a slow machine therefore cannot make a timeout expire.
 */
export class VirtualClock implements Clock {
  readonly #startMs = Date.now()
  /** In the order in which they fire. */
  readonly #timers: Timer[] = []
  #monotonicMs = 0
  #sleptMs = 0
  /** Number of running tasks that Node does not list among its active resources. */
  #hidden = 0

  nowMs(): number {
    return this.#startMs + this.#monotonicMs + this.#sleptMs
  }

  monotonicMs(): number {
    return this.#monotonicMs
  }

  sleptMs(): number {
    return this.#sleptMs
  }

  after(afterMs: number, callback: () => void): () => void {
    const timer = { atMs: this.#monotonicMs + Math.max(1, Math.ceil(afterMs)), callback }
    this.#timers.splice(this.#timers.findLastIndex(({ atMs }) => atMs <= timer.atMs) + 1, 0, timer)
    return () => {
      const index = this.#timers.indexOf(timer)
      if (index >= 0) this.#timers.splice(index, 1)
    }
  }

  soon(callback: () => void): void {
    setImmediate(callback)
  }

  /** Advances the time of day, as if the machine had slept. No timer fires. */
  sleepMachine(ms: number): void {
    this.#sleptMs += ms
  }

  pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve))
  }

  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.pause(POLL_MS)
  }

  /** Stops the clock during work that it cannot see, such as that of LevelDB. */
  async stoppedFor<T>(work: Promise<T>): Promise<T> {
    this.#hidden += 1
    try {
      return await work
    } finally {
      this.#hidden -= 1
    }
  }

  /**
   * Lets time pass until a task has ended.
   * @param check is called with the time that has passed, and throws to give up
   */
  async run<T>(task: () => Promise<T>, check: (passedMs: number) => void): Promise<T> {
    const startMs = this.#monotonicMs
    const { digest } = subtle
    // Checkpoints are hashed in the thread pool.
    subtle.digest = (...args) => this.stoppedFor(digest.apply(subtle, args))
    try {
      let hasEnded = false
      const result = task()
      const end = (): void => {
        hasEnded = true
      }
      result.then(end, end)
      for (await nextTurn(); !hasEnded; await nextTurn()) {
        const active = process.getActiveResourcesInfo()
        if (active.includes('Immediate')) continue
        const waitsForDisk = this.#hidden > 0 || active.some((kind) => /^(FSReq|CloseReq)/.test(kind))
        if (waitsForDisk || this.#timers.length === 0) await sleep(1)
        else this.#advance()
        check(this.#monotonicMs - startMs)
      }
      return await result
    } finally {
      Reflect.deleteProperty(subtle, 'digest')
    }
  }

  #advance(): void {
    this.#monotonicMs = (this.#timers[0] as Timer).atMs
    while (this.#timers[0]?.atMs === this.#monotonicMs) this.#timers.shift()?.callback()
  }
}
