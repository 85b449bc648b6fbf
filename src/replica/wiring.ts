import { quorumOf } from '../consensus/index.js'
import { Auditor } from './execution/audit/auditor.js'
import type { ReplicaContext, ReplicaModules } from './context.js'
import type { Rebase, Report } from './events.js'
import { Executor } from './execution/executor.js'
import { HeaderComparison } from './status/header-comparison.js'
import { Chain } from './execution/staged-chain.js'
import { Uplink } from './ordering/flow/uplink.js'
import { Backfill } from './sync/history/backfill.js'
import { BlockRepair } from './sync/history/block-repair.js'
import { HistoryWatch } from './sync/history/history-watch.js'
import { PruneWait } from './sync/history/prune-wait.js'
import { BatchIntake } from './ordering/batch-intake.js'
import { BatchStore } from './execution/batch-store.js'
import { DailyBudget } from './intake/daily-budget.js'
import { Ingress } from './peering/ingress.js'
import { Lane } from './intake/lane.js'
import { OrderedCalls } from './intake/ordered-calls.js'
import { defaultBudgets, PeerBudgets } from './peering/peer-budgets.js'
import { PeerFrames } from './peer-frames.js'
import { PeerTime } from './peering/peer-time.js'
import { Submissions } from './intake/submissions.js'
import { ClockWatch } from './peering/clock-watch.js'
import { DiskWatch } from './host/disk-watch.js'
import { DiskWatchdog } from './host/disk-watchdog.js'
import { GuardedClock } from './host/guarded-clock.js'
import { KeyAnnouncer } from './intake/governance/key-announcer.js'
import { OldKeys } from './intake/governance/old-keys.js'
import { Pruning } from './sync/history/pruning.js'
import { Readiness } from './intake/governance/readiness.js'
import { Scrub } from './sync/history/scrub.js'
import { type ReplicaOptions, SNAPSHOT_EVERY_BLOCKS } from './options.js'
import { CurrentCore } from './ordering/current-core.js'
import { EffectRunner } from './ordering/effect-runner.js'
import { EvidenceLog } from './ordering/evidence-log.js'
import { Measures } from './peering/measures.js'
import { OwnVotes } from './ordering/own-votes.js'
import { PeerRoles } from './ordering/peer-roles.js'
import type { RestoredLog } from './ordering/restored-log.js'
import { TwinWatch } from './peering/twin-watch.js'
import { FreshReads } from './intake/fresh-reads.js'
import { Recoveries } from './ordering/recoveries.js'
import { Ages } from './status/ages.js'
import { BlockTimeWatch } from './status/block-time-watch.js'
import { Bridges } from './status/bridges.js'
import { Health } from './host/health.js'
import { LeaderChanges } from './status/leader-changes.js'
import { LinkWatch } from './status/link-watch.js'
import { Observing } from './ordering/observing.js'
import { PeerStatuses } from './peering/peer-statuses.js'
import { QuorumWatch } from './status/quorum-watch.js'
import { StatusSender } from './status/status-sender.js'
import { BlockAdopter } from './sync/transfer/block-adopter.js'
import { BlockDownload } from './sync/transfer/block-download.js'
import { Fetcher } from './sync/fetcher.js'
import { PeerSpeeds } from './sync/transfer/peer-speeds.js'
import { ReplyPacer } from './sync/transfer/reply-pacer.js'
import { SnapshotLeases } from './sync/transfer/snapshot-leases.js'
import { SnapshotServer } from './sync/transfer/snapshot-server.js'
import { SnapshotTransfer } from './sync/transfer/snapshot-transfer.js'

export type ReplicaParts = ReturnType<typeof wire>

/**
 * Constructs a replica's components in dependency order. A component is given only those built before it. To reach
 * later ones it reports an event or calls `rebase`, both of which `Replica` handles. The auditor is the exception: it
 * queries `Observing` through a callback.
 * @param log the contents of the write-ahead log at startup
 */
