import type { ReplicaId } from '../../protocol/types/index.ts'
import type { CoreOptions } from '../interface.ts'
import type { BatchPool } from '../pool.ts'
import { leaderOf, type Quorum } from '../quorum.ts'
import type { Abstaining } from './abstaining.ts'
import type { CatchUp } from './catch-up.ts'
import type { Fetches } from './fetches.ts'
import type { Heights } from './heights.ts'
import type { Instances } from './instances.ts'
import type { Links } from './links.ts'
import type { Peers } from './peers.ts'
import type { Proposer } from './proposer.ts'
import type { CurrentRegency } from './regency.ts'
import type { Requests } from './requests.ts'
import type { Shared } from './shared.ts'
import type { Standings } from './standings.ts'
import type { Time } from './time.ts'
import type { LeaderWatch } from './watch.ts'

export { baseOf } from './heights.ts'
export type { Instance } from './instance.ts'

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
