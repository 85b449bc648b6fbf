// Re-exported here, because bench/steady imports it from this path in the checkouts that it compares.
export { V8_FLAGS } from '../node/machine/index.ts'
