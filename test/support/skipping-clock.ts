import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock } from '../../src/node/machine/system-clock.ts'
import type { Clock } from '../../src/protocol/ports.ts'
import { Scheduler } from '../../src/sim/scheduler.ts'

/**
 * The clock of replicas in this process. Its timers are in the scheduler of the simulator, so that a test which waits
 * can skip the time in which nothing happens. They also fire in real time, for tests that wait in another way. The time
 * of day is never skipped, because clients and commands read it from the machine.
 */

const scheduler = new Scheduler()
let skippedMs = 0

const monotonicMs = (): number => performance.now() + skippedMs

export const skippingClock: Clock = {
  ...systemClock,
  monotonicMs,
  after(afterMs, callback) {
    const cancel = (): void => {
      cancelReal()
      cancelSimulated()
    }
    const fire = (): void => {
      cancel()
      callback()
    }
    const cancelReal = systemClock.after(afterMs, fire)
    const cancelSimulated = scheduler.after(Math.ceil(monotonicMs() + afterMs) - scheduler.nowMs, fire)
    return cancel
  },
}

/** Work that takes real time: a turn of the event loop, a call of the file system, or a client on a socket. */
const isBusy = (): boolean =>
  process.getActiveResourcesInfo().some((kind) => /^(Immediate|FSReq|TCP|CloseReq)/.test(kind))

/** Waits for a moment. If the process has nothing else to do, ten times as much time passes on this clock. */
export async function pause(): Promise<void> {
  const wasBusy = isBusy()
  await sleep(wasBusy ? 5 : 1)
  if (wasBusy || isBusy()) return
  skippedMs += 10
  await scheduler.runUntil(Math.floor(monotonicMs()))
}
