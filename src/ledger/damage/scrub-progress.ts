import { SerialQueue } from '../../base/serial-queue.ts'
import type { ScrubTimes } from '../../protocol/ports.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'
import { type Notes, SCRUB_NOTE } from './notes.ts'

/** Minimum interval between saves of the position during a scrub, in ms. A crash loses about this much progress. */
const SAVE_MS = 30_000

/**
 * The position within a scrub pass. A pass checks the state and index rows, then the blocks that exist at that point,
 * and finally LevelDB's table files.
 */
export type ScrubPosition =
  | { readonly phase: 'rows' | 'tables'; readonly after: string }
  | { readonly phase: 'blocks'; readonly next: Height; readonly last: Height }

const START: ScrubPosition = { phase: 'rows', after: '' }

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0

function positionIn({ phase, after, next, last }: Readonly<Record<string, unknown>>): ScrubPosition {
  if (phase === 'blocks' && isCount(next) && isCount(last)) return { phase, next, last }
  return (phase === 'rows' || phase === 'tables') && typeof after === 'string' ? { phase, after } : START
}

/**
 * Tracks the scrub's position and pass times, and saves them periodically so that a pass resumes after a restart.
 *
 * Invariant: the saved position is never ahead of the work done, so a crash can repeat work but not skip it.
 */
export class ScrubProgress {
  readonly #notes: Notes
  #position: ScrubPosition
  #times: ScrubTimes
  #savedMs = 0
  #isSaved = true
  #isSaving = true
  readonly #writes = new SerialQueue()

  constructor(notes: Notes) {
    this.#notes = notes
    const note = notes.read(SCRUB_NOTE)
    const { startedMs, completedMs } = note
    this.#position = positionIn(note)
    this.#times = { ...(isCount(startedMs) && { startedMs }), ...(isCount(completedMs) && { completedMs }) }
  }

  get position(): ScrubPosition {
    return this.#position
  }

  get times(): ScrubTimes {
    return this.#times
  }

  /**
   * Records the progress of a scrub step.
   * @param position where the next step starts, or `undefined` if the pass has ended
   */
  advance(position: ScrubPosition | undefined, nowMs: TimeMs): void {
    // Clamp the start time to now. A start time that was recorded while the clock was ahead would otherwise suppress
    // the overdue alert.
    const startedMs = position === undefined ? nowMs : Math.min(this.#times.startedMs ?? nowMs, nowMs)
    const hasCompleted = position === undefined || this.#times.completedMs !== undefined
    this.#times = { startedMs, ...(hasCompleted && { completedMs: startedMs }) }
    this.#position = position ?? START
    this.#isSaved = false
    if (Math.abs(nowMs - this.#savedMs) < SAVE_MS) return
    this.#savedMs = nowMs
    // Do not await the save, or the disk wait would be charged to the scrub's time budget.
    void this.save()
  }

  /** Stops persisting the position, so that the scrub finds the same damage again after a restart. */
  stopSaving(): void {
    this.#isSaving = false
  }

  save(): Promise<void> {
    return this.#writes.run(() => this.#write())
  }

  async #write(): Promise<void> {
    if (this.#isSaved || !this.#isSaving) return
    this.#isSaved = true
    try {
      await this.#notes.write(SCRUB_NOTE, { ...this.#position, ...this.#times })
    } catch {
      // `MonitoredNotes` reports the error. If the next save fails too, a restart only repeats some of the work.
      this.#isSaved = false
    }
  }
}
