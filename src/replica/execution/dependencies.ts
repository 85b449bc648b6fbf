import type { Environment } from '../common/subsystem.js'
import type { Host } from '../host/index.js'
import type { Peering } from '../peering/index.js'

/** All that the components of execution may use: the adapters, and the interfaces of the subsystems below. */
export type Dependencies = Omit<Environment, keyof Host> & Host & Peering
