import { EtalonError } from '../../../base/errors.js'
import { Turns } from '../../../ledger/turns.js'
import type { TimeMs } from '../../../protocol/types/index.js'
import type { Observed } from '../metrics.js'
import type { Network } from '../network.js'
import { pause } from '../pause.js'
import type { ArchiveStore, Closing, Erasure, Selection } from './archive-store.js'
import { buildClosing } from './close.js'
import { isAgainstHold } from './holds.js'
import { currentArchive, newArchiveId, publish } from './publish.js'

/**
 * Periods that a gateway holds back from `--keep`.
 * @limit holds: `gateway/invalid-request`
 */
const HOLDS_MAX = 4_096
/** Age from which an archive is compared with the ledger again, and pause after a failure, in passes. */
const CHECK_PASSES = 60
const RETRY_PASSES = 8

export interface KeeperOptions {
  /** A closing is due at each multiple of this time, ms. Absent or 0: only on request. */
  readonly closeEveryMs?: number | undefined
}

/** What the keeper needs from the pipeline. */
export interface Intake {
  /** Whether the network answers, and the store reflects its recoveries. */
  readonly isReady: boolean
  /** Changes with each recovery of the network. */
  readonly recoveries: number
  networkTime(): Promise<TimeMs>
}

const isSame = (a: Selection, b: Selection): boolean =>
  a.instrument === b.instrument && a.fromMs === b.fromMs && a.toMs === b.toMs

/** Returns the newest closing that the ledger has. */
export async function newestFinal(store: ArchiveStore): Promise<Closing | undefined> {
  const { closed } = await store.books()
  const newest = await store.closing(closed)
  return newest?.final === undefined ? await store.closing(closed - 1) : newest
}

/** Makes all changes to an archive, one at a time: closings, erasures and holds. Records keep arriving meanwhile. */
export class Keeper {
  readonly #options: KeeperOptions
  readonly #store: ArchiveStore
  readonly #network: Network
  readonly #observed: Observed
  readonly #signal: AbortSignal
  readonly #turns = new Turns()
  /** Waiting for the network must not hold up an erasure, so these have turns of their own. */
  readonly #publishing = new Turns()
  readonly #closing = new Turns()

  /** @param signal ends the work of the keeper. The next start continues it */
  constructor(
    options: KeeperOptions,
    store: ArchiveStore,
    modules: Observed & { readonly network: Network },
    signal: AbortSignal,
  ) {
    this.#options = options
    this.#store = store
    this.#network = modules.network
    this.#observed = modules
    this.#signal = signal
  }

