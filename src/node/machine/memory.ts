import { totalmem } from 'node:os'
import { MIB } from '../../base/units.ts'
import { cgroupMemoryBytes } from './cgroup.ts'

/**
 * Minimum memory that a replica needs to withstand overload, including memory-mapped files.
 * @limit bytes. Beyond the limit: The log and `doctor` warn.
 */
export const REPLICA_MEMORY_BYTES_MIN = 512 * MIB
/** Memory that is set aside for each thread that verifies signatures. */
const WORKER_MEMORY_BYTES = 96 * MIB

/**
 * Returns how many bytes of memory this process may use: its container's or service's limit, or else the machine's
 * total. When there is no limit, `constrainedMemory` returns `undefined`, 0 or about 2^64, depending on the Node
 * version.
 */
export const memoryLimitBytes = (
  constrained = Math.min(process.constrainedMemory() || Number.POSITIVE_INFINITY, cgroupMemoryBytes()),
  total = totalmem(),
): number => Math.min(constrained || total, total)

/** Returns how many signature workers fit in the memory that the replica itself does not need. */
export const workersWithin = (memoryBytes: number): number =>
  Math.max(0, Math.floor((memoryBytes - REPLICA_MEMORY_BYTES_MIN) / WORKER_MEMORY_BYTES))
