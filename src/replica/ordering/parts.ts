import type { CurrentCore } from './current-core.js'
import type { Dependencies } from './dependencies.js'
import type { EffectRunner } from './effect-runner.js'
import type { Uplink } from './flow/uplink.js'
import type { PeerEnvelopes } from './peer-envelopes.js'
import type { PeerRoles } from './peer-roles.js'

/** What it takes to start, replace or stop the core. */
export interface OrderingParts extends Dependencies {
  readonly cores: CurrentCore
  readonly envelopes: PeerEnvelopes
  readonly roles: PeerRoles
  readonly runner: EffectRunner
  readonly uplink: Uplink
}
