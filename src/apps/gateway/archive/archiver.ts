import { EtalonError } from '../../../base/errors.ts'
import { errorMessage } from '../../../base/thrown.ts'
import { AccessQueue } from '../../../ledger/level/access-queue.ts'
import { sleep } from '../../../platform/timers.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { isoTime } from '../http/values.ts'
import type { CommonModules } from '../metrics.ts'
import type { Network } from '../network.ts'
import type { ArchiveStore, Closing, Erasure, Selection } from './archive-store.ts'
import { buildClosing } from './close.ts'
import { isAgainstHold } from './holds.ts'
import { currentArchive, newArchiveId, publish } from './publish.ts'

/**
 * Maximum number of holds on a gateway. A hold exempts an instrument's records in one period from deletion by `--keep`.
 * @limit holds. Beyond the limit: `gateway/invalid-request`
 */
const HOLDS_MAX = 4_096
/** Number of passes of the archiver's loop between two comparisons of the archive with the ledger. */
const CHECK_PASSES = 60
/** Delay before retrying after a failure that may be temporary, in passes. */
const RETRY_PASSES = 8

export interface ArchiverOptions {
  /**
   * A closing is due whenever the network time passes a multiple of this interval, in ms. If absent or 0, the archive
   * is closed only on request.
   */
  readonly closeEveryMs?: number | undefined
}

/** The part of the pipeline that the archiver depends on. */
export interface PipelineStatus {
  /**
   * Whether the pipeline has caught up with the ledger, can submit transactions, and has repaired the store after all
   * known network recoveries.
   */
  readonly isReady: boolean
  /** A value that changes whenever the network goes through a recovery. */
  readonly recoveries: number
  networkTime(): Promise<TimeMs>
}

const isSame = (a: Selection, b: Selection): boolean =>
  a.instrument === b.instrument && a.fromMs === b.fromMs && a.toMs === b.toMs

/** Returns whether a failure persists until an operator intervenes, so that retrying soon is pointless. */
const needsOperator = (error: unknown): boolean =>
  ['gateway/other-archive', 'gateway/archive-behind', 'gateway/damaged', 'runtime/unknown-method'].includes(
    (error as EtalonError).code,
  )

/** Returns the newest closing that is on the ledger. */
export async function newestFinal(store: ArchiveStore): Promise<Closing | undefined> {
  const { closed } = await store.state()
  const newest = await store.closing(closed)
  return newest?.final === undefined ? await store.closing(closed - 1) : newest
}

/** Builds an archive's closings and applies erasures and holds, one at a time. Records keep arriving meanwhile. */
export class Archiver {
  readonly #options: ArchiverOptions
  readonly #store: ArchiveStore
  readonly #network: Network
  readonly #modules: CommonModules
  readonly #signal: AbortSignal
  readonly #changeLock = new AccessQueue()
  /**
   * Publishing and closing have their own locks, so that they do not delay an erasure while they wait for the network.
   */
  readonly #publishLock = new AccessQueue()
  readonly #closeLock = new AccessQueue()

  /** @param signal stops the archiver. Unfinished work resumes at the next start */
  constructor(
    options: ArchiverOptions,
    store: ArchiveStore,
    modules: CommonModules & { readonly network: Network },
    signal: AbortSignal,
  ) {
    this.#options = options
    this.#store = store
    this.#network = modules.network
    this.#modules = modules
    this.#signal = signal
  }

