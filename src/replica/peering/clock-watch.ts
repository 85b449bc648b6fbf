import { EtalonError } from '../../base/errors.ts'
import { sortNumbers } from '../../base/sort-numbers.ts'
import { timeText } from '../../base/time-text.ts'
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../base/units.ts'
import type { ReplicaId, TimeMs } from '../../protocol/types/index.ts'
import type { ClockJump, HostedEnvironment } from '../host/index.ts'
import { CLOCK_WARN_MS, PONG_VALID_MS } from './timing.ts'

type ClockWatchModules = Pick<HostedEnvironment, 'clock' | 'counters' | 'logger'>

interface Sample {
  /** This replica's time minus the peer's. */
  readonly aheadMs: number
  /** This replica's time minus its monotonic clock. It changes only if the clock is set. */
  readonly offsetMs: number
  readonly atMs: number
  /** Whether the peer's clock had jumped, so that it reported the time from before the jump. */
  readonly isInDoubt: boolean
}

/**
 * Estimates the offset between this replica's clock and its peers', so that transactions expire by network time rather
 * than by this machine's clock. It uses the median, so a minority of wrong clocks cannot move the estimate outside the
 * range of the correct ones.
 *
 * Invariant: the reported offset never exceeds what f + 1 peers' recent samples confirm.
 */
export class ClockWatch {
  readonly #modules: ClockWatchModules
  readonly #driftMsMax: number
  readonly #faultyMax: () => number
  readonly #samples = new Map<ReplicaId, Sample>()
  #isWarned = false
  #hasJumped = false
  /** This replica's time minus its monotonic clock, at the last reading. */
  #offsetMs: number | undefined
  /** The monotonic time at which the last step of this clock was noticed. */
  #steppedAtMs = Number.NEGATIVE_INFINITY

  /**
   * @param driftMsMax the clock offset at which peers start rejecting this replica's proposals
   * @param faultyMax returns how many peers may lie
   */
  constructor(modules: ClockWatchModules, driftMsMax: number, faultyMax: () => number) {
    this.#faultyMax = faultyMax
    this.#modules = modules
    this.#driftMsMax = driftMsMax
  }

