// For `node --import`: the program sees `TEST_CORES` cores, and never gives up on a worker of a slow machine.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

const SLOWDOWN = 1_000
const { setTimeout } = globalThis
const { readFileSync } = fs

os.availableParallelism = () => Number(process.env.TEST_CORES)
// The tests may run in a container with a quota.
fs.readFileSync = (path, options) => (path === '/proc/self/cgroup' ? '' : readFileSync(path, options))
syncBuiltinESMExports()
globalThis.setTimeout = (callback, ms, ...args) => setTimeout(callback, ms * SLOWDOWN, ...args)
