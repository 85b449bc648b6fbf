// Re-exported here, because bench/steady imports it from this path in every release.
export { limitYoungGeneration } from '../node/machine/young-generation.js'