export function wire(
  context: ReplicaContext,
  ports: ReplicaModules,
  options: ReplicaOptions,
  log: RestoredLog,
  { report, rebase }: { readonly report: Report; readonly rebase: Rebase },
) {
  const { self, genesis, views } = context
  const modules = { ...ports, clock: new GuardedClock(ports.clock, () => ports.ledger.tip().header.timeMs) }
  const { snapshots: { everyBlocks = SNAPSHOT_EVERY_BLOCKS, ...maintenanceOptions } = {} } = options
  const budgets = defaultBudgets(views.current.view.replicas.length, genesis.parameters.window)
  const peers = new PeerStatuses()
  const disk = new DiskWatch(modules, options.diskFreeBytesMin)
  const leases = new SnapshotLeases({ ...modules, disk, peers })
  const base = {
    ...modules,
    context,
    report,
    rebase,
    sandboxProblem: options.sandboxProblem,
    health: new Health(),
    store: new BatchStore(context),
    peers,
    measures: new Measures(modules.clock),
    clocks: new ClockWatch(modules, genesis.parameters.clockDriftMsMax, () => quorumOf(views.newest.replicas.length).f),
    quorums: new QuorumWatch(modules),
    ages: new Ages(context, modules),
    evidence: new EvidenceLog(modules),
    leaderChanges: new LeaderChanges(modules),
    disk,
    watchdog: new DiskWatchdog(modules),
    budgets: new PeerBudgets(modules, { ...budgets, ...options.budgets }),
    time: new PeerTime(modules, (peer) => views.current.members.has(self) && !views.isVoter(peer)),
    twins: new TwinWatch({ self, instance: options.instance }, modules),
    ingress: new Ingress(context, modules),
    cores: new CurrentCore(context, modules, options, log),
    leases,
    snapshots: new SnapshotServer(context, { ...modules, leases }, { everyBlocks }, options.answerBytesMax),
  }
  const auditor = new Auditor(context, base, (): boolean => ordering.observing.audits, options.divergence)
  const executing = { ...base, auditor, executor: new Executor(context, base) }
  const chain = new Chain(context, executing)
  const roles = new PeerRoles(context, { ...modules, chain }, options.peerId)
  const isFull = maintenanceOptions.retainBlocks === undefined
  const pruneWait = new PruneWait(context, { ...base, roles }, maintenanceOptions.pruneWaitMs)
  const uplink = new Uplink(context, base)
  const speeds = new PeerSpeeds(base)
  const fetcher = new Fetcher({ ...base, speeds })
  const fetching = { ...base, fetcher, roles, speeds }
  const backfill = new Backfill(context, fetching, isFull)
  const scrub = new Scrub(base, maintenanceOptions)
  const ordering = {
    ...executing,
    chain,
    roles,
    observing: new Observing(context, { ...base, chain, roles }, options),
    blockTime: new BlockTimeWatch(context, base),
    links: new LinkWatch(self, base),
    bridges: new Bridges(context, { ...base, chain }),
    uplink,
    lane: new Lane(context, { ...base, chain, uplink }, options.lane, options.start),
    dailyBudget: new DailyBudget({ ...modules, chain }, options.today),
    intake: new BatchIntake(context, base),
    ownVotes: new OwnVotes(context, base),
    recoveries: new Recoveries(context, base),
    speeds,
    fetcher,
    transfer: new SnapshotTransfer(context, fetching, !isFull),
    pruning: new Pruning(context, { ...base, pruneWait }, maintenanceOptions),
    scrub,
    repair: new BlockRepair(context, { ...fetching, scrub }),
    backfill,
    history: new HistoryWatch(context, { ...base, backfill, isFull, pruneWait, roles }),
  }
  const serving = {
    ...ordering,
    download: new BlockDownload({ ...ordering, adopter: new BlockAdopter(context, ordering) }),
    comparison: new HeaderComparison(context, ordering),
    reads: new FreshReads(context, ordering, options.instance),
    submissions: new Submissions(context, ordering),
  }
  const governing = {
    ...serving,
    calls: new OrderedCalls(context, serving),
    announcer: new KeyAnnouncer(context, serving),
    oldKeys: new OldKeys(context, serving),
    readiness: new Readiness(context, serving),
  }
  const statuses = new StatusSender(governing, options.instance)
  const pacer = new ReplyPacer(context, { ...governing, statuses }, options.probeSecret)
  const speaking = { ...governing, statuses, pacer }
  return {
    ...speaking,
    runner: new EffectRunner(context, speaking),
    frames: new PeerFrames(context, speaking, options.answerBytesMax),
  }
}
