import { EtalonError } from '../../base/errors.js'
import { sortNumbers } from '../../base/sort-numbers.js'
import type { Clock, Counters, Logger } from '../../protocol/ports.js'
import type { ReplicaId, TimeMs } from '../../protocol/types/index.js'

/**
 * Clock difference from most peers.
 * @limit ms: The log warns. At `clockDriftMsMax` or more, the replica is unhealthy.
 */
export const CLOCK_WARN_MS = 1_000
/** Time for which a sample counts, ms. */
const CLOCK_SAMPLE_MS = 30_000

interface ClockWatchModules {
  readonly clock: Clock
  readonly counters: Counters
  readonly logger: Logger
}

/**
 * Compares the clock of this replica with those of its peers. The median is used, so a minority of wrong clocks does
 * not matter. Transactions of clients expire by the time of the network, not by the clock of this machine.
 */
export class ClockWatch {
  readonly #modules: ClockWatchModules
  readonly #driftMsMax: number
  readonly #faultyMax: () => number
  readonly #samples = new Map<ReplicaId, { readonly aheadMs: number; readonly atMs: number }>()
  #isWarned = false

  /**
   * @param driftMsMax difference from which peers reject the proposals of this replica
   * @param faultyMax returns how many peers may lie
   */
  constructor(modules: ClockWatchModules, driftMsMax: number, faultyMax: () => number) {
    this.#faultyMax = faultyMax
    this.#modules = modules
    this.#driftMsMax = driftMsMax
  }

  /** Notes the answer to a ping. The peer read its clock in the middle of the round trip, as far as anyone can tell. */
  pong(from: ReplicaId, ping: number, peerMs: TimeMs): void {
    const { clock } = this.#modules
    const atMs = clock.monotonicMs()
    const roundTripMs = atMs - ping
    if (roundTripMs < 0 || roundTripMs > CLOCK_SAMPLE_MS) return
    this.#samples.set(from, { aheadMs: clock.nowMs() - roundTripMs / 2 - peerMs, atMs })
  }

  /** How far this clock is ahead of most peers, ms. Negative if it is behind, and 0 while nothing is known. */
  get aheadMs(): number {
    const nowMs = this.#modules.clock.monotonicMs()
    const recent: number[] = []
    for (const { aheadMs, atMs } of this.#samples.values()) if (nowMs - atMs <= CLOCK_SAMPLE_MS) recent.push(aheadMs)
    const f = this.#faultyMax()
    if (recent.length <= f) return 0
    sortNumbers(recent)
    const lower = recent[(recent.length - 1) >> 1] as number
    const upper = recent[recent.length >> 1] as number
    // Of two peers that disagree, the one that agrees with this replica is right.
    const median = Math.abs(lower) <= Math.abs(upper) ? lower : upper
    // While few peers are heard, most of them may be liars, so a difference counts only as far as f + 1 confirm it.
    const least = Math.min(0, recent[f] as number)
    const most = Math.max(0, recent.at(-1 - f) as number)
    // JSON has no -0.
    return Math.round(Math.min(most, Math.max(least, median))) || 0
  }

  /** Time by the clocks of most replicas. */
  networkMs(): TimeMs {
    const { aheadMs } = this
    return this.#modules.clock.nowMs() - (Math.abs(aheadMs) < CLOCK_WARN_MS ? 0 : aheadMs)
  }

  /** Warns once when the clock becomes wrong. Called periodically. */
  check(): void {
    const { counters, logger } = this.#modules
    const { aheadMs } = this
    const isWrong = Math.abs(aheadMs) >= CLOCK_WARN_MS
    if (isWrong === this.#isWarned) return
    this.#isWarned = isWrong
    if (!isWrong) {
      logger.info({ aheadMs }, 'the clock agrees with the other replicas again')
      return
    }
    counters.add('clock-wrong')
    logger.warn({ aheadMs }, `the clock of this machine is ${differenceText(aheadMs)} those of the other replicas`)
  }

  /** Describes the problem once peers reject what this replica proposes. */
  get problem(): EtalonError | undefined {
    const { aheadMs } = this
    if (Math.abs(aheadMs) < this.#driftMsMax) return undefined
    const text = `The clock of this machine is ${differenceText(aheadMs)} those of the other replicas, which reject its proposals.`
    return new EtalonError('replica/clock-wrong', text)
  }
}

const differenceText = (aheadMs: number): string =>
  `${(Math.abs(aheadMs) / 1_000).toFixed(1)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`
