import type { ReplicaId } from '../../protocol/types/index.js'
import type { CoreOptions } from '../interface.js'
import type { BatchPool } from '../pool.js'
import { leaderOf, type Quorum } from '../quorum.js'
import type { Abstaining } from './abstaining.js'
import type { CatchUp } from './catch-up.js'
import type { Fetches } from './fetches.js'
import type { Heights } from './heights.js'
import type { Instances } from './instances.js'
import type { Links } from './links.js'
import type { Peers } from './peers.js'
import type { Proposer } from './proposer.js'
import type { CurrentRegency } from './regency.js'
import type { Requests } from './requests.js'
import type { Shared } from './shared.js'
import type { Standings } from './standings.js'
import type { Time } from './time.js'
import type { LeaderWatch } from './watch.js'

export { baseOf } from './heights.js'
export type { Instance } from './instance.js'

/**
 * The core's state. Each part is a class that documents its invariants, and is modified only through its own methods,
 * except for the mutable fields of a `PooledBatch`. The methods assert whatever is cheap to check. ../audit.ts checks
 * the rest, including invariants that span several parts.
 */
export interface CoreState {
  readonly options: CoreOptions
  readonly quorum: Quorum
  readonly members: ReadonlySet<ReplicaId>
  readonly time: Shared<Time>
  // State that safety depends on.
  readonly heights: Shared<Heights>
  readonly regency: Shared<CurrentRegency>
  readonly instances: Instances
  readonly abstaining: Shared<Abstaining>
  readonly proposer: Shared<Proposer>
  readonly requests: Shared<Requests>
  // State that liveness depends on.
  readonly pool: BatchPool
  readonly watch: Shared<LeaderWatch>
  readonly links: Shared<Links>
  readonly peers: Shared<Peers>
  readonly catchUp: Shared<CatchUp>
  readonly fetches: Shared<Fetches>
  readonly standings: Standings
}

export const leader = (state: CoreState): ReplicaId => leaderOf(state.options.view, state.regency.number)

export const leads = (state: CoreState): boolean => leader(state) === state.options.self

export const others = (state: CoreState): readonly ReplicaId[] =>
  state.options.view.replicas.map(({ id }) => id).filter((id) => id !== state.options.self)
