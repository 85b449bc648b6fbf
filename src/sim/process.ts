import type { Clock } from '../protocol/ports.ts'
import type { Scheduler, SimMs } from './scheduler.ts'

/** The wall-clock time that a correct clock shows at simulated time 0. */
export const EPOCH_MS = 1_700_000_000_000

/**
 * One run of a replica's process, from start to exit. All its timers and deliveries pass through here, so that a dead
 * process receives nothing, and a paused one receives everything late.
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
  /** The CPU is busy with earlier work until this time. */
  #busyUntilMs = 0
  #awaitsCpu = false
  /** How far the wall clock has jumped while this process was running, on top of its machine's error, in ms. */
  clockJumpMs = 0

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

  /**
   * Ends the process. None of its timers or deliveries run afterwards. Code that is already running, or whose promise
   * has resolved, still continues, so the simulated disk and transport check `dead`.
   */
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
   * Slows down the event loop, so that callbacks wait for its next turn.
   * @param lagMs returns the delay until the next turn, in ms
   */
  slowDown(lagMs: () => number): void {
    this.#lagMs = lagMs
  }

  /** Restores the normal event loop. */
  restoreSpeed(): void {
    this.#lagMs = undefined
    if (!this.#paused) this.#catchUp()
  }

  #catchUp(): void {
    const backlog = this.#backlog
    this.#backlog = []
    for (const run of backlog) this.run(run)
  }

  /**
   * Defers code to the next turn of a slow event loop, and returns whether it did. During a turn, nothing is deferred.
   */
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
   * Consumes CPU time. The process's clocks advance immediately, and its callbacks wait until simulated time has caught
   * up.
   * @returns the CPU time that this turn of the event loop has used so far, in ms
   */
  spend(ms: number): number {
    this.#busyUntilMs = this.#nowMs + ms
    return this.#busyUntilMs - this.#scheduler.nowMs
  }

  get #nowMs(): SimMs {
    return Math.max(this.#scheduler.nowMs, this.#busyUntilMs)
  }

  /** Defers code while the CPU is busy, and returns whether it did. */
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

  /**
   * Runs code in this process. The code is deferred while the process is paused, busy or slowed down, and dropped if it
   * is dead. An exception is reported as a failure of the process, not of the simulator.
   */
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
    nowMs: () => EPOCH_MS + this.#nowMs + this.#clockErrorMs() + this.clockJumpMs,
    monotonicMs: () => this.#nowMs - this.#startMs,
    after: (afterMs, callback) => this.after(afterMs, callback),
    soon: (callback) => this.soon(callback),
  }
}
