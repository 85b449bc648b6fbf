import { AssertionFailed } from '../../../base/assert.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { Damage } from '../../../protocol/ports.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { ScrubStatus } from '../../common/status-types.ts'
import type { LedgerMaintenanceOptions } from '../../options.ts'
import type { Dependencies } from '../dependencies.ts'
import { SCRUB_CREDIT_MS, SCRUB_PASS_MS_MAX, SCRUB_RAMP_MS, SCRUB_RETRY_MS, SCRUB_THOROUGH_MS } from '../timing.ts'

/** Maximum number of ledger rows that one scrub step reads. */
const SCRUB_ROWS_MAX = 200
/** Fraction of a CPU core that a scrub pass starts with. It is enough for a small ledger. */
const FIRST_SHARE = 0.002
/** Maximum fraction of a CPU core that the scrub uses. Each pass ramps up to it linearly over `SCRUB_RAMP_MS`. */
const FULL_SHARE = 0.05
/**
 * Maximum steps per tick at `FIRST_SHARE`, scaled up with the current share. It ensures that a tick ends even if the
 * clock does not advance.
 */
const STEPS_PER_SHARE = 2

export type ScrubModules = Pick<Dependencies, 'clock' | 'counters' | 'ledger' | 'logger' | 'report'>

/**
 * Paces the background integrity check of the ledger (the scrub), and handles the damage that it or any other reader
 * finds.
 *
 * Invariants:
 * - Only one step runs at a time, and on average the steps use at most `FULL_SHARE` of a core.
 * - Damaged state halts the replica, but a transient read error only postpones the scrub.
 */
export class Scrub {
  readonly #modules: ScrubModules
  readonly #careMs: number
  readonly #counts = { rows: 0, rounds: 0, damaged: 0, repaired: 0 }
  /** The earliest time for the next step. */
  #resumeMs = Number.NEGATIVE_INFINITY
  #tickedMs = Number.NEGATIVE_INFINITY
  /**
   * Damage often comes in clusters. After a finding, the scrub therefore runs at full speed until the pass counter
   * reaches this value.
   */
  #hurriesUntilRound = 0
  #running: Promise<void> | undefined

  constructor(modules: ScrubModules, { careMs = 0 }: LedgerMaintenanceOptions) {
    this.#modules = modules
    this.#careMs = careMs
  }

  status(): ScrubStatus {
    const { completedMs } = this.#modules.ledger.scrubTimes()
    const ageMs = this.#ageMs()
    return { ...this.#counts, ...defined({ completedMs }), ageMs, overdue: ageMs > SCRUB_PASS_MS_MAX }
  }

  tick(): void {
    this.#running ??= this.#run()
      .catch((error: unknown) => this.onError(error))
      .finally(() => {
        this.#running = undefined
      })
  }

  /** Waits for any scrub steps that are in progress. */
  async stop(): Promise<void> {
    await this.#running
  }

  countRepaired(count: number): void {
    this.#counts.repaired += count
    this.#modules.counters.add('scrub.repaired', count)
  }

  /** Returns the age of the current pass, which began when the previous one ended. */
  #ageMs(): number {
    const nowMs = Math.floor(this.#modules.clock.nowMs())
    return Math.max(0, nowMs - (this.#modules.ledger.scrubTimes().startedMs ?? nowMs))
  }

  async #run(): Promise<void> {
    const { clock, ledger } = this.#modules
    const nowMs = clock.monotonicMs()
    if (nowMs - this.#tickedMs >= this.#careMs) await this.#steps(nowMs)
    for (const damage of await ledger.takeDamage()) this.#onDamage(damage)
  }

  async #steps(nowMs: TimeMs): Promise<void> {
    const { clock } = this.#modules
    const ageMs = this.#ageMs()
    const ramp = this.#counts.rounds < this.#hurriesUntilRound ? 1 : Math.min(1, ageMs / SCRUB_RAMP_MS)
    const share = FIRST_SHARE + ramp * (FULL_SHARE - FIRST_SHARE)
    this.#tickedMs = nowMs
    this.#resumeMs = Math.max(this.#resumeMs, nowMs - SCRUB_CREDIT_MS)
    for (let left = Math.round((STEPS_PER_SHARE * share) / FIRST_SHARE); left > 0 && this.#resumeMs <= nowMs; left--) {
      const startedMs = clock.monotonicMs()
      const hasEnded = await this.#step(ageMs > SCRUB_THOROUGH_MS)
      this.#resumeMs += (clock.monotonicMs() - startedMs) / share
      if (hasEnded) return
      await new Promise<void>((resolve) => clock.soon(resolve))
    }
  }

  /** @returns whether the pass has ended */
  async #step(isQuick: boolean): Promise<boolean> {
    const { clock, counters, ledger, logger } = this.#modules
    const step = await ledger.scrub(SCRUB_ROWS_MAX, { nowMs: clock.nowMs(), isQuick })
    const { rows, wrapped, damage, repaired, failedSaves = 0 } = step
    this.#counts.rows += rows
    this.#counts.rounds += Number(wrapped)
    counters.add('scrub.rows', rows)
    if (failedSaves > 0) counters.add('scrub.unsaved', failedSaves)
    // Handle only index damage here. Everything else is reported once, through `takeDamage`.
    for (const one of damage) if (one.isIndex === true) this.#onDamage(one)
    if (repaired > 0) {
      this.countRepaired(repaired)
      logger.warn({ pages: repaired }, 'damaged pages of the transaction index restored from the blocks')
    }
    return wrapped
  }

  #onDamage({ detail, height, table, isIndex = false }: Damage): void {
    const { clock, counters, logger, report } = this.#modules
    this.#counts.damaged += 1
    counters.add('scrub.damaged')
    if (this.#counts.rounds >= this.#hurriesUntilRound) this.#resumeMs = Math.min(this.#resumeMs, clock.monotonicMs())
    this.#hurriesUntilRound = this.#counts.rounds + 2
    logger.error({ height, table, problem: detail }, 'ledger damaged')
    if (table !== undefined) report({ kind: 'table-damaged' })
    else if (height === undefined && !isIndex)
      report({ kind: 'failed', error: new EtalonError('ledger/state-damaged', detail) })
  }

  /**
   * Halts the replica on an etalon error or a failed assertion. System errors, such as too many open files or missing
   * permissions, only postpone the scrub.
   */
  onError(error: unknown): void {
    const { clock, counters, logger, report } = this.#modules
    if (error instanceof EtalonError || error instanceof AssertionFailed) {
      report({ kind: 'failed', error })
      return
    }
    this.#resumeMs = clock.monotonicMs() + SCRUB_RETRY_MS
    counters.add('scrub.postponed')
    logger.warn({ problem: String(error) }, 'the scrub cannot read the ledger now, and will try again')
  }
}
