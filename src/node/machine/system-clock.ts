import { readFileSync } from 'node:fs'
import os from 'node:os'
import perfHooks from 'node:perf_hooks'
import type { Clock } from '../../protocol/ports.ts'

/** Intervals up to this many ms are assumed to be pure CPU time, which saves a system call. */
const UNCHECKED_MS_MAX = 1

const busy = { ms: 0, atMs: 0, cpuMs: 0 }

/** Returns a monotonic time that approximately excludes periods in which this process was not running on a CPU. */
function busyMs(): number {
  let passedMs = performance.now() - busy.atMs
  busy.atMs += passedMs
  if (passedMs > UNCHECKED_MS_MAX) {
    const { user, system } = process.cpuUsage()
    const cpuMs = (user + system) / 1_000
    passedMs = Math.min(passedMs, cpuMs - busy.cpuMs)
    busy.cpuMs = cpuMs
  }
  busy.ms += passedMs
  return busy.ms
}

let lastSleptMs = 0

/** The system's uptime includes sleep, whereas the monotonic clock leaves it out on Linux. */
function sleptMs(): number {
  try {
    lastSleptMs = os.uptime() * 1_000 - performance.now()
  } catch {
    // Some sandboxes hide the uptime. Sleep then counts as a jump, which only delays the replica.
  }
  return lastSleptMs
}

/** Returns how long this thread has waited for a core although it had work. Only Linux tells. */
function waitedForCoreMs(): number {
  try {
    return Number(readFileSync('/proc/thread-self/schedstat', 'latin1').split(' ')[1]) / 1e6
  } catch {
    return 0
  }
}

/** The clock and timers of the machine. */
export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  sleptMs,
  busyMs,
  // The event loop counts as idle until it runs again, even if events have long been waiting.
  idleMs: () => perfHooks.performance.eventLoopUtilization().idle - waitedForCoreMs(),
  after(afterMs, callback) {
    const timer = setTimeout(callback, afterMs)
    return () => clearTimeout(timer)
  },
  soon(callback) {
    setImmediate(callback)
  },
}
