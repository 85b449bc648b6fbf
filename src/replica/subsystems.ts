import type { Environment } from './common/subsystem.ts'
import { createExecution, type Execution } from './execution/index.ts'
import { createHost, type Host } from './host/index.ts'
import { createIntake, type Intake } from './intake/index.ts'
import type { ReplicaOptions } from './options.ts'
import { createOrdering, type Ordering, type RestoredLog } from './ordering/index.ts'
import { createPeering, type Peering } from './peering/index.ts'
import { createStatus, type Status } from './status/index.ts'
import { createSync, type Sync } from './sync/index.ts'

export interface Subsystems {
  readonly host: Host
  readonly peering: Peering
  readonly execution: Execution
  readonly ordering: Ordering
  readonly intake: Intake
  readonly sync: Sync
  readonly status: Status
}

/**
 * Creates the subsystems from the bottom up. Each calls only those below it, and reports events to reach the others.
 * @param log the contents of the write-ahead log at startup
 */
export function createSubsystems(environment: Environment, options: ReplicaOptions, log: RestoredLog): Subsystems {
  const host = createHost(environment, options)
  const hosted = { ...environment, clock: host.clock, host }
  const peering = createPeering(hosted, options)
  const execution = createExecution({ ...hosted, peering }, options, (): boolean => ordering.observing.audits)
  const ordering = createOrdering({ ...hosted, peering, execution }, options, log)
  const intake = createIntake({ ...hosted, peering, execution, ordering }, options)
  const sync = createSync({ ...hosted, peering, execution, ordering }, options)
  const status = createStatus({ ...hosted, peering, execution, ordering, intake, sync }, options)
  return { host, peering, execution, ordering, intake, sync, status }
}
