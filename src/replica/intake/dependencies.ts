import type { Execution } from '../execution/index.js'
import type { HostedEnvironment } from '../host/index.js'
import type { Ordering } from '../ordering/index.js'
import type { Peering } from '../peering/index.js'

/** All that the components of intake may use: the adapters, and the subsystems below. */
export interface Dependencies extends HostedEnvironment {
  readonly peering: Peering
  readonly execution: Execution
  readonly ordering: Ordering
}
