import { setTimeout } from 'node:timers/promises'
import { nextBackoff } from '../../base/backoff.ts'
import { EtalonError } from '../../base/errors.ts'
import { errorMessage } from '../../base/thrown.ts'
import type { NetworkClock } from '../../client/transport/network-clock.ts'
import { sleep } from '../../platform/timers.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import type { AnchoringEvents } from './anchoring/anchored.ts'
import { Batches } from './anchoring/batches.ts'
import { BudgetWait } from './anchoring/budget-wait.ts'
import { Singles } from './anchoring/singles.ts'
import type { ArchiveStore } from './archive/archive-store.ts'
import type { Archiver, PipelineStatus } from './archive/archiver.ts'
import { ClockJumpDetector } from './clock-jumps.ts'
import { Follower } from './directory/follower.ts'
import type { CommonModules } from './metrics.ts'
import { type Network, networkClockOf } from './network.ts'
import type { Recoveries } from './recovery/recoveries.ts'
import { Repair } from './recovery/repair.ts'
import { keepOfArchive } from './sharing/retention.ts'
import type { Counts } from './store/counts.ts'
import { QUEUES, type Queue } from './store/rows.ts'
import { Trimmer } from './trim.ts'

/** Minimum time from the start of one pass to the next. It limits how often the directory is refreshed. */
export const PASS_MS = 1_000
/** Interval at which the directory is refreshed while no deliveries arrive, in passes. */
const REFRESH_PASSES = 10
/** Longest pause after failures, in passes. */
const BACKOFF_PASSES = 8
/** Pause after `--keep` has failed, in passes. */
const TRIM_BACKOFF_PASSES = 60
/** The gateway warns if the machine's clock differs from the network time by at least this much. */
const CLOCK_WARNING_MS = 60_000

/**
 * Maximum time that an erasure waits for earlier deliveries to be processed. A requested closing waits for records to
 * be anchored individually for at most this time plus `waitMs`.
 */
const READ_WAIT_MS = 10_000
/** How long a requested closing waits during an outage before it fails. */
const OUTAGE_WAIT_MS = 30_000

export interface PipelineOptions {
  /** Maximum number of records in a batch. */
  readonly batchSize: number
  /**
   * How long a record waits before it is anchored, in ms. This gives a batch time to fill up. If records are anchored
   * individually, it gives those with lower counters time to arrive.
   */
  readonly waitMs: number
  /** Age at which anchored and set-aside records are deleted, in ms. If absent or 0, they are kept forever. */
  readonly keepMs?: number | undefined
  /** Whether a record that names a user may be anchored in its own transaction. Otherwise it goes into a batch. */
  readonly publishPersonalData?: boolean | undefined
  /** Overrides `PASS_MS`. */
  readonly passMs?: number
}

export interface PipelineModules extends CommonModules {
  readonly network: Network
  readonly recoveries: Recoveries
  readonly archive: ArchiveStore
  readonly archiver: Archiver
  readonly events: AnchoringEvents
  hasDamagedLog(): boolean
}

const isSorted = (counts: Counts, below: Readonly<Record<Queue, number>>): boolean =>
  QUEUES.every((queue) => counts[queue].first >= below[queue])

