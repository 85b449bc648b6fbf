import type { LeaderChange } from '../common/status-types.ts'
import type { ReplicaOptions } from '../options.ts'
import { Ages } from './ages.ts'
import { BlockTimeWatch } from './block-time-watch.ts'
import { Bridges } from './bridges.ts'
import type { Dependencies } from './dependencies.ts'
import { HeaderComparison } from './header-comparison.ts'
import { LinkWatch } from './link-watch.ts'
import { QuorumWatch } from './quorum-watch.ts'

export type StatusParts = ReturnType<typeof statusParts>

/** Returns everything that the status is computed from: the other subsystems' interfaces, and its own monitors. */
export function statusParts(dependencies: Dependencies, { sandboxProblem }: ReplicaOptions) {
  const { context } = dependencies
  const modules = { ...dependencies, sandboxProblem }
  return {
    ...modules,
    ages: new Ages(context, modules),
    blockTime: new BlockTimeWatch(modules),
    bridges: new Bridges(modules),
    comparison: new HeaderComparison(modules),
    leaderChanges: [] as LeaderChange[],
    links: new LinkWatch(context.self, modules),
    quorums: new QuorumWatch(modules),
  }
}
