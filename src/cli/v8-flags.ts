// Re-exported here, because bench/steady imports it from this path in every release.
export { V8_FLAGS } from '../node/machine/v8-flags.js'