/**
 * The leader's main loop. Each pass refreshes the directory, releases new deliveries to the sorters, and anchors the
 * records that they have accepted. All progress is kept in the store, so the next pass resumes after a failed pass or a
 * killed process.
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
  /** The records in pages numbered below this value are anchored without waiting for a full batch. */
  #flushBelowPage = 0
  /**
   * The next cutoff for anchoring records individually. Records received by `receivedByMs` may be anchored once the
   * sorters have processed all inbox rows numbered below `inbox`.
   */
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
    // Create `Singles` and `Batches` whichever anchoring mode is configured, because a previous run in the other mode
    // may have left records waiting.
    this.#singles = new Singles(options, store, network, events)
    this.#batches = new Batches(options, store, network, events)
    this.#budget = new BudgetWait(modules.health, BACKOFF_PASSES * this.#passMs)
    this.#repair = new Repair(modules, modules.recoveries, this.#follower, this.#batches)
  }

  /** Whether the directory has caught up with the ledger since startup and since the last recovery. */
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

  /**
   * Waits until the sorters have processed the deliveries received so far.
   * @returns 0 on success, or the number of unprocessed deliveries if the wait ended early
   */
  async readInbox(waitMs = READ_WAIT_MS): Promise<number> {
    const { store } = this.#modules
    const { next } = (await store.currentCounts()).inbox
    const isRead = ({ inbox, retries }: Counts): boolean => inbox.first >= next && retries.first === retries.next
    return (await this.#until(isRead, waitMs)) ? 0 : store.counts.unread
  }

  /**
   * Waits until the records received so far are anchored. For records that are anchored individually, the wait may time
   * out without an error.
   * @throws EtalonError `gateway/busy`
   */
  async flush(): Promise<void> {
    const { store } = this.#modules
    const unread = await this.readInbox(Number.POSITIVE_INFINITY)
    const { next } = store.counts.pages
    this.#flushBelowPage = next
    // Unlike an outage, an exhausted budget lasts until midnight, so the request fails instead of waiting.
    const isOverBudget = this.#budget.retryNow()
    const isAnchored = await this.#until(
      ({ pages, paged }) => isOverBudget() || (this.isReady && (pages.first >= next || paged === 0)),
    )
    if (unread > 0 || !isAnchored) {
      throw new EtalonError('gateway/busy', this.#obstacle ?? 'the gateway is stopping')
    }
    // Records that are anchored individually have no queue position, so there is no way to tell which arrived before
    // this call. New ones may keep arriving, so this wait needs a timeout.
    await this.#until(({ singles }) => isOverBudget() || singles === 0, this.#options.waitMs + READ_WAIT_MS)
    if (isOverBudget()) throw new EtalonError('gateway/busy', `identity/over-budget: ${this.#budget.reason}`)
  }

  /** The problem that keeps the pipeline from making progress, if there is one. */
  get #obstacle(): string | undefined {
    const { problems } = this.#modules.health
    return problems.get('network') ?? problems.get('database') ?? problems.get('sorting') ?? this.#budget.reason
  }

  /**
   * Waits until the store's counts meet a condition. Gives up after `waitMs`, during a long outage, or on shutdown.
   * @returns whether the condition was met
   */
  async #until(isReached: (counts: Counts) => boolean, waitMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    const { store } = this.#modules
    const startMs = performance.now()
    let lastHealthyMs = startMs
    while (!isReached(store.counts)) {
      const nowMs = performance.now()
      if (this.#obstacle === undefined) lastHealthyMs = nowMs
      if (this.#hasEnded || nowMs - lastHealthyMs > OUTAGE_WAIT_MS || nowMs - startMs > waitMs) return false
      await setTimeout(this.#passMs / 10)
    }
    return true
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { health } = this.#modules
    signal.addEventListener('abort', () => {
      this.#hasEnded = true
    })
    let passes = 1
    while (!signal.aborted) {
      const startMs = performance.now()
      try {
        await this.#pass(signal)
        health.clear('network')
        passes = 1
      } catch (error) {
        if (!signal.aborted) health.report('network', error)
        passes = nextBackoff(passes, BACKOFF_PASSES)
      }
      const pauseMs = Math.max(0, startMs + passes * this.#passMs - performance.now())
      await sleep(pauseMs, signal)
    }
  }

  async #pass(signal: AbortSignal): Promise<void> {
    const { store, health, archiver } = this.#modules
    if (store.counts.migrated !== null) await archiver.finishInterrupted()
    const receivedByMs = await this.#singlesDueBy()
    // Read the end of the inbox before refreshing, so that every record is judged against a directory that was
    // refreshed after the record arrived.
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
    // Stop waiting for the transaction budget if nothing is left to anchor. An erasure may have removed all waiting
    // records.
    if (store.counts.paged + store.counts.singles === 0) this.#budget.end()
    await this.#repeat(signal, () => this.#budget.attempt(() => this.#batches.anchor(this.#flushBelowPage)))
    const due = receivedByMs === undefined ? undefined : (this.#singlesDue ?? { receivedByMs, inbox: inbox.next })
    this.#singlesDue = due
    if (due === undefined || !isSorted(store.counts, { ...admitted, inbox: due.inbox })) return
    this.#singlesDue = undefined
    await this.#repeat(signal, () => this.#budget.attempt(() => this.#singles.anchor(due.receivedByMs)))
  }

  /**
   * Applies `--keep`. The work can continue in the background beyond this pass, because deleting a closing may be slow
   * or may have to wait for a database backup.
   */
  async #trim(signal: AbortSignal): Promise<void> {
    const { health, archiver, store } = this.#modules
    const keepMs = (): number =>
      // A hold may have been lost with a damaged log.
      this.#modules.hasDamagedLog() ? 0 : keepOfArchive(this.#options.keepMs ?? 0, store.counts.sharing)
    if (keepMs() === 0 || this.#trimming !== undefined) return
    const trim = async (): Promise<void> => {
      try {
        await this.#repeat(signal, async () => keepMs() > 0 && (await this.#trimmer.trim(keepMs(), archiver)))
        health.withdraw('not-deleting')
      } catch (error) {
        if (!signal.aborted) {
          health.warn('not-deleting', `--keep failed and will be retried: ${errorMessage(error)}`)
        }
        await sleep(TRIM_BACKOFF_PASSES * this.#passMs, signal)
      }
      this.#trimming = undefined
    }
    this.#trimming = trim()
    await Promise.race([this.#trimming, sleep(this.#passMs, signal)])
  }

  /**
   * Returns the cutoff for anchoring single records. Those that arrived after it wait, because a record with a lower
   * counter may still arrive. Returns `undefined` shortly after startup or a clock jump, when all must wait.
   */
  async #singlesDueBy(): Promise<TimeMs | undefined> {
    const { inbox, health, store } = this.#modules
    const { waitMs } = this.#options
    const isFull = (await inbox.whyFull()) !== undefined
    if (isFull) health.warn('paused', 'the inputs had to pause, because the backlog or the disk was full')
    if (!this.#clock.hasRunSteadilyFor(waitMs)) return undefined
    // Unread input files may contain lower counters, so records also wait until those are read. If the backlog is full,
    // the gateway skips this wait, because it must anchor records to make room for the files.
    const ownSinceMs = inbox.waitingFiles?.sinceMs ?? []
    const filesWaitingSince = isFull ? [] : [ownSinceMs, ...Object.values(store.counts.sharing.piles)].flat()
    return Math.min(Date.now() - waitMs, ...filesWaitingSince.map((sinceMs) => sinceMs - 1))
  }

  /** Returns the time on which the replicas agree, so that a wrong local clock cannot make a key appear expired. */
  async networkTime(): Promise<TimeMs> {
    const { health } = this.#modules
    const nowMs = await this.#networkClock.nowMs()
    const { aheadMs } = this.#networkClock
    const how = `${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`
    if (Math.abs(aheadMs) < CLOCK_WARNING_MS) health.withdraw('clock')
    else health.warn('clock', `the clock of this machine is ${how} the network`)
    return nowMs
  }

  /** Refreshes the directory if it is at least `agePasses` passes old, and repairs the store after a recovery. */
  async #refresh(signal: AbortSignal, agePasses: number): Promise<void> {
    const { recoveries, network, archiver, store } = this.#modules
    const repair = this.#repair
    if (!repair.isDue && performance.now() - this.#refreshedMs < agePasses * this.#passMs) return
    await recoveries.learn()
    recoveries.demandSameViews()
    // A newly started client does not know about any recovery yet, which can make a repair look due when it is not.
    // Query a replica first to find out.
    if (repair.isDue) await network.client.height({ rejectStale: true })
    if (!repair.isDue) await this.#follower.catchUp(store.engine.member !== undefined)
    while (repair.isDue) {
      this.#refreshedMs = Number.NEGATIVE_INFINITY
      await archiver.exclusively(() => repair.run(signal))
    }
    this.#refreshedMs = performance.now()
  }

  /** Repeats a step while it finds work, for about one pass. Stops early if a replica's response reveals a recovery. */
  async #repeat(signal: AbortSignal, step: () => Promise<boolean>): Promise<void> {
    const endMs = performance.now() + this.#passMs
    while (!signal.aborted && !this.#repair.isDue) {
      const hasWorked = await step()
      if (!hasWorked || performance.now() >= endMs) return
    }
  }
}
