import { totalmem } from 'node:os'
import { MIB } from '../../base/units.js'
import { cgroupMemoryBytes } from './cgroup.js'

/**
 * Minimum memory for an overloaded replica, including mapped files.
 * @limit bytes: The log and `doctor` warn.
 */
export const REPLICA_MEMORY_BYTES_MIN = 512 * MIB
/** Memory that is set aside for each thread that verifies signatures. */
const WORKER_MEMORY_BYTES = 96 * MIB

/**
 * Returns the memory that this process may use, bytes: the limit of its container or service, or else that of the machine.
 * Without a limit, versions of Node report `undefined`, 0 or about 2^64 as the constrained memory.
 */
export const memoryLimitBytes = (
  constrained = Math.min(process.constrainedMemory() || Number.POSITIVE_INFINITY, cgroupMemoryBytes()),
  total = totalmem(),
): number => Math.min(constrained || total, total)

/** Returns the number of threads for signatures that fit beside a replica. */
export const workersWithin = (memoryBytes: number): number =>
  Math.max(0, Math.floor((memoryBytes - REPLICA_MEMORY_BYTES_MIN) / WORKER_MEMORY_BYTES))
