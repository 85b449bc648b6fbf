import type { TimeMs } from '../../protocol/types/index.ts'
import { type ClientClock, type Environment, fetchText, machineClock } from './environment.ts'
import { gather } from './gather.ts'

const TIMEOUT_MS = 2_000
/** Clock offsets smaller than this are ignored, in ms. */
const TOLERANCE_MS = 1_000
/** How often the clock offset is measured, in ms. */
export const CLOCK_AGE_MS_MAX = 300_000
/** How soon to measure again if the replicas did not agree, in ms. */
const RETRY_MS = 5_000
/**
 * How often to measure while block time is ahead of the replicas' clocks, in ms. The network's time then stands still, so
 * an older offset would put expiries further ahead than the replicas accept.
 */
const STANDSTILL_AGE_MS_MAX = 1_000

/** How far this machine's clock is ahead of one replica's. */
interface Reading {
  readonly ms: number
  readonly observer: object | undefined
  /** Whether the replica reports that block time is ahead of the clocks. */
  readonly standsStill: boolean
}

/**
 * Estimates the network's time, which is used to set a transaction's expiry. The local clock may be wrong, so it asks
 * the replicas on first use, after the local clock jumps, and every few minutes.
 *
 * Until enough replicas agree, it uses the earliest time that it has seen. That is the safe direction: if a transaction
 * expires too soon, its outcome can be determined immediately. If its expiry is far in the future, its outcome may stay
 * unknown until that time.
 */
export class NetworkClock {
  readonly #urls: readonly string[]
  readonly #environment: Environment
  readonly #clock: ClientClock
  readonly #needed: () => number
  readonly #refreshView: () => Promise<void>
  #aheadMs = 0
  #isAgreed = false
  /**
   * The latest measurement, shared by all callers. `localMs` is wall-clock time minus monotonic time when it began, and
   * is used to detect clock jumps.
   */
  #latest: { readonly done: Promise<void>; readonly localMs: number } | undefined
  /** Monotonic time of the next measurement. */
  #dueMs = 0

  /**
   * @param urls API addresses of replicas
   * @param needed returns how many replicas must agree
   * @param refreshView brings `needed` up to date
   */
  constructor(
    urls: readonly string[],
    environment: Environment = {},
    needed: () => number = () => 1,
    refreshView: () => Promise<void> = () => Promise.resolve(),
  ) {
    this.#urls = urls
    this.#environment = environment
    this.#clock = environment.clock ?? machineClock
    this.#needed = needed
    this.#refreshView = refreshView
  }

  /** How far this machine's clock is ahead of the network's, in ms. It is 0 while unknown. */
  get aheadMs(): number {
    return this.#aheadMs
  }

  async nowMs(): Promise<TimeMs> {
    const monotonicMs = this.#clock.monotonicMs()
    const localMs = this.#clock.nowMs() - monotonicMs
    if (this.#latest !== undefined && Math.abs(localMs - this.#latest.localMs) > TOLERANCE_MS) {
      // The wall clock has jumped, because it was set or because the machine was suspended.
      this.#aheadMs = Math.max(0, Math.round(this.#aheadMs + localMs - this.#latest.localMs))
      this.#isAgreed = false
      this.doubt()
    }
    if (this.#latest === undefined || monotonicMs >= this.#dueMs) {
      this.#dueMs = monotonicMs + CLOCK_AGE_MS_MAX
      this.#latest = { done: this.#measure(), localMs }
    }
    await this.#latest.done
    return this.#clock.nowMs() - this.#aheadMs
  }

  /** Makes the next caller measure again. */
  doubt(): void {
    this.#dueMs = Number.NEGATIVE_INFINITY
  }

  async #measure(): Promise<void> {
    const ask = async (base: string, signal: AbortSignal): Promise<Reading> => {
      const { text } = await fetchText(this.#environment, `${base}/v1/status`, { signal }, TIMEOUT_MS)
      const { timeMs, observer, blockTimeAheadMs } = JSON.parse(text) as {
        readonly timeMs: number
        readonly observer?: object
        readonly blockTimeAheadMs?: number
      }
      if (!Number.isSafeInteger(timeMs)) throw new Error('no time')
      return { ms: this.#clock.nowMs() - timeMs, observer, standsStill: blockTimeAheadMs !== undefined }
    }
    const askAll = (): Promise<readonly Reading[]> => gather(this.#urls, ask, (all) => this.#agreed(all) !== undefined)
    let answers = await askAll()
    // Refresh the view, to learn how many replicas must agree, only if the offset would change. Keeping the current
    // offset requires no trust in the replicas, so most clients skip this wait.
    const changeMs = (this.#agreed(answers) ?? this.#aheadMs) - this.#aheadMs
    if (this.#urls.length > 1 && Math.abs(changeMs) >= TOLERANCE_MS) {
      await this.#refreshView()
      if (this.#agreed(answers) === undefined) answers = await askAll()
    }
    const agreedMs = this.#agreed(answers)
    if (agreedMs === undefined) this.#dueMs = this.#clock.monotonicMs() + (answers.length === 0 ? 0 : RETRY_MS)
    else this.#isAgreed = true
    const aheadMs = agreedMs ?? Math.max(this.#aheadMs, ...(this.#isAgreed ? [] : answers.map(({ ms }) => ms)))
    this.#aheadMs = Math.abs(aheadMs) < TOLERANCE_MS ? 0 : aheadMs
    // Heed the claim only if the agreed time is ahead of this clock, so that one liar cannot cause constant requests.
    if (this.#aheadMs < 0 && answers.some(({ standsStill }) => standsStill))
      this.#dueMs = this.#clock.monotonicMs() + STANDSTILL_AGE_MS_MAX
  }

  /**
   * Returns an offset that enough voters agree on, allowing for network latency, or `undefined` if there is none.
   * Observers do not count. A client with too few voter URLs has to trust the ones it has, and falls back to observers
   * only if it has no voter URL.
   */
  #agreed(answers: readonly Reading[]): number | undefined {
    const voters = answers.filter(({ observer }) => !observer)
    const needed = Math.min(this.#needed(), this.#urls.length - answers.length + voters.length)
    return (needed === 0 ? answers : voters).find(
      (one) => voters.filter((other) => Math.abs(one.ms - other.ms) <= TIMEOUT_MS).length >= needed,
    )?.ms
  }
}
