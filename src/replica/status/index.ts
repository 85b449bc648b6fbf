import type { AwaitedVote, NetworkView, PeerSummary, Releases } from '../common/status-types.ts'
import type { ReplicaStatus } from '../interface.ts'
import type { ReplicaOptions } from '../options.ts'
import { awaitedVotes, VoteNotices } from './awaited-votes.ts'
import { type CoreNotice, logNotice } from './core-notices.ts'
import type { Dependencies } from './dependencies.ts'
import { FollowingWatch } from './following.ts'
import type { HeaderComparison } from './header-comparison.ts'
import { type StatusParts, statusParts } from './parts.ts'
import { peersOf } from './peer-summary.ts'
import { awaitedHeight, releasesOf } from './releases.ts'
import { networkOf, statusOf } from './replica-status.ts'
import { StatusSender } from './status-sender.ts'

/** Describes this replica and its network: to operators in the status and the log, and to peers in status frames. */
export interface Status {
  readonly sender: StatusSender
  readonly comparison: Pick<HeaderComparison, 'answer' | 'diverged' | 'take'>
  replica(): ReplicaStatus
  network(): NetworkView
  peers(): readonly PeerSummary[]
  releases(): Releases
  awaitedVotes(): readonly AwaitedVote[]
  log(notice: CoreNotice): void
  tick(): void
}

export function createStatus(dependencies: Dependencies, options: ReplicaOptions): Status {
  const parts = statusParts(dependencies, options)
  const { comparison, context, host, ordering } = parts
  const following = new FollowingWatch()
  const votes = new VoteNotices()
  return {
    sender: new StatusSender(parts, options.instance),
    comparison,
    replica: () => statusOf(parts),
    network: () => networkOf(parts),
    peers: () => peersOf(parts),
    releases: () => releasesOf(parts),
    awaitedVotes: () => awaitedVotes(parts),
    log: (notice) => logNotice(parts, notice),
    tick() {
      parts.bridges.check()
      parts.blockTime.check()
      parts.links.check(context.views.newest, parts.clock.monotonicMs())
      // Only voters and caught-up observers check for a quorum. Other replicas may know only an outdated view.
      const seesNetwork = ordering.cores.signer !== undefined || ordering.observing.status()?.lagMs === 0
      if (host.health.isRunning && seesNetwork && !context.views.isOutdated) parts.quorums.check(networkOf(parts))
      following.check(parts)
      // A halted replica keeps asking about the block on which it diverged (rule N8).
      if (host.health.isRunning) comparison.review(ordering.cores.core.status().headerConflict)
      else comparison.ask()
      if (!host.health.isRunning) return
      // A replica that is catching up would announce proposals that have long been decided.
      if (ordering.observing.staleness() === undefined) votes.check(parts)
      awaitSwitch(parts)
    },
  }
}

/**
 * If this replica is the leader, tells the core the height at which a scheduled contract change takes effect (rule V1).
 */
function awaitSwitch(parts: StatusParts): void {
  if (parts.ordering.cores.core.status().leader !== parts.context.self) return
  const height = awaitedHeight(parts)
  if (height !== undefined) parts.report({ kind: 'input', input: { kind: 'awaited', height } })
}
