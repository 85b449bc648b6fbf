import { nodeProcess } from './node-process.ts'

/**
 * Keeps a custom contract's promises from crashing the process. Node exits on an unhandled rejection, which a contract
 * can easily cause, for example with `list.forEach(async …)`. This module therefore attaches a handler to every promise
 * that the contract's code creates. Browsers need no such protection, because they only log the rejection.
 */

/** Called with `true` whenever a call's code starts or resumes, and with `false` whenever it returns or awaits. */
export type Watcher = (isRunning: boolean) => void

const UNWATCHED: Watcher = () => undefined

/** Maps each promise to the call that created it, so that its continuations are attributed to the same call. */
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

/**
 * Installs the promise hooks. They slow down every promise in the process, so they are removed once the contract's code
 * has returned and all its promises have settled.
 */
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
  // Keep the hooks until the next microtask, so that consecutive calls in a block do not each reinstall them.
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

/** Keeps the hooks installed until a promise settles. This also marks its rejection as handled. */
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
