import { totalmem } from 'node:os'

const MIB = 1024 * 1024

/**
 * Least memory for a replica under overload, with its mapped files.
 * @limit bytes: The log and `doctor` warn.
 */
export const REPLICA_MEMORY_BYTES_MIN = 512 * MIB
/** Memory that is set aside for each thread that verifies signatures. */
const WORKER_MEMORY_BYTES = 96 * MIB

/**
 * Returns the memory that this process may use, bytes: the limit of its container or service, or else that of the machine.
 * Node derives the limit of its heap from the same number.
 * @param constrained without a limit, versions of Node report `undefined`, 0 or about 2^64
 */
export const memoryLimitBytes = (
  constrained: number | undefined = process.constrainedMemory(),
  total = totalmem(),
): number => Math.min(constrained || total, total)

/** Returns the number of threads for signatures that fit beside a replica. */
export const workersWithin = (memoryBytes: number): number =>
  Math.max(0, Math.floor((memoryBytes - REPLICA_MEMORY_BYTES_MIN) / WORKER_MEMORY_BYTES))
