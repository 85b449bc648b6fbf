import { setTimeout as sleep } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.js'
import type { NetworkClock } from '../../client/transport/network-clock.js'
import type { TimeMs } from '../../protocol/types/index.js'
import type { AnchoringEvents } from './anchoring/anchored.js'
import { Batches } from './anchoring/batches.js'
import { BudgetWait } from './anchoring/budget-wait.js'
import { Singles } from './anchoring/singles.js'
import type { ArchiveStore } from './archive/archive-store.js'
import type { Archiver, PipelineStatus } from './archive/archiver.js'
import { ClockJumpDetector } from './clock-jumps.js'
import { Follower } from './directory/follower.js'
import type { CommonModules } from './metrics.js'
import { type Network, networkClockOf } from './network.js'
import { pause } from './pause.js'
import type { Recoveries } from './recovery/recoveries.js'
import { Repair } from './recovery/repair.js'
import { keepOfArchive } from './sharing/retention.js'
import type { Counts } from './store/counts.js'
import { QUEUES, type Queue } from './store/rows.js'
import { Trimmer } from './trim.js'

/** Shortest time from the start of one pass to the next, ms. It bounds the rate at which the directory is refreshed. */
export const PASS_MS = 1_000
/** Age from which the directory is refreshed although nothing has arrived, in passes. */
const REFRESH_PASSES = 10
/** Longest pause after failures, in passes. */
const BACKOFF_PASSES = 8
/** Pause after `--keep` has failed, in passes. */
const TRIM_BACKOFF_PASSES = 60
/** Difference between the clock of the machine and that of the network from which the gateway warns, ms. */
const CLOCK_WARNING_MS = 60_000

/** Time for which a request waits for deliveries that arrived before it, ms. */
const READ_WAIT_MS = 10_000
/** Time for which a closing on request waits for a network that fails, ms. */
const OUTAGE_WAIT_MS = 30_000

export interface PipelineOptions {
  /** Most records in a batch. */
  readonly batchSize: number
  /** Time for which a record waits for others: for a fuller batch, or for a single one with a lower counter, ms. */
  readonly waitMs: number
  /** Age at which anchored records and those set aside are trimmed, ms. Absent or 0: never. */
  readonly keepMs?: number | undefined
  /** Replaces `PASS_MS`. */
  readonly passMs?: number
}

export interface PipelineModules extends CommonModules {
  readonly network: Network
  readonly recoveries: Recoveries
  readonly archive: ArchiveStore
  readonly archiver: Archiver
  readonly events: AnchoringEvents
}

const isSorted = (counts: Counts, below: Readonly<Record<Queue, number>>): boolean =>
  QUEUES.every((queue) => counts[queue].first >= below[queue])

/**
 * Works in passes: refreshes the directory, admits deliveries to the sorters, and anchors what these have accepted. The store
 * holds all progress, so the next pass continues the work of a pass that failed, or of a process that was killed.
 */
export class Pipeline implements PipelineStatus {
  readonly #options: PipelineOptions
  readonly #modules: PipelineModules
  readonly #passMs: number
  readonly #follower: Follower
  readonly #singles: Singles
  readonly #batches: Batches
  readonly #budget: BudgetWait
  readonly #repair: Repair
  readonly #trimmer: Trimmer
  readonly #networkClock: NetworkClock
  readonly #clock = new ClockJumpDetector()
  #refreshedMs = Number.NEGATIVE_INFINITY
  /** The pages below this one do not wait for a fuller batch. */
  #flushBelowPage = 0
  /** Single records that arrived by `receivedByMs` may be anchored as soon as the rows below `inbox` are sorted. */
  #singlesDue: { readonly receivedByMs: TimeMs; readonly inbox: number } | undefined
  #trimming: Promise<void> | undefined
  #hasEnded = false

  constructor(options: PipelineOptions, modules: PipelineModules) {
    const { store, network, events } = modules
    this.#options = options
    this.#modules = modules
    this.#passMs = options.passMs ?? PASS_MS
    this.#follower = new Follower(store, network, modules.health)
    this.#trimmer = new Trimmer(modules, network, modules.archive)
    this.#networkClock = networkClockOf(network)
    // Both run in either mode, because an earlier start may have left records of the other one.
    this.#singles = new Singles(store, network, events)
    this.#batches = new Batches(options, store, network, events)
    this.#budget = new BudgetWait(modules.health, BACKOFF_PASSES * this.#passMs)
    this.#repair = new Repair(modules, modules.recoveries, this.#follower, this.#batches)
  }

