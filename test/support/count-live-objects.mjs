// Runs an idle network in virtual time, beside the command in the arguments if there is one. It counts the live objects
// at intervals until their number stays the same, and prints the counts.
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import timers from 'node:timers'
import promises from 'node:timers/promises'
import { queryObjects } from 'node:v8'

const command = process.argv.slice(2)
const INTERVAL_MS = 180_000
/** Bounded caches are full well before the last one. */
const INTERVALS_MAX = 12
/** One forgotten request every 30 s leaves more objects in an interval. */
const NOISE_MAX = 30
const STEP_MS = 250
const real = { setTimeout, clearTimeout, sleep: promises.setTimeout }
const startMs = Date.now()
let nowMs = 0
const pending = new Set()

class Timer {
  constructor(run, ms, repeats) {
    Object.assign(this, { run, ms: Math.max(ms, 1), repeats })
    this.refresh()
  }
  refresh() {
    this.dueMs = nowMs + this.ms
    pending.add(this)
    return this
  }
  ref = () => this
  unref = () => this
  hasRef = () => true
}

const clear = (timer) => void (timer instanceof Timer ? pending.delete(timer) : real.clearTimeout(timer))
const virtual = {
  setTimeout: (run, ms = 0, ...args) => new Timer(() => run(...args), ms, false),
  setInterval: (run, ms = 0, ...args) => new Timer(() => run(...args), ms, true),
  clearTimeout: clear,
  clearInterval: clear,
}
for (const owner of [globalThis, timers]) Object.assign(owner, virtual)
promises.setTimeout = (ms, value, { signal } = {}) =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const abort = () => pending.delete(timer) && reject(signal.reason)
    const timer = virtual.setTimeout(() => resolve(signal?.removeEventListener('abort', abort) ?? value), ms)
    signal?.addEventListener('abort', abort)
  })
AbortSignal.timeout = (ms) => {
  const controller = new AbortController()
  virtual.setTimeout(() => controller.abort(), ms)
  return controller.signal
}
Date.now = () => startMs + nowMs
performance.now = () => nowMs
syncBuiltinESMExports()

/** Time passes in steps, between which sockets and files get their turn. A slow machine only makes the steps slower. */
async function step(ms) {
  nowMs += ms
  for (const timer of [...pending].filter(({ dueMs }) => dueMs <= nowMs)) {
    if (!pending.delete(timer)) continue
    if (timer.repeats) timer.refresh()
    timer.run()
  }
  await real.sleep(1)
}

async function until(promise) {
  let isSettled = false
  const watched = promise.finally(() => {
    isSettled = true
  })
  while (!isSettled) await step(1)
  return await watched
}

/** `fetch` frees its signals in finalizers, and requests come and go, so this takes the least of several counts. */
async function countAfter(ms) {
  for (const endMs = nowMs + ms; nowMs < endMs;) await step(STEP_MS)
  const counts = []
  for (let i = 0; i < 3; i++) {
    for (let turn = 0; turn < 5; turn++) await step(STEP_MS)
    // Node keeps the timings of the last 250 calls of `fetch`.
    performance.clearResourceTimings()
    counts.push(queryObjects(Object, { format: 'count' }))
  }
  return Math.min(...counts)
}

const { startNetwork } = await import('../../dist/src/index.js')
const { run } = await import('../../dist/src/cli/program.js')
const size = command.length === 0 ? { replicas: 2, observers: 1 } : { replicas: 1 }
const { folder, nodes, stop } = await until(startNetwork(size))
const source = ['--url', nodes[0].url, '--genesis', join(folder, 'genesis.json')]
const args = command.map((word) => word.replace('FOLDER', folder))
let isCounting = true
if (command.length > 0) void run([...args, ...source]).then(() => isCounting && process.exit(1))
const counts = []
const isSteady = () => Math.abs(counts.at(-1) - counts.at(-2)) <= NOISE_MAX
while (counts.length < INTERVALS_MAX && !isSteady()) counts.push(await countAfter(INTERVAL_MS))
isCounting = false
console.log(JSON.stringify({ isSteady: isSteady(), counts }))
await until(stop())
process.exit(0)
