import { defineLog } from '../../src/contracts/index.js'

/** A log in its own module, for commands that take `--module`. */
export default defineLog({ name: 'orders' })
