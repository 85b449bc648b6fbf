import { quorumOf } from '../../consensus/index.ts'
import { aheadText, BLOCK_TIME_REMEDY, blockTimeEffects } from './block-time-text.ts'
import type { Dependencies } from './dependencies.ts'
import { BLOCK_TIME_AHEAD_MS_MAX } from './timing.ts'

type BlockTimeModules = Pick<Dependencies, 'clock' | 'context' | 'ledger' | 'logger' | 'peering'>

/**
 * Detects block time that is ahead of the clocks. Block time never decreases (rule L7), so after the voters' clocks were
 * ahead together, it stands still until they reach it.
 *
 * Invariant: a lead is reported only if it holds against both this machine's clock and its peers'.
 */
export class BlockTimeWatch {
  readonly #modules: BlockTimeModules
  #isWarned = false

  constructor(modules: BlockTimeModules) {
    this.#modules = modules
  }

  /**
   * How far block time is ahead, in ms. It is `undefined` within `BLOCK_TIME_AHEAD_MS_MAX`, and while too few peers have
   * responded to rule out that only this machine's clock is behind.
   */
  get aheadMs(): number | undefined {
    const leadMs = this.#leadMs()
    return leadMs > BLOCK_TIME_AHEAD_MS_MAX && this.#knowsClocks() ? leadMs : undefined
  }

  /** Logs when block time gets ahead, and when the clocks have caught up. Called periodically. */
  check(): void {
    const { ledger, logger } = this.#modules
    const { aheadMs } = this
    if (!this.#isWarned && aheadMs !== undefined) {
      this.#isWarned = true
      const advice = `${blockTimeEffects(ledger.tip().header.timeMs)} ${BLOCK_TIME_REMEDY}`
      logger.warn({ aheadMs, advice }, `block time is ${aheadText(aheadMs)} ahead of the clocks`)
    } else if (this.#isWarned && this.#leadMs() <= 0) {
      this.#isWarned = false
      logger.info({}, 'the clocks caught up with block time')
    }
  }

  #leadMs(): number {
    const { clock, ledger, peering } = this.#modules
    return Math.round(ledger.tip().header.timeMs - Math.max(clock.nowMs(), peering.clocks.networkMs()))
  }

  /** Returns whether f + 1 other voters, or all if there are fewer, have sent a pong recently, and with it their time. */
  #knowsClocks(): boolean {
    const { self, views } = this.#modules.context
    const { replicas } = views.newest
    const others = replicas.filter(({ id }) => id !== self)
    const sampled = others.filter(({ id }) => this.#modules.peering.measures.roundTripTo(id) !== undefined)
    return sampled.length >= Math.min(others.length, quorumOf(replicas.length).join)
  }
}
