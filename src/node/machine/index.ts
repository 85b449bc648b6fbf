/** The limits, disk and clock of the machine that runs the node. */

export { usableCores } from './cgroup.ts'
export { diskOf } from './disk.ts'
export { memoryLimitBytes, REPLICA_MEMORY_BYTES_MIN, workersWithin } from './memory.ts'
export { divideOpenFiles, type OpenFiles } from './open-files.ts'
export { systemClock } from './system-clock.ts'
export { V8_FLAGS } from './v8-flags.ts'
