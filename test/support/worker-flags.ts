import { V8_FLAGS } from '../../src/cli/v8-flags.ts'

export const WORKER_FLAGS = [
  `--import=${new URL('../../scripts/from-source.mjs', import.meta.url)}`,
  // Trades memory for fewer garbage collections, which would take half the CPU time of some test files.
  '--initial-old-space-size=512',
  '--max-semi-space-size=64',
  ...V8_FLAGS.filter((flag) => flag.includes('external-memory')),
]

// `fork` passes these on, and replicas must run as they do in production.
process.execArgv = process.execArgv.filter((flag) => !WORKER_FLAGS.includes(flag))
