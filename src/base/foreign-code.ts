import { nodeProcess } from './node-process.js'

/**
 * Node ends a process when a promise is rejected and nobody handles it. The code of a user's contract can leave such a
 * promise behind, for example with `list.forEach(async …)`. So every promise that it creates gets a handler here.
 * A browser only logs such a promise.
 */

/** Is told whenever the code of one call begins to run, and whenever it returns or awaits something. */
export type Watcher = (isRunning: boolean) => void

const UNWATCHED: Watcher = () => undefined

/** The call that created each promise. What runs when that promise continues belongs to the same call. */
const calls = new WeakMap<Promise<unknown>, Watcher>()
let running: Watcher | undefined
let unhandled: Promise<unknown>[] = []
let unsettled = 0
let stopHooks: (() => void) | undefined

/** Runs code so that none of its promises can end the process. Errors that it throws pass through. */
export function runForeign<T>(code: () => T, watcher: Watcher = UNWATCHED): T {
  if (running !== undefined) return code()
  startHooks()
  enter(watcher)
  try {
    return code()
  } finally {
    leave()
  }
}

/** The hooks slow down all promises of the process, so they are on only while foreign code runs or waits. */
function startHooks(): void {
  if (stopHooks !== undefined) return
  stopHooks = nodeProcess?.getBuiltinModule('node:v8').promiseHooks.createHook({
    init(promise) {
      if (running === undefined) return
      calls.set(promise, running)
      unhandled.push(promise)
    },
    before(promise) {
      const watcher = calls.get(promise)
      if (watcher !== undefined) enter(watcher)
    },
    after(promise) {
      if (calls.has(promise)) leave()
    },
  })
  // The calls of a block run one after another, and share the hooks until then.
  keepHooksUntil(Promise.resolve())
}

function enter(watcher: Watcher): void {
  running = watcher
  watcher(true)
}

function leave(): void {
  running?.(false)
  running = undefined
  if (unhandled.length === 0) return
  const promises = unhandled
  unhandled = []
  for (const promise of promises) keepHooksUntil(promise)
}

/** This also handles the rejection of the promise. */
function keepHooksUntil(promise: Promise<unknown>): void {
  unsettled += 1
  promise.then(onSettled, onSettled)
}

function onSettled(): void {
  unsettled -= 1
  if (unsettled > 0) return
  stopHooks?.()
  stopHooks = undefined
}
