import { rmSync, statSync } from 'node:fs'
import { errorMessage } from '../../base/thrown.ts'
import { sleep } from '../../platform/timers.ts'
import { anchoredBy } from './anchoring/anchored.ts'
import type { CommonModules } from './metrics.ts'
import type { Network } from './network.ts'
import { isIntactAnchor, unlessMalformed } from './store/checksums.ts'
import { checkRecords, damagedAmong, damageText, recheck } from './store/damage.ts'
import type { Key } from './store/keys.ts'
import type { DataFolder } from './store/open-store.ts'
import { type Anchored, isSingle, type Single } from './store/rows.ts'

/** Interval at which the damaged rows are checked again, in passes. An erasure or `--keep` may have removed them. */
const RECHECK_PASSES = 10
const GUIDE = 'docs/how-to/recover.md'

/** Reports the damage in a gateway's store, and withdraws each report when its cause has gone. */
export class StoreWatch {
  readonly #modules: CommonModules & { readonly network: Network }
  readonly #folder: DataFolder | undefined
  /** Number of damaged tables that the last search of the records has taken into account. */
  #searchedFor = 0
  /** Whether the damaged tables are to be rewritten once no record is damaged. */
  #isRewriteDue: boolean
  /** Why the data folder cannot be checked. It stays until a restart. */
  #failure: Error | undefined

  /** @param acceptsTables whether the operator accepts the rows of damaged tables as they are */
  constructor(
    modules: CommonModules & { readonly network: Network },
    folder: DataFolder | undefined,
    acceptsTables: boolean,
  ) {
    this.#isRewriteDue = acceptsTables
    this.#modules = modules
    this.#folder = folder
  }

  /** Brings the health report up to date with the list of damaged rows. */
  report(): void {
    const { store, health } = this.#modules
    const text = damageText(store.counts.damaged)
    if (this.#failure !== undefined) health.report('store', this.#failure)
    else if (text === undefined) health.clear('store')
    else health.report('store', new Error(`${text}. Send these records again: see ${GUIDE}#a-damaged-record`))
  }

  /** Runs until the signal aborts. */
  async run(passMs: number, signal: AbortSignal): Promise<void> {
    for (let pass = 0; !signal.aborted; pass++) {
      try {
        this.#reportLogs()
        await this.#checkFiles(passMs, signal).catch((error: Error) => {
          if (!signal.aborted) this.#failure = new Error(`the store is damaged or cannot be read: ${error.message}`)
        })
        if (pass % RECHECK_PASSES === 0) await this.#recheck()
      } catch (error) {
        const problem = errorMessage(error)
        if (!signal.aborted) this.#modules.logger.warn({ problem }, 'checking the store failed, and will be retried')
      }
      this.report()
      await sleep(passMs, signal)
    }
  }

  #reportLogs(): void {
    const { health } = this.#modules
    const paths = this.#folder?.keptLogs.paths ?? []
    if (paths.length === 0) health.withdraw('damaged-log')
    else {
      const lost = 'Records, holds and erasures in the damaged part are lost, so --keep is suspended'
      health.warn('damaged-log', `a log was damaged. ${lost} until you delete ${paths.join(', ')}: see ${GUIDE}`)
    }
  }

  /** Continues the check of the tables, and searches all records if that or a backup has found damage. */
  async #checkFiles(passMs: number, signal: AbortSignal): Promise<void> {
    const { store, health, logger } = this.#modules
    if (this.#folder === undefined || this.#failure !== undefined) return
    const { tables, damageNote } = this.#folder
    if (!tables.isComplete) await tables.run(passMs / 4)
    const isNoted = statSync(damageNote, { throwIfNoEntry: false }) !== undefined
    if (tables.count === this.#searchedFor && !isNoted) {
      if (!this.#isRewriteDue || !tables.isComplete || store.counts.damaged !== undefined) return
      this.#isRewriteDue = false
      await tables.rewrite(store)
      return
    }
    // The note may be about a table that was damaged after the start.
    if (isNoted) await tables.runAgain()
    const { count, damage = 'a backup or an export has found damage in the store' } = tables
    logger.warn({ problem: damage }, 'checking all records')
    health.warn('damaged-table', `${damage}. Replace the disk: see ${GUIDE}#a-damaged-record`)
    await checkRecords(store, signal)
    // Damaged records are reported until they are repaired. Without any, the damage is in rows that have no hash.
    if (store.counts.damaged !== undefined) {
      health.withdraw('damaged-table')
      this.#isRewriteDue = true
    }
    this.#searchedFor = count
    rmSync(damageNote, { force: true })
  }

  async #recheck(): Promise<void> {
    const { store } = this.#modules
    const keys = Object.keys(store.counts.damaged ?? {})
    if (keys.length === 0) return
    const damaged = await damagedAmong(store, keys)
    if (damaged.length < keys.length) await store.update((change) => recheck(change, keys))
    for (const key of damaged) if (/^(?:batch|record)\//.test(key)) await this.#fetchReceipt(key)
  }

  /** Replaces an altered receipt with the ledger's. */
  async #fetchReceipt(key: Key<Single | Anchored>): Promise<void> {
    const { store, network } = this.#modules
    const row = await store.read((rows) => unlessMalformed(() => rows.get(key)))
    const anchored = isSingle(row) ? row.anchored : row
    if (anchored === undefined || isIntactAnchor(anchored)) return
    const receipt = await network.client.receipt(anchored.transaction)
    if (receipt === undefined) return
    await store.update((change) => {
      const current = change.get(key)
      if (current === undefined) return
      change.put(key, { ...current, ...(isSingle(current) ? { anchored: anchoredBy(receipt) } : anchoredBy(receipt)) })
      recheck(change, [key])
    })
  }
}
