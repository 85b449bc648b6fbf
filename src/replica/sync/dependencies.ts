import type { Execution } from '../execution/index.ts'
import type { HostedEnvironment } from '../host/index.ts'
import type { Ordering } from '../ordering/index.ts'
import type { Peering } from '../peering/index.ts'

/** All that the components of sync may use: the adapters, and the subsystems below. */
export interface Dependencies extends HostedEnvironment {
  readonly peering: Peering
  readonly execution: Execution
  readonly ordering: Ordering
}
