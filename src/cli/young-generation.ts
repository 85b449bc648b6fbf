// Re-exported here, because bench/steady imports it from this path in the checkouts that it compares.
export { limitYoungGeneration } from '../node/machine/young-generation.js'
