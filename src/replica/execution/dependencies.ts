import type { HostedEnvironment } from '../host/index.ts'
import type { Peering } from '../peering/index.ts'

/** All that the components of execution may use: the adapters, and the subsystems below. */
export interface Dependencies extends HostedEnvironment {
  readonly peering: Peering
}
