import type { Database, WriteBatch } from './database.js'
import { putFormat } from './ledger-format.js'
import { type JournalSizes, PageJournal, type Pages } from './page-journal.js'
import type { StatePage } from './state-page.js'

/** Tracks the journal of pages of an open ledger, and keeps the stored format in step with it. */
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

  /** The journal as of the run that is being written, else that of the tip. */
  get ofRun(): PageJournal {
    return this.#ofRun
  }

  /**
   * Adds the changed pages of a run to its batch.
   * @param before returns a page as of the tip, if it is at hand
   */
  stage(batch: WriteBatch, changed: Pages, before: (path: string) => StatePage | undefined): void {
    this.#ofRun = this.#ofTip.next(batch, changed, before, this.#sizes)
    const { isEmpty } = this.#ofRun
    if (isEmpty !== this.#ofTip.isEmpty) putFormat(batch, this.#database, { hasJournal: !isEmpty })
  }

  /** Notes that the batch of the run is written. */
  written(): void {
    this.#ofTip = this.#ofRun
  }

  /** Notes that a snapshot has replaced all pages. */
  clear(): void {
    this.#ofTip = PageJournal.EMPTY
    this.#ofRun = PageJournal.EMPTY
  }

  /** Writes the pages in place of the journal. This leaves the ledger in the format that release 0.1.0 reads too. */
  async fold(sync: boolean): Promise<void> {
    if (this.#ofTip.isEmpty) return
    const batch = this.#database.batch()
    const folded = this.#ofTip.fold(batch)
    putFormat(batch, this.#database, { hasJournal: false })
    await batch.write({ sync })
    this.#ofTip = folded
  }
}
