import type { Environment } from '../common/subsystem.js'
import type { Execution } from '../execution/index.js'
import type { Host } from '../host/index.js'
import type { Ordering } from '../ordering/index.js'
import type { Peering } from '../peering/index.js'

/** All that the components of intake may use: the adapters, and the interfaces of the subsystems below. */
export type Dependencies = Omit<Environment, keyof Host> & Host & Peering & Execution & Ordering
