import { DAY_MS } from '../../../../base/units.ts'
import type { Clock, Logger } from '../../../../protocol/ports.ts'
import { textOf } from '../../error-text.ts'
import type { CheckpointContent } from '../files.ts'

/** Delay before the first check, so that a restored replica can catch up, and pause after a failed repair, in ms. */
export const REPAIR_PAUSE_MS = 600_000
/** Interval between two checks, in ms. On a quiet log, a checkpoint may stay the newest for years. */
const CHECK_MS = DAY_MS

export interface RepairerModules {
  readonly clock: Clock
  readonly logger: Logger
  /** Returns the stable checkpoints that this replica has attested, so that its peers count on its copy. */
  readonly promised: () => readonly CheckpointContent[]
  /** Verifies a checkpoint's chunks, and fetches those that are missing or damaged. */
  readonly complete: (content: CheckpointContent) => Promise<void>
  /** Aborts when the node stops. */
  readonly signal: AbortSignal
}

/**
 * Restores this replica's copies of checkpoints in the background, after damage or the loss of their folder.
 *
 * Invariant: one repair runs at a time, and none within `REPAIR_PAUSE_MS` of a failed one.
 */
export class Repairer {
  readonly #modules: RepairerModules
  #running: Promise<void> | undefined
  #hasFailed = false
  #cancelTimer: (() => void) | undefined

  constructor(modules: RepairerModules) {
    this.#modules = modules
  }

  start(): void {
    this.#checkAfter(REPAIR_PAUSE_MS)
  }

  /** Repairs a checkpoint in which damage was found, unless that must wait for the next check. */
  repair(content: CheckpointContent): void {
    if (!this.#hasFailed) this.#run(() => [content])
  }

  /** Call it once the signal has aborted. */
  async close(): Promise<void> {
    this.#cancelTimer?.()
    await this.#running
  }

  #checkAfter(ms: number): void {
    this.#cancelTimer?.()
    this.#cancelTimer = this.#modules.clock.after(ms, () => {
      this.#hasFailed = false
      this.#checkAfter(this.#running === undefined ? CHECK_MS : REPAIR_PAUSE_MS)
      this.#run(this.#modules.promised)
    })
  }

  #run(contents: () => readonly CheckpointContent[]): void {
    if (this.#modules.signal.aborted) return
    this.#running ??= this.#completeAll(contents).finally(() => {
      this.#running = undefined
    })
  }

  async #completeAll(contents: () => readonly CheckpointContent[]): Promise<void> {
    const { complete, logger, signal } = this.#modules
    try {
      for (const content of contents()) await complete(content)
    } catch (error) {
      if (signal.aborted) return
      logger.warn({ problem: textOf(error) }, 'a damaged or missing checkpoint was not restored')
      this.#hasFailed = true
      this.#checkAfter(REPAIR_PAUSE_MS)
    }
  }
}
