import type { Environment } from '../common/subsystem.js'
import type { Host } from '../host/index.js'

/** All that the components of peering may use: the adapters, and the interfaces of the subsystems below. */
export type Dependencies = Omit<Environment, keyof Host> & Host