  /** Runs a task with exclusive write access to the archive, after completing any interrupted work. */
  exclusively<T>(task: () => Promise<T>): Promise<T> {
    return this.#changeLock.write(async () => {
      await this.#store.finishInterrupted()
      const pending = await this.#store.pendingClosing()
      if (pending !== undefined) await buildClosing(this.#store, pending, this.#signal)
      return await task()
    })
  }

  /** Completes any interrupted work, such as a pending closing or an erasure. */
  finishInterrupted(): Promise<void> {
    return this.exclusively(() => this.#updateNewestClosing())
  }

  /** Makes closings on schedule and keeps the ledger in sync with the archive, until the signal aborts. */
  async run(pipeline: PipelineStatus, passMs: number): Promise<void> {
    const signal = this.#signal
    const { health } = this.#modules
    let lastCheck = { recoveries: -1, nextDueMs: 0 }
    let hasFailed = false
    while (!signal.aborted) {
      const { recoveries } = pipeline
      const isCheckDue = recoveries !== lastCheck.recoveries || performance.now() >= lastCheck.nextDueMs
      const scheduleCheck = (passes: number): void => {
        lastCheck = { recoveries, nextDueMs: performance.now() + passes * passMs }
      }
      try {
        await this.finishInterrupted()
        if (pipeline.isReady && (isCheckDue || !hasFailed)) {
          if (isCheckDue || health.problems.has('archive')) {
            scheduleCheck(CHECK_PASSES)
            await this.#check()
          }
          hasFailed = false
          const nowMs = await this.#dueAt(pipeline)
          if (nowMs !== undefined) await this.close(nowMs)
        }
      } catch (error) {
        hasFailed = true
        if (!signal.aborted) this.#report(error)
        scheduleCheck(signal.aborted || needsOperator(error) ? CHECK_PASSES : RETRY_PASSES)
      }
      await this.#purge()
      await sleep(passMs, signal)
    }
  }

  /** Reindexes the closings made by earlier releases. Nothing else waits for this, so a failure is only a warning. */
  async reindex(passMs: number): Promise<void> {
    const { store, logger } = this.#modules
    const signal = this.#signal
    const { indexed, books } = store.counts
    if (indexed >= books.closed) return
    logger.info({ closings: books.closed - indexed }, 'started indexing the closings of an earlier release')
    while (!signal.aborted) {
      try {
        await this.#store.reindex(signal)
        logger.info({}, 'indexed the closings of an earlier release')
        return
      } catch (error) {
        if (!signal.aborted) logger.warn({ problem: errorMessage(error) }, 'indexing failed, and will be retried')
        await sleep(CHECK_PASSES * passMs, signal)
      }
    }
  }

  /**
   * Removes erased records from the database files. Their rows have already been deleted, so a failure causes only a
   * warning.
   */
  async #purge(): Promise<void> {
    const { store, health } = this.#modules
    try {
      await this.#store.purge()
      if (!store.counts.isPurgeDue) health.withdraw('not-purged')
    } catch (error) {
      if (this.#signal.aborted) return
      health.warn(
        'not-purged',
        `erased records may still be in the files, and their removal will be retried: ${errorMessage(error)}`,
      )
    }
  }

  /**
   * Compares the archive with the ledger, and submits any closings that the ledger lacks. Skipped if no archive has
   * been opened and closings are not scheduled.
   */
  async #check(): Promise<void> {
    const { id } = await this.#store.state()
    if (id !== null || (this.#options.closeEveryMs ?? 0) > 0) await this.#publish(false)
    else this.#modules.health.clear('archive')
  }

  /** Returns the network time if a closing is due, and otherwise `undefined`. */
  async #dueAt(pipeline: PipelineStatus): Promise<TimeMs | undefined> {
    const { closeEveryMs = 0 } = this.#options
    const { closed, sinceMs } = await this.#store.state()
    // A gateway that has never anchored a record must not open an archive. An organization has only one current
    // archive, so this would lock out the gateway that does hold its records.
    if (closeEveryMs === 0 || (closed === 0 && this.#modules.store.counts.done.next === 0)) return undefined
    const nowMs = await pipeline.networkTime()
    if (sinceMs === null) await this.exclusively(() => this.#store.saveState({ sinceMs: nowMs }))
    return Math.floor(nowMs / closeEveryMs) > Math.floor((sinceMs ?? nowMs) / closeEveryMs) ? nowMs : undefined
  }

  /** Reports a failure in the gateway's health status. */
  #report(error: unknown): void {
    const { health } = this.#modules
    const { code, message } = error as EtalonError
    // The store reports its damage itself, and withdraws the report as soon as it is repaired.
    if (code === 'gateway/damaged') return
    const isForeign = code === 'gateway/other-archive'
    if (!isForeign && code !== 'runtime/unknown-method') {
      health.report('archive', error)
      return
    }
    // A gateway that cannot make closings still anchors records, so it counts as healthy.
    health.clear('archive')
    health.warn(
      'not-closing',
      `the gateway is not making closings: ${isForeign ? message : 'the network lacks pki 2.2.0'}`,
    )
  }

  async #publish(opens: boolean): Promise<void> {
    const { health } = this.#modules
    await this.#publishLock.write(() => publish(this.#store, this.#network, opens))
    await this.#updateNewestClosing()
    health.clear('archive')
    if (opens) health.withdraw('not-closing')
  }

  async #updateNewestClosing(): Promise<void> {
    const { totals } = this.#modules
    totals.closing = await newestFinal(this.#store)
  }

  /**
   * Creates a closing that covers the anchored records, and resolves when it is final.
   * @throws EtalonError `gateway/other-archive`, `gateway/archive-behind`, and the errors of the client
   */
  close(nowMs: TimeMs): Promise<Closing> {
    const store = this.#store
    const close = async (): Promise<Closing> => {
      // Publish first, to detect whether the ledger is ahead of this archive before building on a stale closing.
      await this.finishInterrupted()
      await this.#publish(true)
      const startMs = performance.now()
      const { sequence } = await this.exclusively(async () =>
        buildClosing(store, await store.beginClosing(nowMs), this.#signal),
      )
      await this.#publish(true)
      await this.finishInterrupted()
      const closing = (await store.closing(sequence)) as Closing
      const { records, chains, final } = closing
      const facts = { archive: final?.archive, closing: closing.closing, records, chains, height: final?.height }
      this.#modules.logger.info({ ...facts, ms: Math.round(performance.now() - startMs) }, 'closed the archive')
      return closing
    }
    return this.#closeLock.write(close).catch((error: unknown) => {
      if (!this.#signal.aborted) this.#report(error)
      throw error
    })
  }

  /**
   * Ends the organization's current archive, and opens a new one in this store.
   * @param replaces the number of the current archive, which the operator passes as confirmation
   */
  replace(replaces: number): Promise<void> {
    const { client, organization } = this.#network
    return this.#closeLock.write(async () => {
      const { archive = 0 } = (await currentArchive(this.#network, await client.height())) ?? {}
      if (archive !== replaces) {
        throw new EtalonError(
          'gateway/invalid-request',
          `the current archive of ${organization} is ${archive}, not ${replaces}`,
        )
      }
      const renew = async (): Promise<void> => {
        const { closed } = await this.#store.state()
        await this.#store.saveState({ id: newArchiveId(), replaces, before: closed })
      }
      await this.#publishLock.write(() => this.exclusively(renew))
      await this.#publish(true)
      this.#modules.logger.warn({ archive: replaces + 1 }, 'opened a new archive')
    })
  }

  /** Erases an instrument's records in a period. @throws EtalonError `gateway/held` */
  erase(selection: Selection): Promise<Erasure> {
    const { instrument, fromMs, toMs } = selection
    const { logger, totals } = this.#modules
    return this.exclusively(async () => {
      for (const hold of await this.#store.holds()) {
        if (!(await isAgainstHold(this.#store, selection, hold))) continue
        const period = `${isoTime(hold.fromMs)} until ${isoTime(hold.toMs)}`
        throw new EtalonError('gateway/held', `the hold from ${period} needs records of ${instrument} in this period`)
      }
      const erasure = await this.#store.erase(selection)
      totals.deleted.erased += erasure.records
      logger.info({ instrument, from: isoTime(fromMs), to: isoTime(toMs), ...erasure }, 'erased records')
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
      // The released hold may have protected records in expired closings, so `--keep` must process those closings
      // again.
      const { expired, dropped, trimmed = 0 } = await store.state()
      if (!isHeld) await store.saveState({ expired: dropped, trimmed: Math.max(trimmed, expired) })
      await store.saveHolds(isHeld ? [...holds, hold] : holds.filter((it) => !isSame(it, hold)))
      this.#modules.logger.info({ ...hold }, isHeld ? 'placed a hold' : 'released a hold')
      return true
    })
  }
}
