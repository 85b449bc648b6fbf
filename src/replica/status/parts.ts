import type { LeaderChange } from '../common/status-types.js'
import type { ReplicaOptions } from '../options.js'
import { Ages } from './ages.js'
import { BlockTimeWatch } from './block-time-watch.js'
import { Bridges } from './bridges.js'
import type { Dependencies } from './dependencies.js'
import { HeaderComparison } from './header-comparison.js'
import { LinkWatch } from './link-watch.js'
import { QuorumWatch } from './quorum-watch.js'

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
