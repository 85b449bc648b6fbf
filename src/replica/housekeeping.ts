import { quorumOf } from '../consensus/index.js'
import { VoteNotices } from './status/awaited-votes.js'
import { FollowingWatch } from './status/following.js'
import { awaitedHeight } from './status/releases.js'
import { networkOf } from './status/replica-status.js'
import type { ReplicaParts } from './wiring.js'

/** Interval for expiring submissions and for checking the disk, keys and round-trip times, in ms. */
const SWEEP_MS = 1_000
/** Interval for ledger maintenance, such as pruning, scrubbing, repair and backfill, in ms. */
const MAINTENANCE_MS = 500

/**
 * Runs a replica's periodic checks and ledger maintenance.
 *
 * Invariant: each interval has at most one pending timer, and none is set after `stop`.
 */
export class Housekeeping {
  readonly #parts: ReplicaParts
  readonly #following = new FollowingWatch()
  readonly #votes = new VoteNotices()
  readonly #cancels = new Map<number, () => void>()
  #isStopped = false

  constructor(parts: ReplicaParts) {
    this.#parts = parts
  }

  start(): void {
    this.#every(SWEEP_MS, () => this.#sweep())
    this.#every(MAINTENANCE_MS, () => this.#maintainLedger())
  }

  stop(): void {
    this.#isStopped = true
    for (const cancel of this.#cancels.values()) cancel()
  }

  #every(intervalMs: number, work: () => void): void {
    const cancel = this.#parts.clock.after(intervalMs, () => {
      work()
      // `work` may invoke an embedding program's callback, which may stop the replica.
      if (!this.#isStopped) this.#every(intervalMs, work)
    })
    this.#cancels.set(intervalMs, cancel)
  }

  #sweep(): void {
    const { announcer, clocks, cores, health, oldKeys, quorums, readiness, report, submissions } = this.#parts
    clocks.check()
    this.#parts.watchdog.check()
    this.#parts.bridges.check()
    this.#parts.blockTime.check()
    // Only voters and caught-up observers check for a quorum. Other replicas may know only an outdated view.
    const seesNetwork = cores.signer !== undefined || this.#parts.observing.status()?.lagMs === 0
    if (health.isRunning && seesNetwork && !this.#parts.context.views.isOutdated) quorums.check(networkOf(this.#parts))
    this.#parts.uplink.check()
    submissions.sweep()
    this.#parts.calls.sweep()
    announcer.check()
    readiness.check()
    if (health.isRunning) oldKeys.check().catch((error: unknown) => report({ kind: 'failed', error }))
    this.#awaitSwitch()
    this.#checkShadow()
    this.#parts.links.check(this.#parts.context.views.newest, this.#parts.measures.nowMs())
    this.#parts.roles.check()
    this.#following.check(this.#parts)
    // A replica that is catching up would announce proposals that have long been decided.
    if (health.isRunning && this.#parts.observing.staleness() === undefined) this.#votes.check(this.#parts)
    if (health.isRunning) this.#parts.history.check()
    this.#measure()
    this.#checkFreeSpace()
    this.#compareHeaders()
  }

  #checkFreeSpace(): void {
    const { disk, report, watchdog } = this.#parts
    // While the disk is hung, skip the check. More disk requests would only pile up behind the hung operation.
    if (watchdog.isHung) return
    watchdog.watch('free-space', disk.check()).catch((error: unknown) => report({ kind: 'failed', error }))
  }

  /**
   * If this replica is the leader, tells the core the height at which a scheduled contract change takes effect (rule
   * V1).
   */
  #awaitSwitch(): void {
    const { context, cores, health, report } = this.#parts
    if (!health.isRunning || cores.core.status().leader !== context.self) return
    const height = awaitedHeight(this.#parts)
    if (height !== undefined) report({ kind: 'input', input: { kind: 'awaited', height } })
  }

  #checkShadow(): void {
    const { context, measures, peers, transport, twins } = this.#parts
    const members = context.views.current.view.replicas.filter(({ id }) => id !== context.self)
    const nowMs = measures.nowMs()
    const isConnected = members.some(({ id }) => transport.connected().includes(id))
    const isHeard = members.some(({ id }) => peers.isHeard(id, nowMs))
    twins.checkShadow(isConnected, isHeard, nowMs)
  }

  /** Tells the core how long a round trip and a full proposal take (rule L4). */
  #measure(): void {
    const { context, measures, report, uplink } = this.#parts
    const { view, bounds } = context.views.current
    const { replicas } = view
    const peers = replicas.map(({ id }) => id).filter((id) => id !== context.self)
    // Include the batch acknowledgement time, which reveals a congested link sooner than the median ping time does.
    const roundTripMs = Math.max(measures.roundTripMs(peers, quorumOf(replicas.length).votes), uplink.roundTripMs)
    const proposalMs = measures.proposalMs(bounds.transactionsMax)
    report({ kind: 'input', input: { kind: 'measured', roundTripMs, proposalMs, windowBytes: uplink.windowBytes } })
  }

  /**
   * Drives the diagnosis of a header mismatch. A halted replica keeps asking about the block on which it diverged (rule
   * N8).
   */
  #compareHeaders(): void {
    const { comparison, cores, health } = this.#parts
    if (health.isRunning) comparison.review(cores.core.status().headerConflict)
    else comparison.ask()
  }

  #maintainLedger(): void {
    const { backfill, chain, download, fetcher, health, observing, pacer, pruning, repair, scrub, transfer } =
      this.#parts
    pacer.tick()
    if (!health.isRunning) return
    fetcher.tick()
    download.tick()
    if (observing.maySkipBlocks) transfer.tick()
    this.#parts.snapshots.dropSuperseded()
    pruning.tick(chain.length > 0)
    scrub.tick()
    repair.tick()
    backfill.tick()
  }
}
