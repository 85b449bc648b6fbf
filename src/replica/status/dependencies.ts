import type { Execution } from '../execution/index.js'
import type { HostedEnvironment } from '../host/index.js'
import type { Intake } from '../intake/index.js'
import type { Ordering } from '../ordering/index.js'
import type { Peering } from '../peering/index.js'
import type { Sync } from '../sync/index.js'

/** All that the components of status may use: the adapters, and the subsystems below. */
export interface Dependencies extends HostedEnvironment {
  readonly peering: Peering
  readonly execution: Execution
  readonly ordering: Ordering
  readonly intake: Intake
  readonly sync: Sync
}
