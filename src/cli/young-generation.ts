// bench/steady finds it at this path in every release.
export { limitYoungGeneration } from '../node/machine/young-generation.js'
