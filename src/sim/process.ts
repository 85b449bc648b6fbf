import type { Clock } from '../protocol/ports.js'
import type { Scheduler, SimMs } from './scheduler.js'

/** Simulated time 0 on every correct clock. */
export const EPOCH_MS = 1_700_000_000_000

/**
 * One life of a replica's process. All its callbacks pass through here, so that a dead process does nothing, and a
 * paused one receives everything late.
 */
export class SimProcess {
  readonly #scheduler: Scheduler
  readonly #clockErrorMs: () => number
  readonly #onError: (error: unknown) => void
  readonly #startMs: number
  #backlog: (() => void)[] = []
  #paused = false
  #dead = false
  #lagMs: (() => number) | undefined
  /** Time of the last turn of the slow event loop. */
  #turnedAt = -1
  #turns = false
  /** The code that ran last takes the CPU until then. */
  #busyUntilMs = 0
  #awaitsCpu = false

  constructor(scheduler: Scheduler, clockErrorMs: () => number, onError: (error: unknown) => void) {
    this.#scheduler = scheduler
    this.#startMs = scheduler.nowMs
    this.#clockErrorMs = clockErrorMs
    this.#onError = onError
  }

  get dead(): boolean {
    return this.#dead
  }

  get paused(): boolean {
    return this.#paused
  }

  /** Ends the process. None of its code runs afterwards. */
  kill(): void {
    this.#dead = true
    this.#backlog = []
  }

  pause(): void {
    this.#paused = true
  }

  /** Delivers everything that arrived during the pause, in order. */
  resume(): void {
    if (!this.#paused) return
    this.#paused = false
    this.#catchUp()
  }

  /**
   * Slows the event loop down: callbacks wait for the next turn.
   * @param lagMs returns the delay of the next turn, ms
   */
  drag(lagMs: () => number): void {
    this.#lagMs = lagMs
  }

  /** Restores the normal event loop. */
  hurry(): void {
    this.#lagMs = undefined
    if (!this.#paused) this.#catchUp()
  }

  #catchUp(): void {
    const backlog = this.#backlog
    this.#backlog = []
    for (const run of backlog) this.run(run)
  }

  /** Defers code to the next turn of the slow event loop. Within the time of a turn nothing waits. */
  #waits(code: () => void): boolean {
    if (this.#lagMs === undefined || this.#turnedAt === this.#scheduler.nowMs) return false
    this.#backlog.push(code)
    if (this.#turns) return true
    this.#turns = true
    this.#scheduler.after(this.#lagMs(), () => {
      this.#turns = false
      this.#turnedAt = this.#scheduler.nowMs
      if (!this.#paused && !this.#dead) this.#catchUp()
    })
    return true
  }

  /**
   * Takes CPU time. The clocks of the process advance at once, and its callbacks wait until simulated time has caught
   * up.
   * @returns the CPU time that this turn of the event loop has taken so far, ms
   */
  spend(ms: number): number {
    this.#busyUntilMs = this.#nowMs + ms
    return this.#busyUntilMs - this.#scheduler.nowMs
  }

  get #nowMs(): SimMs {
    return Math.max(this.#scheduler.nowMs, this.#busyUntilMs)
  }

  /** Defers code while the CPU is busy. */
  #isBusy(code: () => void): boolean {
    const busyMs = this.#nowMs - this.#scheduler.nowMs
    if (busyMs === 0 && !this.#awaitsCpu) return false
    this.#backlog.push(code)
    if (this.#awaitsCpu) return true
    this.#awaitsCpu = true
    this.#scheduler.after(busyMs, () => {
      this.#awaitsCpu = false
      if (!this.#paused && !this.#dead) this.#catchUp()
    })
    return true
  }

  /** Runs code of this process now, or when it resumes. An error belongs to the process, not to the simulator. */
  run(code: () => void): void {
    if (this.#dead) return
    if (this.#paused) {
      this.#backlog.push(code)
      return
    }
    if (this.#isBusy(code) || this.#waits(code)) return
    try {
      code()
    } catch (error) {
      this.#onError(error)
    }
  }

  after(delayMs: number, code: () => void): () => void {
    const busyMs = this.#nowMs - this.#scheduler.nowMs
    return this.#scheduler.after(busyMs + delayMs, () => this.run(code))
  }

  soon(code: () => void): void {
    this.#scheduler.soon(() => this.run(code))
  }

  /** Returns a promise that resolves after a delay, unless the process is dead by then. */
  delay(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve))
  }

  readonly clock: Clock = {
    nowMs: () => EPOCH_MS + this.#nowMs + this.#clockErrorMs(),
    monotonicMs: () => this.#nowMs - this.#startMs,
    after: (afterMs, callback) => this.after(afterMs, callback),
    soon: (callback) => this.soon(callback),
  }
}
