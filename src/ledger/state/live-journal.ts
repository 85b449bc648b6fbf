import { putFormat } from '../ledger-format.ts'
import type { Database, WriteBatch } from '../level/database.ts'
import { type JournalSizes, PageJournal, type Pages } from './page-journal.ts'

/**
 * Tracks an open ledger's page journal across writes.
 *
 * Invariants: `ofRun` differs from `ofTip` only during a write, and the stored format version changes in the same batch
 * that starts or empties the journal.
 */
export class LiveJournal {
  readonly #database: Database
  readonly #sizes: JournalSizes | undefined
  #ofTip: PageJournal
  #ofRun: PageJournal

  constructor(database: Database, journal: PageJournal, sizes: JournalSizes | undefined) {
    this.#database = database
    this.#sizes = sizes
    this.#ofTip = journal
    this.#ofRun = journal
  }

  /** The journal as of the newest acknowledged write. */
  get ofTip(): PageJournal {
    return this.#ofTip
  }

  /** The journal as it will be after the write in progress. Equals `ofTip` if there is none. */
  get ofRun(): PageJournal {
    return this.#ofRun
  }

  /** Adds the changed pages of a run's blocks to its write batch. */
  stage(batch: WriteBatch, run: readonly Pages[]): void {
    this.#ofRun = this.#ofTip.next(batch, run, this.#sizes)
    const { isEmpty } = this.#ofRun
    if (isEmpty !== this.#ofTip.isEmpty) putFormat(batch, this.#database, { hasJournal: !isEmpty })
  }

  /** Makes the staged journal the current one. Call it once the batch passed to `stage` has been written. */
  written(): void {
    this.#ofTip = this.#ofRun
  }

  /** Empties the in-memory journal. Call it after an adopted snapshot has replaced all pages. */
  clear(): void {
    this.#ofTip = PageJournal.EMPTY
    this.#ofRun = PageJournal.EMPTY
  }
}
