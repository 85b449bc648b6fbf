import { EtalonError } from '../base/errors.ts'
import type { Height } from '../protocol/types/index.ts'
import type { BlockStore } from './blocks/block-store.ts'
import type { BlockContent } from './blocks/content-store.ts'
import { isFailedCompaction } from './corrupt.ts'
import { ANY_TABLE, type DamageMarks } from './damage/marks.ts'
import type { AccessQueue } from './level/access-queue.ts'
import type { WriteBatch } from './level/database.ts'

interface WriterModules {
  readonly access: AccessQueue
  readonly blocks: BlockStore
  readonly marks: DamageMarks
  readonly sync: boolean
  readonly tipHeight: () => Height
}

/**
 * Performs the ledger's writes.
 *
 * Invariant: after a write fails, the disk's contents are unknown, so every later write fails with the same error.
 */
export class LedgerWriter {
  readonly #modules: WriterModules
  #broken: EtalonError | undefined

  constructor(modules: WriterModules) {
    this.#modules = modules
  }

  refuseIfBroken(): void {
    if (this.#broken !== undefined) throw this.#broken
  }

  /** Runs a task under the write lock. */
  inTurn(task: () => Promise<void>): Promise<void> {
    return this.#modules.access.write(() => (this.#broken === undefined ? task() : Promise.reject(this.#broken)))
  }

  /** Writes the contents of blocks, and then the batch that refers to them. */
  write(batch: WriteBatch, contents: readonly BlockContent[] = []): Promise<void> {
    const { blocks, sync } = this.#modules
    return this.watch(blocks.contents.write(contents, { sync }).then(() => batch.write({ sync })))
  }

  /** @throws EtalonError `ledger/write-failed` if the write fails */
  async watch(write: Promise<void>): Promise<void> {
    try {
      await write
    } catch (cause) {
      const { marks, tipHeight } = this.#modules
      if (isFailedCompaction(cause)) marks.markTable(ANY_TABLE, String(cause))
      const text = `The ledger could not be written after height ${tipHeight()}: ${String(cause)}.`
      this.#broken = new EtalonError('ledger/write-failed', text, { cause })
      throw this.#broken
    }
  }
}
