import type { Environment } from '../common/subsystem.ts'
import type { ReplicaOptions } from '../options.ts'
import { DiskWatch } from './disk-watch.ts'
import { DiskWatchdog } from './disk-watchdog.ts'
import { GuardedClock } from './guarded-clock.ts'
import { Health } from './health.ts'

export { DISK_HUNG } from './disk-watchdog.ts'
export type { ClockJump } from './guarded-clock.ts'

/** The state of this process and its machine: whether the replica runs, and whether its clock and disk are sound. */
export interface Host {
  readonly health: Health
  readonly clock: GuardedClock
  readonly disk: DiskWatch
  readonly watchdog: DiskWatchdog
  tick(): void
}

/** What the subsystems above the host are given. Their clock is the guarded one, and their disk is `host.disk`. */
export interface HostedEnvironment extends Omit<Environment, 'disk'> {
  readonly clock: GuardedClock
  readonly host: Host
}

export function createHost(environment: Environment, options: ReplicaOptions): Host {
  const { ledger, report } = environment
  const disk = new DiskWatch(environment, options.diskFreeBytesMin)
  const watchdog = new DiskWatchdog(environment)
  return {
    health: new Health(),
    clock: new GuardedClock(environment.clock, () => ledger.tip().header.timeMs),
    disk,
    watchdog,
    tick() {
      watchdog.check()
      // While the disk is hung, skip the check. More disk requests would only pile up behind the hung operation.
      if (watchdog.isHung) return
      watchdog.watch('free-space', disk.check()).catch((error: unknown) => report({ kind: 'failed', error }))
    },
  }
}
