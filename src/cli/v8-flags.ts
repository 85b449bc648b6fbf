// bench/steady finds it at this path in every release.
export { V8_FLAGS } from '../node/machine/v8-flags.js'
