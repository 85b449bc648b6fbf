import type { CurrentCore } from './current-core.ts'
import type { Dependencies } from './dependencies.ts'
import type { EffectRunner } from './effect-runner.ts'
import type { Uplink } from './flow/uplink.ts'
import type { PeerEnvelopes } from './peer-envelopes.ts'
import type { PeerRoles } from './peer-roles.ts'

/** What it takes to start, replace or stop the core. */
export interface OrderingParts extends Dependencies {
  readonly cores: CurrentCore
  readonly envelopes: PeerEnvelopes
  readonly roles: PeerRoles
  readonly runner: EffectRunner
  readonly uplink: Uplink
}
