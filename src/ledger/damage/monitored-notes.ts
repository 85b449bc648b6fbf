import type { Logger } from '../../protocol/ports.ts'
import type { NoteName, Notes } from './notes.ts'

/**
 * Logs and counts failed writes of notes, the small JSON files that hold damage marks and scrub progress. A replica
 * keeps running without them, so nothing else would tell the operator that they cannot be saved.
 *
 * Invariant: every failure is counted and rethrown. Only the first of a note's consecutive failures is logged, because
 * saving the damage marks is retried on every tick.
 */
export class MonitoredNotes implements Notes {
  readonly #notes: Notes
  readonly #logger: Logger | undefined
  readonly #failing = new Set<NoteName>()
  #failures = 0

  constructor(notes: Notes, logger?: Logger) {
    this.#notes = notes
    this.#logger = logger
  }

  read(name: NoteName): Readonly<Record<string, unknown>> {
    return this.#notes.read(name)
  }

  async write(name: NoteName, note: object | undefined): Promise<void> {
    try {
      await this.#notes.write(name, note)
    } catch (error) {
      this.#failures += 1
      if (!this.#failing.has(name)) this.#logger?.warn({ file: name, problem: String(error) }, 'scrub file not saved')
      this.#failing.add(name)
      throw error
    }
    if (this.#failing.has(name)) this.#logger?.info({ file: name }, 'scrub file saved again')
    this.#failing.delete(name)
  }

  /** Returns the number of writes that have failed since the last call. */
  takeFailures(): number {
    const failures = this.#failures
    this.#failures = 0
    return failures
  }
}