  /** Records a clock sample from a pong, assuming that the peer read its clock halfway through the round trip. */
  pong(from: ReplicaId, ping: number, peerMs: TimeMs, isInDoubt = false): void {
    const { clock } = this.#modules
    const atMs = clock.monotonicMs()
    const roundTripMs = atMs - ping
    if (roundTripMs < 0 || roundTripMs > PONG_VALID_MS) return
    const nowMs = clock.nowMs()
    this.#noteStep(nowMs, atMs)
    // If the machine slept or its clock was set during the round trip, the peer's time may be from before that.
    if (ping < this.#steppedAtMs) return
    this.#samples.set(from, { aheadMs: nowMs - roundTripMs / 2 - peerMs, offsetMs: nowMs - atMs, atMs, isInDoubt })
    this.#confirmJump()
  }

  /**
   * How far this clock is ahead of most peers, in ms. Negative if it is behind, and 0 unless at least f + 1 peers have
   * recent samples.
   */
  get aheadMs(): number {
    if (this.#samples.size === 0) return 0
    const { clock } = this.#modules
    const monotonicMs = clock.monotonicMs()
    const ownOffsetMs = clock.nowMs() - monotonicMs
    const recent: number[] = []
    for (const { aheadMs, offsetMs, atMs } of this.#samples.values()) {
      // A sample from before this clock was set says nothing about it now.
      if (monotonicMs - atMs <= PONG_VALID_MS && Math.abs(offsetMs - ownOffsetMs) < CLOCK_WARN_MS) recent.push(aheadMs)
    }
    const f = this.#faultyMax()
    if (recent.length <= f) return 0
    sortNumbers(recent)
    const lower = recent[(recent.length - 1) >> 1] as number
    const upper = recent[recent.length >> 1] as number
    // With an even number of samples, use whichever of the two middle ones is closer to the local clock.
    const median = Math.abs(lower) <= Math.abs(upper) ? lower : upper
    // If only a few peers respond, most of them could be lying. Clamp the offset to what f + 1 of them confirm.
    const least = Math.min(0, recent[f] as number)
    const most = Math.max(0, recent.at(-1 - f) as number)
    // `|| 0` normalizes -0, which would not survive JSON encoding.
    return Math.round(Math.min(most, Math.max(least, median))) || 0
  }

  /** How far the machine's clock has jumped ahead of the time that this replica uses, in ms. Normally 0. */
  get jumpMs(): number {
    return this.#jump()?.aheadMs ?? 0
  }

  /** Returns the network time: the local time, corrected if it differs significantly from most peers'. */
  networkMs(): TimeMs {
    const { aheadMs } = this
    return this.#modules.clock.nowMs() - (Math.abs(aheadMs) < CLOCK_WARN_MS ? 0 : aheadMs)
  }

  /** Warns once when the clock jumps or becomes wrong. Called periodically. */
  check(): void {
    const { clock } = this.#modules
    this.#noteStep(clock.nowMs(), clock.monotonicMs())
    this.#checkJump()
    this.#checkOffset()
  }

  #noteStep(nowMs: TimeMs, monotonicMs: number): void {
    const offsetMs = nowMs - monotonicMs
    if (Math.abs(offsetMs - (this.#offsetMs ?? offsetMs)) >= CLOCK_WARN_MS) this.#steppedAtMs = monotonicMs
    this.#offsetMs = offsetMs
  }

  #checkJump(): void {
    const { counters, logger } = this.#modules
    const jump = this.#jump()
    if ((jump !== undefined) === this.#hasJumped) return
    this.#hasJumped = jump !== undefined
    if (jump === undefined) {
      logger.warn({ clock: timeText(this.#modules.clock.nowMs()) }, "the replica trusts this machine's clock again")
      return
    }
    counters.add('clock-wrong')
    logger.warn({ aheadMs: jump.aheadMs }, jumpText(jump))
  }

  #jump(): ClockJump | undefined {
    const { clock } = this.#modules
    clock.nowMs()
    this.#confirmJump()
    return clock.jump
  }

  /** Believes a jump if f + 1 other voters have the new time, so that correcting one clock stalls nobody (rule L7). */
  #confirmJump(): void {
    const { clock } = this.#modules
    if (clock.jump === undefined) return
    const monotonicMs = clock.monotonicMs()
    const newOffsetMs = clock.nowMs() + (clock.jump?.aheadMs ?? 0) - monotonicMs
    const confirms = ({ aheadMs, offsetMs, atMs, isInDoubt }: Sample): boolean =>
      !isInDoubt &&
      monotonicMs - atMs <= PONG_VALID_MS &&
      Math.abs(offsetMs - aheadMs - newOffsetMs) <= this.#driftMsMax
    if ([...this.#samples.values()].filter(confirms).length > this.#faultyMax()) clock.believeJump()
  }

  #checkOffset(): void {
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
    logger.warn({ aheadMs }, `this machine's clock is ${differenceText(aheadMs)} the other replicas' clocks`)
  }

  /** An error if the clock has jumped, or is so far off that peers reject this replica's proposals. */
  get problem(): EtalonError | undefined {
    const jump = this.#jump()
    if (jump !== undefined) return new EtalonError('replica/clock-wrong', jumpText(jump), { remedy: JUMP_REMEDY })
    const { aheadMs } = this
    if (Math.abs(aheadMs) < this.#driftMsMax) return undefined
    const text = `This machine's clock is ${differenceText(aheadMs)} the other replicas' clocks, so they reject its proposals.`
    return new EtalonError('replica/clock-wrong', text)
  }
}

const JUMP_REMEDY =
  'Correct the clock, and do not restart the replica before that. If the new time is right, wait, or restart the replica.'

function jumpText({ aheadMs, leftMs }: ClockJump): string {
  const minutes = Math.ceil(leftMs / MINUTE_MS)
  return `This machine's clock jumped ${sizeText(aheadMs)} ahead. The replica proposes no blocks and rejects the new time until the clock returns, for at most ${minutes} min.`
}

function sizeText(ms: number): string {
  if (ms >= DAY_MS) return `${(ms / DAY_MS).toFixed(1)} days`
  return ms >= HOUR_MS ? `${(ms / HOUR_MS).toFixed(1)} hours` : `${(ms / MINUTE_MS).toFixed(1)} min`
}

const differenceText = (aheadMs: number): string =>
  `${(Math.abs(aheadMs) / 1_000).toFixed(1)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`
