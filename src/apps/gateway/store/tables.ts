import { EtalonError } from '../../../base/errors.ts'
import { errorMessage } from '../../../base/thrown.ts'
import { type Table, tablesOf } from '../../../ledger/tables/table-list.ts'
import { findDamage } from '../../../ledger/tables/table-loss.ts'
import type { Store } from './store.ts'

/** Verifies the checksums of a LevelDB's tables, newest first, as a replica does (ADR 23). It needs no lock. */
export class TableCheck {
  /** Why each damaged table is so, by its file name. */
  readonly #damaged = new Map<string, string>()
  readonly #folder: string
  #unread: Table[] | undefined

  constructor(folder: string) {
    this.#folder = folder
  }

  /**
   * Checks the tables that are left, for about this long.
   * @throws EtalonError `gateway/store-failed` if one cannot be read, which would crash LevelDB
   */
  async run(msMax = Number.POSITIVE_INFINITY): Promise<void> {
    const deadline = performance.now() + msMax
    try {
      this.#unread ??= [...tablesOf(this.#folder, '')]
      while (this.#unread[0] !== undefined && performance.now() < deadline) {
        const table = this.#unread.shift() as Table
        const damage = await findDamage(this.#folder, table)
        // A compaction may have deleted the table.
        if (damage === undefined || !this.#inUse().includes(table.name)) continue
        this.#damaged.set(table.name, damage.why)
        if (damage.isUnreadable) throw new Error(`${table.name}: ${damage.why}`)
      }
    } catch (cause) {
      const message = `cannot read the store in ${this.#folder}: ${errorMessage(cause)}`
      throw new EtalonError('gateway/store-failed', message, { cause })
    }
  }

  runAgain(): Promise<void> {
    this.#unread = undefined
    return this.run()
  }

  get isComplete(): boolean {
    return this.#unread?.length === 0
  }

  /** Describes the damaged tables found so far, or is `undefined` if there are none. */
  get damage(): string | undefined {
    const texts = [...this.#damaged].map(([name, why]) => `the table ${name} is damaged: ${why}`)
    return texts.length === 0 ? undefined : texts.slice(0, 4).join('; ')
  }

  get count(): number {
    return this.#damaged.size
  }

  /** Makes LevelDB replace the damaged tables. Their rows stay as they are, and get good checksums. */
  async rewrite(store: Store): Promise<void> {
    for (const { name, smallest, largest } of tablesOf(this.#folder, '')) {
      if (!this.#damaged.has(name)) continue
      const range = { gt: smallest.toString(), lt: largest.toString() }
      // A compaction skips a table on the lowest level unless a newer row overlaps it.
      await store.update(({ written, stored }) => written.set(range.gt, stored(range.gt)))
      await store.engine.compact([range])
    }
  }

  #inUse(): readonly string[] {
    return tablesOf(this.#folder, '').map(({ name }) => name)
  }
}
