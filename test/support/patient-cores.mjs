// For `node --import`: the program sees `TEST_CORES` cores, and never gives up on a worker of a slow machine.
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

const SLOWDOWN = 1_000
const { setTimeout } = globalThis

os.availableParallelism = () => Number(process.env.TEST_CORES)
syncBuiltinESMExports()
globalThis.setTimeout = (callback, ms, ...args) => setTimeout(callback, ms * SLOWDOWN, ...args)
