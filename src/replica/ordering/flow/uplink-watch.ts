import { upperMedian } from '../../../base/median.ts'
import type { ReplicaId } from '../../../protocol/types/index.ts'
import { logThrottle } from '../../common/scheduling.ts'
import type { SendingMode } from '../../common/status-types.ts'
import type { ReplicaModules } from '../../context.ts'
import { LIMITED_AFTER_MS, UPLINK_STATISTICS_MS } from '../timing.ts'
import type { Delivery } from './send-window.ts'

/**
 * Summarizes recent batch deliveries for the status and the timeouts, and reports when the uplink is the bottleneck or
 * frames are withheld.
 *
 * Invariant: the public fields change only in `check`, so they all describe the same period.
 */
export class UplinkWatch {
  /**
   * Whether the uplink is the bottleneck: batches are reaching a quorum, yet transactions keep waiting for the send
   * window.
   */
  isLimited = false
  bytesPerS = 0
  /** Median round-trip time and queueing delay of the recent deliveries, in ms, or 0 if there are none. */
  roundTripMs = 0
  queuedMs = 0
  readonly #modules: Pick<ReplicaModules, 'counters' | 'logger'>
  #recent: (Delivery & { readonly atMs: number })[] = []
  readonly #mayWarn = logThrottle()
  readonly #mayLogWithheld = logThrottle()
  readonly #mayLogDropped = logThrottle()

  constructor(modules: Pick<ReplicaModules, 'counters' | 'logger'>) {
    this.#modules = modules
  }

  note(delivery: Delivery, atMs: number): void {
    this.#recent.push({ atMs, ...delivery })
  }

  noteWithheld(peers: readonly ReplicaId[], nowMs: number): void {
    this.#modules.counters.add('catch-up.frames-withheld', peers.length)
    if (!this.#mayLogWithheld(nowMs)) return
    this.#modules.logger.info({ peers: peers.join(', ') }, 'withheld batches and votes from peers that are catching up')
  }

  noteDropped(nowMs: number): void {
    this.#modules.counters.add('spreading.pieces-dropped')
    if (this.#mayLogDropped(nowMs))
      this.#modules.logger.info({}, "the uplink has no room to forward another member's pieces")
  }

  /** @param reason why spreading has ended, if it has */
  noteMode(mode: SendingMode, reason: string | undefined): void {
    this.#modules.counters.add(`uplink-modes.${mode}`)
    this.#modules.logger.info({ mode, ...(reason !== undefined && { reason }) }, 'batches travel in another mode')
  }

  /** Called periodically. @param blockedMs how long transactions have been waiting for the window without a break */
  check(blockedMs: number, nowMs: number): void {
    const lastMs = blockedMs > 0 ? (this.#recent.at(-1)?.roundTripMs ?? 0) : 0
    const periodMs = Math.max(UPLINK_STATISTICS_MS, 2 * lastMs)
    const recent = this.#recent.filter(({ atMs }) => nowMs - atMs < periodMs)
    this.#recent = recent
    this.bytesPerS = Math.round((1_000 * recent.reduce((sum, { arrivedBytes }) => sum + arrivedBytes, 0)) / periodMs)
    this.roundTripMs = median(recent.map(({ roundTripMs }) => roundTripMs))
    this.queuedMs = median(recent.map(({ queuedMs }) => queuedMs))
    this.isLimited = blockedMs >= LIMITED_AFTER_MS && recent.length > 0
    if (!this.isLimited || !this.#mayWarn(nowMs)) return
    this.#modules.logger.warn({ bytesPerS: this.bytesPerS }, 'the uplink is the bottleneck, so transactions wait')
  }
}

const median = (values: number[]): number => Math.round(upperMedian(values) ?? 0)