  /** Whether the directory has been current since the start, and since the last recovery. */
  get hasCaughtUp(): boolean {
    return Number.isFinite(this.#refreshedMs)
  }

  get isReady(): boolean {
    const canSubmit = !this.#modules.health.problems.has('network') && this.#budget.reason === undefined
    return this.hasCaughtUp && !this.#repair.isDue && canSubmit
  }

  get recoveries(): number {
    return this.#modules.store.counts.recoveries.length
  }

  /** Waits until the deliveries that have arrived are sorted. @returns 0 if they are, or else the number of unread ones */
  async readInbox(waitMs = READ_WAIT_MS): Promise<number> {
    const { store } = this.#modules
    const { next } = (await store.currentCounts()).inbox
    const isRead = ({ inbox, retries }: Counts): boolean => inbox.first >= next && retries.first === retries.next
    return (await this.#until(isRead, waitMs)) ? 0 : store.counts.unread
  }

  /** Returns when the records that have arrived are anchored. @throws EtalonError `gateway/busy` */
  async flush(): Promise<void> {
    const { store } = this.#modules
    const unread = await this.readInbox(Number.POSITIVE_INFINITY)
    const { next } = store.counts.pages
    this.#flushBelowPage = next
    // Unlike an outage, a used-up budget lasts until midnight, so the request does not wait for it to end.
    const isOverBudget = this.#budget.retryNow()
    const isAnchored = await this.#until(
      ({ pages, paged }) => isOverBudget() || (this.isReady && (pages.first >= next || paged === 0)),
    )
    if (unread > 0 || !isAnchored) {
      throw new EtalonError('gateway/busy', this.#obstacle ?? 'the gateway is stopping')
    }
    // No position shows which single records arrived before this call, and new ones may keep coming. So this wait is limited.
    await this.#until(({ singles }) => isOverBudget() || singles === 0, this.#options.waitMs + READ_WAIT_MS)
    if (isOverBudget()) throw new EtalonError('gateway/busy', `identity/over-budget: ${this.#budget.reason}`)
  }

  /** The problem that keeps the pipeline from making progress, if there is one. */
  get #obstacle(): string | undefined {
    const { problems } = this.#modules.health
    return problems.get('network') ?? problems.get('database') ?? problems.get('sorting') ?? this.#budget.reason
  }

  /** Waits for a state of the store, unless a part keeps failing. @returns whether it was reached */
  async #until(isReached: (counts: Counts) => boolean, waitMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    const { store } = this.#modules
    const startMs = performance.now()
    let lastHealthyMs = startMs
    while (!isReached(store.counts)) {
      const nowMs = performance.now()
      if (this.#obstacle === undefined) lastHealthyMs = nowMs
      if (this.#hasEnded || nowMs - lastHealthyMs > OUTAGE_WAIT_MS || nowMs - startMs > waitMs) return false
      await sleep(this.#passMs / 10)
    }
    return true
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { health } = this.#modules
    signal.addEventListener('abort', () => {
      this.#hasEnded = true
    })
    let backoff = 1
    while (!signal.aborted) {
      const startMs = performance.now()
      try {
        await this.#pass(signal)
        health.clear('network')
        backoff = 1
      } catch (error) {
        if (!signal.aborted) health.report('network', error)
        backoff = Math.min(2 * backoff, BACKOFF_PASSES)
      }
      const pauseMs = Math.max(0, startMs + backoff * this.#passMs - performance.now())
      await pause(pauseMs, signal)
    }
  }

  async #pass(signal: AbortSignal): Promise<void> {
    const { store, health, archiver } = this.#modules
    if (store.counts.migrated !== null) await archiver.finishInterrupted()
    const receivedByMs = await this.#singlesDueBy()
    // The end of the inbox is read before the refresh, so each record is judged by a directory that is newer than its arrival.
    const { inbox, unread } = await store.currentCounts()
    await this.#refresh(signal, unread > 0 || health.problems.has('network') ? 0 : REFRESH_PASSES)
    const admitted = { inbox: inbox.next, retries: store.counts.retries.next }
    if (!isSorted(store.counts, admitted)) {
      const nowMs = await this.networkTime()
      await store.update(({ counts }) => {
        counts.admitted = { ...admitted, nowMs }
      })
      await this.#until((counts) => isSorted(counts, admitted), this.#passMs / 2)
    }
    await this.#trimmer.dateAside()
    await this.#trim(signal)
    // An erasure may have removed all records that were waiting.
    if (store.counts.paged + store.counts.singles === 0) this.#budget.end()
    await this.#repeat(signal, () => this.#budget.attempt(() => this.#batches.anchor(this.#flushBelowPage)))
    const due = receivedByMs === undefined ? undefined : (this.#singlesDue ?? { receivedByMs, inbox: inbox.next })
    this.#singlesDue = due
    if (due === undefined || !isSorted(store.counts, { ...admitted, inbox: due.inbox })) return
    this.#singlesDue = undefined
    await this.#repeat(signal, () => this.#budget.attempt(() => this.#singles.anchor(due.receivedByMs)))
  }

  /** Deleting a closing may take long, or wait for a backup of the database, so it can outlast the pass. */
  async #trim(signal: AbortSignal): Promise<void> {
    const { health, archiver, store } = this.#modules
    const keepMs = (): number => keepOfArchive(this.#options.keepMs ?? 0, store.counts.sharing)
    if (keepMs() === 0 || this.#trimming !== undefined) return
    const trim = async (): Promise<void> => {
      try {
        await this.#repeat(signal, async () => keepMs() > 0 && (await this.#trimmer.trim(keepMs(), archiver)))
        health.withdraw('not-deleting')
      } catch (error) {
        if (!signal.aborted) {
          health.warn('not-deleting', `--keep failed and will be retried: ${(error as Error).message}`)
        }
        await pause(TRIM_BACKOFF_PASSES * this.#passMs, signal)
      }
      this.#trimming = undefined
    }
    this.#trimming = trim()
    await Promise.race([this.#trimming, pause(this.#passMs, signal)])
  }

  /**
   * Returns the latest time of arrival at which a single record may be anchored now. Later ones wait, because a record with
   * a lower counter may still arrive. Returns nothing after a start or a jump of the clock, when all must wait.
   */
  async #singlesDueBy(): Promise<TimeMs | undefined> {
    const { inbox, health, store } = this.#modules
    const { waitMs } = this.#options
    const isFull = (await inbox.whyFull()) !== undefined
    if (isFull) health.warn('paused', 'the inputs had to pause, because the backlog or the disk was full')
    if (!this.#clock.hasRunSteadilyFor(waitMs)) return undefined
    // Unread files may have lower counters, so records also wait for them. A full gateway cannot: it must make room first.
    const ownSinceMs = inbox.waitingFiles?.sinceMs ?? []
    const filesWaitingSince = isFull ? [] : [ownSinceMs, ...Object.values(store.counts.sharing.piles)].flat()
    return Math.min(Date.now() - waitMs, ...filesWaitingSince.map((sinceMs) => sinceMs - 1))
  }

  /** Returns the time on which the replicas agree. A wrong clock here must not make a key count as expired. */
  async networkTime(): Promise<TimeMs> {
    const { health } = this.#modules
    const nowMs = await this.#networkClock.nowMs()
    const { aheadMs } = this.#networkClock
    const how = `${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`
    if (Math.abs(aheadMs) < CLOCK_WARNING_MS) health.withdraw('clock')
    else health.warn('clock', `the clock of this machine is ${how} the network`)
    return nowMs
  }

  /** Refreshes the directory if it has reached an age, in passes. Repairs the store after a recovery. */
  async #refresh(signal: AbortSignal, agePasses: number): Promise<void> {
    const { recoveries, network, archiver, store } = this.#modules
    const repair = this.#repair
    if (!repair.isDue && performance.now() - this.#refreshedMs < agePasses * this.#passMs) return
    await recoveries.learn()
    recoveries.demandSameViews()
    // A client that has just started knows no recovery, so a repair may only seem due. An answer of a replica settles that.
    if (repair.isDue) await network.client.height({ rejectStale: true })
    if (!repair.isDue) await this.#follower.catchUp(store.engine.member !== undefined)
    while (repair.isDue) {
      this.#refreshedMs = Number.NEGATIVE_INFINITY
      await archiver.exclusively(() => repair.run(signal))
    }
    this.#refreshedMs = performance.now()
  }

  /** Repeats a step while it finds work, for about one pass. Stops early if an answer of a replica reveals a recovery. */
  async #repeat(signal: AbortSignal, step: () => Promise<boolean>): Promise<void> {
    const endMs = performance.now() + this.#passMs
    while (!signal.aborted && !this.#repair.isDue) {
      const hasWorked = await step()
      if (!hasWorked || performance.now() >= endMs) return
    }
  }
}