  /** Runs a task while nothing else changes the archive, and after all that was interrupted is complete. */
  exclusively<T>(task: () => Promise<T>): Promise<T> {
    return this.#turns.write(async () => {
      await this.#store.settle()
      const cut = await this.#store.openCut()
      if (cut !== undefined) await buildClosing(this.#store, cut, this.#signal)
      return await task()
    })
  }

  /** Completes what was interrupted. */
  settle(): Promise<void> {
    return this.exclusively(() => this.#showNewest())
  }

  /** Closes on time, and keeps the ledger in line with the archive, until the signal aborts. */
  async run(intake: Intake, passMs: number): Promise<void> {
    const signal = this.#signal
    const { trouble } = this.#observed
    let checked = { recoveries: -1, dueMs: 0 }
    let hasFailed = false
    while (!signal.aborted) {
      const { recoveries } = intake
      const isDue = recoveries !== checked.recoveries || performance.now() >= checked.dueMs
      const checkIn = (passes: number): void => {
        checked = { recoveries, dueMs: performance.now() + passes * passMs }
      }
      try {
        await this.settle()
        if (intake.isReady && (isDue || !hasFailed)) {
          if (isDue || trouble.problems.has('archive')) {
            checkIn(CHECK_PASSES)
            await this.#check()
          }
          hasFailed = false
          const nowMs = await this.#dueAt(intake)
          if (nowMs !== undefined) await this.close(nowMs)
        }
      } catch (error) {
        hasFailed = true
        checkIn(signal.aborted || this.#report(error) ? CHECK_PASSES : RETRY_PASSES)
      }
      await this.#purge()
      await pause(passMs, signal)
    }
  }

  /** The rows are deleted already, so a failure keeps nothing else from going on. */
  async #purge(): Promise<void> {
    const { store, trouble } = this.#observed
    try {
      await this.#store.purge()
      if (!store.counts.isPurgeDue) trouble.withdraw('not-purged')
    } catch (error) {
      if (this.#signal.aborted) return
      trouble.warn(
        'not-purged',
        `erased records may still be in the files, and their removal is tried again: ${(error as Error).message}`,
      )
    }
  }

  async #check(): Promise<void> {
    const { id } = await this.#store.books()
    if (id !== null || (this.#options.closeEveryMs ?? 0) > 0) await this.#publish(false)
    else this.#observed.trouble.clear('archive')
  }

  /** Returns the time of the network if a closing is due. */
  async #dueAt(intake: Intake): Promise<TimeMs | undefined> {
    const { closeEveryMs = 0 } = this.#options
    const { closed, sinceMs } = await this.#store.books()
    // A gateway that never got a record must not take the archive of its organization.
    if (closeEveryMs === 0 || (closed === 0 && this.#observed.store.counts.done.next === 0)) return undefined
    const nowMs = await intake.networkTime()
    if (sinceMs === null) await this.exclusively(() => this.#store.saveBooks({ sinceMs: nowMs }))
    return Math.floor(nowMs / closeEveryMs) > Math.floor((sinceMs ?? nowMs) / closeEveryMs) ? nowMs : undefined
  }

  /** Shows a failure in the health. @returns whether it lasts until somebody acts */
  #report(error: unknown): boolean {
    const { trouble } = this.#observed
    const { code, message } = error as EtalonError
    const isForeign = code === 'gateway/other-archive'
    if (!isForeign && code !== 'runtime/unknown-method') {
      trouble.report('archive', error)
      return code === 'gateway/archive-behind'
    }
    // Such a gateway still does all that those of 0.2.0 did, so it stays healthy.
    trouble.clear('archive')
    trouble.warn('not-closing', `the gateway does not close: ${isForeign ? message : 'the network lacks pki 2.2.0'}`)
    return true
  }

  async #publish(opens: boolean): Promise<void> {
    const { trouble } = this.#observed
    await this.#publishing.write(() => publish(this.#store, this.#network, opens))
    await this.#showNewest()
    trouble.clear('archive')
    if (opens) trouble.withdraw('not-closing')
  }

  async #showNewest(): Promise<void> {
    const { totals } = this.#observed
    totals.closing = await newestFinal(this.#store)
  }

  /**
   * Closes the anchored records, and returns when the closing is final.
   * @throws EtalonError `gateway/other-archive`, `gateway/archive-behind`, and the errors of the client
   */
  close(nowMs: TimeMs): Promise<Closing> {
    const store = this.#store
    const close = async (): Promise<Closing> => {
      // The ledger must have all earlier closings, so that an archive which is behind builds on nothing wrong.
      await this.settle()
      await this.#publish(true)
      const startMs = performance.now()
      const { sequence } = await this.exclusively(async () => buildClosing(store, await store.cut(nowMs), this.#signal))
      await this.#publish(true)
      await this.settle()
      const closing = (await store.closing(sequence)) as Closing
      const { records, chains, final } = closing
      const facts = { archive: final?.archive, closing: closing.closing, records, chains, height: final?.height }
      this.#observed.logger.info({ ...facts, ms: Math.round(performance.now() - startMs) }, 'closed the archive')
      return closing
    }
    return this.#closing.write(close).catch((error: unknown) => {
      if (!this.#signal.aborted) this.#report(error)
      throw error
    })
  }

  /**
   * Ends the current archive of the organization, and opens a new one in this store.
   * @param replaces its number, by which the operator confirms the decision
   */
  replace(replaces: number): Promise<void> {
    const { client, organization } = this.#network
    return this.#closing.write(async () => {
      const { archive = 0 } = (await currentArchive(this.#network, await client.height())) ?? {}
      if (archive !== replaces) {
        throw new EtalonError(
          'gateway/invalid-request',
          `the current archive of ${organization} is ${archive}, not ${replaces}`,
        )
      }
      const renew = async (): Promise<void> =>
        this.#store.saveBooks({ id: newArchiveId(), replaces, before: (await this.#store.books()).closed })
      await this.#publishing.write(() => this.exclusively(renew))
      await this.#publish(true)
      this.#observed.logger.warn({ archive: replaces + 1 }, 'opened a new archive')
    })
  }

  /** @throws EtalonError `gateway/held` */
  erase(selection: Selection): Promise<Erasure> {
    const { instrument, fromMs, toMs } = selection
    const { logger, totals } = this.#observed
    return this.exclusively(async () => {
      for (const hold of await this.#store.holds()) {
        if (!(await isAgainstHold(this.#store, selection, hold))) continue
        const period = [hold.fromMs, hold.toMs].map((it) => new Date(it).toISOString()).join(' until ')
        throw new EtalonError('gateway/held', `the hold from ${period} needs records of ${instrument} in this period`)
      }
      const erasure = await this.#store.erase(selection)
      totals.deleted.erased += erasure.records
      const [from, to] = [fromMs, toMs].map((it) => new Date(it).toISOString())
      logger.info({ instrument, from, to, ...erasure }, 'erased records')
      return erasure
    })
  }

  /** Adds or removes a hold. @returns whether that changed anything */
  setHold(hold: Selection, isHeld: boolean): Promise<boolean> {
    const store = this.#store
    return this.exclusively(async () => {
      const holds = await store.holds()
      if (holds.some((it) => isSame(it, hold)) === isHeld) return false
      if (isHeld && holds.length >= HOLDS_MAX) {
        throw new EtalonError('gateway/invalid-request', `the gateway has ${HOLDS_MAX} holds; release one first`)
      }
      // The closings that the hold has outlived are due again.
      const { expired, dropped, trimmed = 0 } = await store.books()
      if (!isHeld) await store.saveBooks({ expired: dropped, trimmed: Math.max(trimmed, expired) })
      await store.saveHolds(isHeld ? [...holds, hold] : holds.filter((it) => !isSame(it, hold)))
      this.#observed.logger.info({ ...hold }, isHeld ? 'began a hold' : 'released a hold')
      return true
    })
  }
}
